/**
 * Binds the built-in modules that write files to a copy of a system. Its code then has simulated files whoever calls it: a node, the
 * harness, as for an invariant or a client, or an emitter that has kept one of its listeners.
 */
import type { FileCalls } from './files/calls.ts';
import { overlay } from './globals/realm.ts';
import { filesInUse, runOutside } from './loading.ts';

const FILE_MODULE = /^(node:)?fs(\/promises)?$|^node:sqlite$/;
/** The classes whose constructors open a file. */
const OPENING_CLASS = /^((File)?WriteStream|Utf8Stream|DatabaseSync)$/;

/**
 * Returns a function that gives the copy's view of a built-in module, or undefined if the module needs none. `filesOf` returns undefined
 * while the system runs on a real host.
 */
export function bindFileModules(filesOf: () => FileCalls | undefined): (name: string) => object | undefined {
  const views = new Map<unknown, object>();
  const run = (call: () => unknown): unknown => {
    const files = filesInUse() === undefined ? filesOf() : undefined;
    return files === undefined ? call() : runOutside(files, call);
  };

  const viewOf = (real: object, create: () => object): object => {
    if (!views.has(real)) views.set(real, create());
    return views.get(real)!;
  };
  const ofFunction: ProxyHandler<() => unknown> = {
    apply: (target, self, args) => run(() => Reflect.apply(target, self, args)),
    construct: (target, args, newTarget) => run(() => Reflect.construct(target, args, newTarget)) as object,
  };
  const memberOf = (real: object, name: PropertyKey): unknown => {
    const value: unknown = Reflect.get(real, name);
    if (name === 'promises' && value !== undefined) return moduleOf(value as object);
    const mayOpen = typeof name === 'string' && /^[a-z]/.test(name) && !(name in Object.prototype);
    if (typeof value !== 'function' || !(mayOpen || OPENING_CLASS.test(String(name)))) return value;
    return viewOf(value, () => new Proxy(value, ofFunction));
  };
  const ofModule: ProxyHandler<object> = {
    get: memberOf,
    // `graceful-fs` copies the module by its descriptors.
    getOwnPropertyDescriptor(real, name) {
      const descriptor = Reflect.getOwnPropertyDescriptor(real, name);
      if (descriptor?.configurable !== true) return descriptor;
      const get = (): unknown => memberOf(real, name);
      return 'value' in descriptor ? { ...descriptor, value: get() } : { ...descriptor, get };
    },
  };
  // A library's patch stays in the copy, because Faultline writes its results through the real module.
  const moduleOf = (real: object): object =>
    viewOf(real, () => overlay(new Proxy(real, ofModule), {}, (name) => name in real));

  return (name) => {
    const real = FILE_MODULE.test(name) ? process.getBuiltinModule(name) : undefined;
    return real && moduleOf(real);
  };
}
