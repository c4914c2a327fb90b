/**
 * What one incarnation has instead of a process of its own. In its modules, `globalThis` and `process` are overlays, which keep
 * what is written to them and read the rest from the real objects. A `vm` context would isolate more, but its arrays and errors
 * would fail `instanceof` against those of Node.js's modules.
 */
import type { EventEmitter } from 'node:events';
import { currentNode, type NodeRealm, type RunningNode } from '../guard.ts';
import { createEnvironment } from './environment.ts';

/** The realm whose modules are evaluated outside a simulation, because they have a top-level `await`. */
let loadingRealm: NodeRealm | undefined;
/** The names for which the real global object has an accessor, with what they mean outside a node. */
const routedNames = new Set<PropertyKey>();
const outsideGlobals = Object.create(null) as object;

export class Realm implements NodeRealm {
  readonly global: object;
  readonly process: object;
  readonly ownGlobals = Object.create(null) as object;
  mayBeBypassed = false;
  processEvents: EventEmitter | undefined;
  readonly #cleanups: (() => void)[] = [];

  constructor(drawPid: () => number) {
    this.global = overlay(globalThis, this.ownGlobals, isInheritedGlobal, routeGlobal);

    let pid: number | undefined;
    let env: object | undefined;
    const ownOfProcess = {
      get pid(): number {
        return (pid ??= drawPid());
      },
      // A program may take the parent 1 for a sign that it is an orphan, and exit.
      ppid: 2,
      get env(): object {
        return (env ??= createEnvironment());
      },
      set env(value) {
        env = value;
      },
    };
    this.process = overlay(process, ownOfProcess, (key) => key in process);
    Object.assign(this.ownGlobals, { globalThis: this.global, global: this.global, process: this.process });
  }

  /** Returns a function that moves the properties which the real global object has gained since into this realm. */
  watchRealGlobal(): () => void {
    const before = Object.keys(globalThis);
    return () => {
      const after = Object.keys(globalThis);
      if (after.length === before.length) return;

      for (const name of after.filter((key) => !before.includes(key) && !BUILT_IN_GLOBALS.has(key))) {
        const descriptor = Object.getOwnPropertyDescriptor(globalThis, name)!;
        if (Reflect.deleteProperty(globalThis, name)) Reflect.defineProperty(this.global, name, descriptor);
      }
    };
  }

  onDispose(cleanup: () => void): void {
    this.#cleanups.push(cleanup);
  }

  /** No code of the node may run afterwards. */
  dispose(): void {
    for (const cleanup of this.#cleanups.splice(0)) cleanup();
  }
}

const BUILT_IN_GLOBALS = new Set(Object.getOwnPropertyNames(globalThis));

/** Returns a function that gives each incarnation its own value, which is created at the first use. */
export function perNode<T>(create: (node: RunningNode) => T): (node: RunningNode) => T {
  const values = new WeakMap<RunningNode, T>();
  return (node) => {
    return values.getOrInsertComputed(node, () => create(node));
  };
}

export const isLoadingOutside = (): boolean => loadingRealm !== undefined && currentNode() === undefined;

export async function whileLoading<T>(realm: NodeRealm, load: () => Promise<T>): Promise<T> {
  loadingRealm = realm;
  try {
    return await load();
  } finally {
    loadingRealm = undefined;
  }
}

/**
 * Makes a global variable depend on the running node, because code reads `WebSocket` after it has set `globalThis.WebSocket`.
 * `defaultOf` supplies the value for an asynchronous node that has set none.
 */
export function routeGlobal(name: PropertyKey, defaultOf?: (node: RunningNode) => unknown): void {
  if (typeof name !== 'string' || routedNames.has(name)) return;
  const original = Object.getOwnPropertyDescriptor(globalThis, name);
  if (original?.configurable === false) return;

  const accessor: PropertyDescriptor = {
    configurable: true,
    enumerable: original?.enumerable ?? false,
    get(): unknown {
      const node = currentNode();
      const realm = node?.realm ?? loadingRealm;
      if (realm !== undefined && name in realm.ownGlobals)
        return Reflect.get(realm.ownGlobals, name, globalThis);
      if (defaultOf !== undefined && node?.isAsynchronous) return defaultOf(node);

      const value: unknown = Reflect.get(outsideGlobals, name, globalThis);
      // Node.js's lazy globals redefine themselves when they are read.
      if (original?.get !== undefined) Object.defineProperty(globalThis, name, accessor);
      return value;
    },
    set(value: unknown): void {
      const realm = currentNode()?.realm ?? loadingRealm;
      if (realm === undefined) Reflect.defineProperty(outsideGlobals, name, plainProperty(value));
      else Reflect.set(realm.ownGlobals, name, value);
    },
  };
  if (original !== undefined) Object.defineProperty(outsideGlobals, name, original);
  Object.defineProperty(globalThis, name, accessor);
  routedNames.add(name);
}

export const isRouted = (name: string): boolean => routedNames.has(name);

/** `fetch` keeps its pool of connections under a global symbol. */
function isInheritedGlobal(key: PropertyKey): boolean {
  if (typeof key === 'symbol' && key.description?.startsWith('undici.')) return false;
  return key in (routedNames.has(key) ? outsideGlobals : globalThis);
}

const plainProperty = (value: unknown): PropertyDescriptor => ({
  value,
  writable: true,
  enumerable: true,
  configurable: true,
});

/** Returns a view of `real` whose changes go to `own`. */
export function overlay(
  real: object,
  own: object,
  isInherited: (key: PropertyKey) => boolean,
  onDefine?: (key: PropertyKey) => void,
): object {
  const isOwn = (key: PropertyKey): boolean => Object.hasOwn(own, key);
  const defineProperty = (_: object, key: PropertyKey, descriptor: PropertyDescriptor): boolean => {
    // A property that is redefined keeps the attributes that the descriptor omits.
    if (!isOwn(key) && isInherited(key))
      Reflect.defineProperty(own, key, plainProperty(Reflect.get(real, key)));
    onDefine?.(key);
    return Reflect.defineProperty(own, key, descriptor);
  };

  return new Proxy(own, {
    defineProperty,
    get: (_, key): unknown =>
      isOwn(key) || !isInherited(key) ? Reflect.get(own, key) : Reflect.get(real, key),
    set: (_, key, value) =>
      isOwn(key) ? Reflect.set(own, key, value) : defineProperty(own, key, plainProperty(value)),
    has: (_, key) => isOwn(key) || isInherited(key),
    ownKeys: () => [...new Set([...Reflect.ownKeys(real).filter(isInherited), ...Reflect.ownKeys(own)])],
    getPrototypeOf: () => Reflect.getPrototypeOf(real),
    getOwnPropertyDescriptor(_, key) {
      if (isOwn(key) || !isInherited(key)) return Reflect.getOwnPropertyDescriptor(own, key);
      const descriptor = Reflect.getOwnPropertyDescriptor(real, key);
      return descriptor && { ...descriptor, configurable: true };
    },
  });
}
