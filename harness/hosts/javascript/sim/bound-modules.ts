/**
 * Binds the built-in modules that write files to a copy of a system. Its code then has simulated files whoever calls it: a node, the
 * harness, as for an invariant or a client, or an emitter that has kept one of its listeners.
 */
import fs from 'node:fs';
import { overlay } from './globals/realm.ts';

const FILE_MODULE = /^(node:)?fs(\/promises)?$|^node:sqlite$/;
/** The classes whose constructors open a file. */
const OPENING_CLASS = /^((File)?(Read|Write)Stream|Utf8Stream|Database(Sync)?)$/;
const OPENS_STREAM = /^(create|File)?(Read|Write)Stream$/;

type Callable = (...args: unknown[]) => unknown;

/** Returns a function that gives the copy's view of a built-in module, or undefined if the module needs none. `run` lends the copy's files. */
export function bindFileModules(run: (call: () => unknown) => unknown): (name: string) => object | undefined {
  const views = new Map<unknown, object>();
  const viewOf = (real: object, create: () => object): object => {
    return views.getOrInsertComputed(real, () => create());
  };
  const ofFunction: ProxyHandler<Callable> = {
    apply: (target, self, args) => run(() => Reflect.apply(target, self, args)),
    construct: (target, args, newTarget) => run(() => Reflect.construct(target, args, newTarget)) as object,
  };
  // Node.js's streams would call the real module, and miss the copy's patches.
  const openStream = (open: (args: unknown[]) => unknown, [path, given]: unknown[]): object => {
    const stream = run(() => open([path, withModule(given, moduleOf(fs))])) as object | undefined;
    for (const name of ['ReadStream', 'WriteStream'] as const)
      if (stream?.constructor === fs[name])
        Object.defineProperty(stream, 'constructor', {
          value: memberOf(fs, name),
          writable: true,
          configurable: true,
        });
    return stream!;
  };
  const ofStream: ProxyHandler<Callable> = {
    apply: (target, self, args) => openStream((own) => Reflect.apply(target, self, own), args),
    construct: (target, args, newTarget) =>
      openStream((own) => Reflect.construct(target, own, newTarget), args),
  };
  const memberOf = (real: object, name: PropertyKey): unknown => {
    const value: unknown = Reflect.get(real, name);
    if (name === 'promises' && value !== undefined) return moduleOf(value as object);
    const mayOpen = typeof name === 'string' && /^[a-z]/.test(name) && !(name in Object.prototype);
    if (typeof value !== 'function' || !(mayOpen || OPENING_CLASS.test(String(name)))) return value;
    const handler = OPENS_STREAM.test(String(name)) ? ofStream : ofFunction;
    return viewOf(value, () => new Proxy(value as Callable, handler));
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

/** Returns the options of a stream, with `module` as its `node:fs`. The stream of a `FileHandle` uses none. */
function withModule(given: unknown, module: object): unknown {
  const options = typeof given === 'string' ? { encoding: given } : (given ?? {});
  if (typeof options !== 'object') return given;

  const { fs: own, fd } = options as { fs?: unknown; fd?: unknown };
  return own || Object(fd) === fd
    ? given
    : Object.create(options, { fs: { value: module, enumerable: true } });
}
