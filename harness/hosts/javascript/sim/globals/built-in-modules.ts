/** Gives built-in modules the refusals that `built-ins.ts` lists, unless another file of this folder simulates them. */
import Module from 'node:module';
import { OWNERS, treatmentsOf } from '../built-ins.ts';
import { currentNode, LOCKSTEP_ADVICE, refuse, runAsHarness, type RunningNode } from '../guard.ts';
import { withSharedPatches } from './patches.ts';
import { perNode } from './realm.ts';
import { optionalBuiltIn, replace, replaceWith } from './replace.ts';
import { watchModule } from './slots.ts';

/** Node.js or Faultline loads these anyway. Loading another takes time or changes others, so it is guarded when a node first asks for it. */
const EARLY_MODULES = 'fs http2 net perf_hooks process util v8 vm worker_threads zlib'.split(' ');

const RUNS_NO_TEST = /^(skip|(before|after)(Each)?)$/;

const guardedModules = new Set<string>();
const modulesOf = perNode(() => new Set<string>());

/** Call after all other replacements. */
export function guardBuiltIns(): void {
  // A server that drops its privileges would drop those of Faultline.
  for (const name of ['initgroups', 'setegid', 'seteuid', 'setgid', 'setgroups', 'setuid'])
    replace(process, name, (node) => void node.escapes.add('user'));

  // Such a hook would change how Faultline's own modules load, and not those of the node.
  for (const name of ['register', 'registerHooks'])
    replace(
      Module,
      name,
      (node) => (node.escapes.add('hooks'), name === 'register' ? undefined : { deregister() {} }),
    );
  // The harness's own imports must not get a node's patches.
  replace(Module, 'syncBuiltinESMExports', () => undefined);

  for (const name of EARLY_MODULES) guardExports(optionalBuiltIn(`node:${name}`), `node:${name}`);
  guardExports(Reflect.get(globalThis, 'Storage')?.prototype ?? {}, 'Storage.prototype');
}

/** Call before a node's code gets a built-in module. */
export function beforeBuiltIn(node: RunningNode, specifier: string): void {
  const name = specifier.replace(/^node:/, '');
  if (modulesOf(node).has(name)) return;
  modulesOf(node).add(name);

  if (!OWNERS.includes(`node:${name}`)) node.escapes.add(`unsimulated node:${name}`);
  if (!guardedModules.has(name)) withSharedPatches(() => runAsHarness(() => guardModule(name)));
  node.patches?.expectPatches();
}

/**
 * Returns `node:test` for a file that has tests beside its code, in which a declaration has no effect. The real module stays as it is,
 * because it may be running Faultline.
 */
export function withoutTests({ escapes }: RunningNode): object {
  const ignoring = (name: string): ProxyHandler<object> => ({
    apply(_, __, args: unknown[]) {
      if (name === 'run') refuse('run() of node:test', LOCKSTEP_ADVICE);
      const isSkipped = args.some((arg) => typeof arg === 'object' && Reflect.get(arg ?? {}, 'skip'));
      if (!isSkipped && !RUNS_NO_TEST.test(name)) escapes.add('tests');
      return Promise.resolve();
    },
    get(target, key) {
      const value: unknown = Reflect.get(target, key);
      const isMember = typeof value === 'function' && Object.hasOwn(target, key);
      return isMember ? new Proxy(value, ignoring(String(key))) : value;
    },
  });
  return new Proxy(process.getBuiltinModule('node:test'), ignoring('test'));
}

/** Guards a module that no node has used yet, and watches it for patches. */
export function guardModule(name: string): void {
  guardedModules.add(name);
  if (name === 'process') return;

  const exports = optionalBuiltIn(`node:${name}`);
  guardExports(exports, `node:${name}`);
  if (name.startsWith('inspector')) {
    const inspector = optionalBuiltIn('node:inspector') as { readonly Session?: typeof Object };
    guardExports(inspector, 'node:inspector');
    replace(inspector.Session?.prototype ?? {}, 'connect', (node, _, original) => {
      node.escapes.add('unsimulated connect() of node:inspector');
      return runAsHarness(original);
    });
  }
  watchModule(exports, name);
}

function guardExports(exports: object, owner: string): void {
  for (const [name, treatment] of treatmentsOf(owner) ?? [])
    if (treatment === 'refused') refuseCalls(exports, name, owner);
}

/** Leaves alone a function that has been replaced already. */
function refuseCalls(exports: object, name: string, owner: string): void {
  const guarded = <Result>(call: () => Result): Result =>
    currentNode() === undefined ? call() : refuse(`${name}() of ${owner}`, LOCKSTEP_ADVICE);
  replaceWith(exports, name, {
    apply: (...call) => guarded(() => Reflect.apply(...call) as unknown),
    construct: (...call) => guarded(() => Reflect.construct(...call) as object),
  });
}
