/**
 * Keeps the callbacks of simulated code out of the real process, where they would run after the simulation, with the real files. A node
 * has listeners of its own. Those of code that loads outside a simulation (`loading.ts`) are dropped.
 */
import { EventEmitter } from 'node:events';
import { currentNode } from '../guard.ts';
import { withholds } from '../loading.ts';
import { perNode } from './realm.ts';
import { replace, replaceWith } from './replace.ts';

const CHANGING_METHODS = [
  'on',
  'once',
  'addListener',
  'prependListener',
  'prependOnceListener',
  'off',
  'removeListener',
  'removeAllListeners',
] as const;
const OTHER_METHODS = [
  'listeners',
  'rawListeners',
  'listenerCount',
  'eventNames',
  'setMaxListeners',
  'getMaxListeners',
] as const;

export function replaceListeners(): void {
  for (const name of [...CHANGING_METHODS, ...OTHER_METHODS]) {
    const isChange = CHANGING_METHODS.some((method) => method === name);
    replaceWith(process, name, {
      apply(target, self, args) {
        const original = (): unknown => Reflect.apply(target, self, args);
        const realm = currentNode()?.realm;
        if (realm === undefined) return isChange && withholds(original) ? (self as unknown) : original();

        const events = (realm.processEvents ??= new EventEmitter());
        const result: unknown = Reflect.apply(events[name], events, args);
        return result === events ? realm.process : result;
      },
    });
  }

  const capturesOf = perNode(() => new Set<(error: unknown) => void>());
  replace(process, 'hasUncaughtExceptionCaptureCallback', (node) => capturesOf(node).size > 0);
  replaceWith(process, 'setUncaughtExceptionCaptureCallback', {
    apply(target, self, [callback]) {
      const original = (): unknown => Reflect.apply(target, self, [callback]);
      const node = currentNode();
      if (node === undefined) return withholds(original) ? undefined : original();

      for (const earlier of capturesOf(node)) process.off('uncaughtException', earlier);
      capturesOf(node).clear();
      if (callback !== null) capturesOf(node).add(callback);
      return void (callback && process.on('uncaughtException', callback));
    },
  });

  // The language allows an engine never to call a finalizer.
  replaceWith(FinalizationRegistry.prototype, 'register', {
    apply(target, self, args) {
      const original = (): unknown => Reflect.apply(target, self, args);
      return withholds(original) ? undefined : original();
    },
  });

  replaceFinalization();
  for (const name of ['emit', 'reallyExit']) protectMethod(name);
}

const finalizersOf = perNode((): (readonly [target: unknown, event: string, call: () => void])[] => []);

/** No object of a node is collected, so each finalizer of `process.finalization` runs with the listeners for its event. */
function replaceFinalization(): void {
  const finalization = Reflect.get(process, 'finalization') as object | undefined;
  const events = { register: 'exit', registerBeforeExit: 'beforeExit', unregister: undefined };
  for (const [name, event] of Object.entries(finalization === undefined ? {} : events))
    replaceWith(finalization!, name, {
      apply(real, self, args) {
        const original = (): unknown => Reflect.apply(real, self, args);
        const node = currentNode();
        if (node === undefined) return withholds(original) ? undefined : original();

        const [target, finalize] = args;
        const emitter: EventEmitter = process;
        if (event === undefined) {
          for (const [one, ...listener] of finalizersOf(node)) if (one === target) emitter.off(...listener);
        } else {
          const call = (): void => finalize(target, event);
          finalizersOf(node).push([target, event, call]);
          emitter.once(event, call);
        }
        return undefined;
      },
    });
}

/** Packages such as `signal-exit` learn of the end of the process by replacing its methods. */
function protectMethod(name: string): void {
  const descriptor = Object.getOwnPropertyDescriptor(process, name);
  if (descriptor === undefined || !('value' in descriptor)) return;

  let method: unknown = descriptor.value;
  Object.defineProperty(process, name, {
    get: () => method,
    set(value: unknown) {
      const change = (): void => void (method = value);
      if (!withholds(change)) change();
    },
  });
}
