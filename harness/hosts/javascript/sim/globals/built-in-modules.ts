/** Applies the table of `built-ins.ts` where no other file does, and has the built-in objects watched for patches. */
import { EventEmitter } from 'node:events';
import Module from 'node:module';
import stream from 'node:stream';
import util from 'node:util';
import { BUILT_IN_EXPORTS, BUILT_IN_MODULES } from '../built-ins.ts';
import { LOCKSTEP_ADVICE, refuse, runAsHarness, type RunningNode } from '../guard.ts';
import { functionNamesOf } from './outside.ts';
import { beforeDefinition, reportSharedPatch, withSharedPatches } from './patches.ts';
import { isRouted, perNode } from './realm.ts';
import { optionalBuiltIn, replace, replaceWith } from './replace.ts';
import { nameOfWatched, watchGlobals, watchInstance, watchModule, watchSettings } from './slots.ts';

/** A program reaches their classes through its requests and streams, even if it never imports them. */
const ALWAYS_WATCHED = ['events', 'stream', 'net', 'http', 'module', 'fs'];
/** Reading these has side effects, or they have their own copy in each node. */
const UNWATCHED_GLOBAL =
  /^(global|globalThis|process|navigator|Navigator|localStorage|sessionStorage|Storage)$/;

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

const guardedModules = new Set<string>();
const modulesOf = perNode(() => new Set<string>());

/** Call after all other replacements. */
export function guardBuiltIns(): void {
  for (const [module, treatments] of Object.entries(BUILT_IN_EXPORTS)) {
    const exports = process.getBuiltinModule(module) as Record<string, unknown>;
    for (const [name, treatment] of treatments) {
      const value = treatment === 'refused' ? exports[name] : undefined;
      if (typeof value === 'function') refuseCalls(exports, [name], `node:${module}`);
      else if (value !== undefined) refuseCalls(value!, functionNamesOf(value!), `${module}.${name}`);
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

  interceptDefinitions();
}

/** Call after `guardBuiltIns`, when the objects are as a node should find them. */
export function watchBuiltIns(): void {
  const isWatched = (name: string): boolean => !UNWATCHED_GLOBAL.test(name) && !isRouted(name);
  const names = Object.getOwnPropertyNames(globalThis).filter(isWatched);
  // `node -e` has a lazy global for each module.
  watchGlobals(names.filter((name) => /^[A-Z]|^(console|crypto|performance)$/.test(name)));
  for (const name of ['stdout', 'stderr', 'hrtime'] as const) watchInstance(process[name], name);
  for (const name of ALWAYS_WATCHED) guardModule(name);

  const { STATUS_CODES } = process.getBuiltinModule('node:http');
  const tables = {
    STATUS_CODES,
    defaultOptions: util.inspect.defaultOptions,
    types: util.types,
    versions: process.versions,
  };
  for (const [name, table] of Object.entries(tables)) watchModule(table, name);
  const highWaterMark = (isObjectMode: boolean) => ({
    get: () => stream.getDefaultHighWaterMark(isObjectMode),
    set: (size: number) => stream.setDefaultHighWaterMark(isObjectMode, size),
  });
  watchSettings({
    defaultMaxListeners: {
      get: () => EventEmitter.defaultMaxListeners,
      set: (count) => EventEmitter.setMaxListeners(count),
    },
    highWaterMark: highWaterMark(false),
    objectHighWaterMark: highWaterMark(true),
  });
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

/** Returns `node:test` for a file that has tests beside its code. The real module stays as it is, because it may be running Faultline. */
export function withoutTests(): object {
  const refusing: ProxyHandler<object> = {
    apply: () => refuse('node:test', 'move the tests out of the files that the node loads'),
    get(target, name) {
      const value: unknown = Reflect.get(target, name);
      return typeof value === 'function' && Object.hasOwn(target, name) ? new Proxy(value, refusing) : value;
    },
  };
  return new Proxy(process.getBuiltinModule('node:test'), refusing);
}

function guardModule(name: string): void {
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

function interceptDefinitions(): void {
  for (const owner of [Object, Reflect])
    replaceWith(owner, 'defineProperty', {
      apply: (define, _, [object, key, descriptor]) =>
        define(object, key, beforeDefinition(object, key, descriptor)),
    });
  replaceWith(Object, 'defineProperties', {
    apply(define, _, [object, descriptors]) {
      if (nameOfWatched(object) === undefined) return define(object, descriptors);
      for (const key of Reflect.ownKeys({ ...descriptors }))
        Object.defineProperty(object, key, descriptors[key]);
      return object;
    },
  });

  // These cannot be undone.
  for (const name of ['freeze', 'seal', 'preventExtensions'])
    replaceWith(Object, name, {
      apply(lock, _, [object]) {
        const locked = nameOfWatched(object);
        if (locked !== undefined) reportSharedPatch(locked);
        return lock(object);
      },
    });
}
