/** Gives built-in modules the refusals and caveats that `built-ins.ts` lists, unless another file of this folder simulates them. */
import Module from 'node:module';
import { BUILT_IN_EXPORTS, BUILT_IN_MODULES } from '../built-ins.ts';
import { LOCKSTEP_ADVICE, refuse, runAsHarness, type RunningNode } from '../guard.ts';
import { withSharedPatches } from './patches.ts';
import { perNode } from './realm.ts';
import { optionalBuiltIn, replace } from './replace.ts';
import { watchModule } from './slots.ts';

/** Loading these modules takes time or changes others, so they are guarded only when a node first asks for them. */
const LATE_GUARDS: { readonly [module: string]: (exports: object) => void } = {
  domain: (exports) => noteCalls(exports, ['create', 'createDomain'], 'node:domain'),
  inspector(exports) {
    noteCalls((Reflect.get(exports, 'Session') as typeof Object).prototype, ['connect'], 'node:inspector');
    refuseCalls(exports, ['open', 'waitForDebugger'], 'node:inspector');
  },
  'inspector/promises'(exports) {
    LATE_GUARDS['inspector']!(process.getBuiltinModule('node:inspector'));
    refuseCalls(exports, ['open', 'waitForDebugger'], 'node:inspector');
  },
  repl: (exports) => refuseCalls(exports, ['start'], 'node:repl'),
};

const RUNS_NO_TEST = /^(skip|(before|after)(Each)?)$/;

const guardedModules = new Set<string>();
const modulesOf = perNode(() => new Set<string>());

/** Call after all other replacements. */
export function guardBuiltIns(): void {
  for (const [module, treatments] of Object.entries(BUILT_IN_EXPORTS)) {
    const exports = process.getBuiltinModule(module) as Record<string, unknown>;
    for (const [name, treatment] of treatments) {
      if (treatment === 'refused') refuseCalls(exports, [name], `node:${module}`);
    }
  }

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
}

/** Call before a node's code gets a built-in module. */
export function beforeBuiltIn(node: RunningNode, specifier: string): void {
  const name = specifier.replace(/^node:/, '');
  if (modulesOf(node).has(name)) return;
  modulesOf(node).add(name);

  if (!BUILT_IN_MODULES.has(name)) node.escapes.add(`unsimulated node:${name}`);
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
  LATE_GUARDS[name]?.(exports);
  watchModule(exports, name);
}

function refuseCalls(owner: object, names: readonly string[], place: string): void {
  for (const name of names) replace(owner, name, () => refuse(`${name}() of ${place}`, LOCKSTEP_ADVICE));
}

function noteCalls(owner: object, names: readonly string[], module: string): void {
  for (const name of names)
    replace(
      owner,
      name,
      (node, _, original) => (node.escapes.add(`unsimulated ${module}`), runAsHarness(original)),
    );
}
