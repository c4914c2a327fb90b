/** Chooses the built-in objects whose patches `patches.ts` keeps apart. A module is added when a node first imports it. */
import { EventEmitter } from 'node:events';
import stream from 'node:stream';
import util from 'node:util';
import { guardModule } from './built-in-modules.ts';
import { beforeDefinition, reportSharedPatch } from './patches.ts';
import { isRouted } from './realm.ts';
import { replaceWith } from './replace.ts';
import { nameOfWatched, watchGlobals, watchInstance, watchModule, watchSettings } from './slots.ts';

/** A program reaches the classes of these modules through its requests and streams, even if it never imports them. */
const ALWAYS_WATCHED = ['events', 'stream', 'net', 'http', 'module', 'fs'];
/** Reading these globals has side effects, or each node has its own. */
const UNWATCHED_GLOBAL =
  /^(global|globalThis|process|navigator|Navigator|localStorage|sessionStorage|Storage)$/;

/** Call after all replacements, when the objects are as a node should find them. */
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

/** `defineProperty` can make a patch that a comparison of values misses, or that cannot be undone. */
export function interceptDefinitions(): void {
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

  // A frozen or sealed object stays so for all nodes.
  for (const name of ['freeze', 'seal', 'preventExtensions'])
    replaceWith(Object, name, {
      apply(lock, _, [object]) {
        const locked = nameOfWatched(object);
        if (locked !== undefined) reportSharedPatch(locked);
        return lock(object);
      },
    });
}
