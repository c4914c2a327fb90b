/** Gives built-in modules the refusals that `built-ins.ts` lists, unless another file of this folder simulates them. */
import Module from 'node:module';
import { isForTypeScript } from '../../../../../platform/node/modules/hooks.ts';
import { OWNERS, treatmentsOf } from '../built-ins.ts';
import { currentNode, LOCKSTEP_ADVICE, refuse, runAsHarness, type RunningNode } from '../guard.ts';
import { refuseAnywhere } from '../loading.ts';
import { sharedVolume } from '../outside-files.ts';
import { intercept } from './intercept.ts';
import { refuseDiagnostics } from './native-writes.ts';
import { withSharedPatches } from './patches.ts';
import { perNode } from './realm.ts';
import { optionalBuiltIn, replace, replaceWith } from './replace.ts';
import { watchModule } from './slots.ts';

/** Node.js or Faultline loads these anyway. Loading another takes time or changes others, so it is guarded when a node first asks for it. */
const EARLY_MODULES = 'fs http2 net perf_hooks process util v8 vm worker_threads zlib'.split(' ');

/** Without a test, Node.js calls no function of these. */
const RUNS_NOTHING = /^(skip|(before|after)Each)$/;

const guardedModules = new Set<string>();
const modulesOf = perNode(() => new Set<string>());

/** Call after all other replacements. */
export function guardBuiltIns(): void {
  // A copy has its own. The hooks of a shared package would change how Faultline's modules load, and not those of a node.
  for (const name of ['register', 'registerHooks'])
    intercept(Module, name, (files, [given], original) => {
      if (currentNode() === undefined && files.volume !== sharedVolume()) return original();
      if (!isForTypeScript(given, 2)) refuseAnywhere(`${name}() of node:module`, 'turn its hooks off');
      return name === 'register' ? undefined : { deregister() {} };
    });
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

  if (!OWNERS.includes(`node:${name}`))
    refuseAnywhere(`node:${name}`, 'Faultline does not know that module, so upgrade it');
  if (!guardedModules.has(name)) withSharedPatches(() => runAsHarness(() => guardModule(name)));
  node.patches?.expectPatches();
}

/**
 * Returns `node:test` for a file that has tests beside its code, which may declare only skipped ones. The real module stays as it is,
 * because it may be running Faultline.
 */
export function withoutTests(): object {
  const ignoring = (name: string): ProxyHandler<object> => ({
    apply(_, __, args: unknown[]) {
      if (name === 'run') refuse('run() of node:test', LOCKSTEP_ADVICE);
      const isSkipped = args.some((arg) => typeof arg === 'object' && Reflect.get(arg ?? {}, 'skip'));
      if (!isSkipped && !RUNS_NOTHING.test(name))
        refuseAnywhere(`${name}() of node:test`, 'skip it, or move it out of the files that the node loads');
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
    for (const method of ['connect', 'connectToMainThread'])
      replace(inspector.Session?.prototype ?? {}, method, () =>
        refuseDiagnostics('a Session of node:inspector'),
      );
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
