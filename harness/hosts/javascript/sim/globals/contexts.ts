/** Gives each context of `node:vm` that a node creates the node's clock, time zone and random numbers. */
import { isProxy } from 'node:util/types';
import vm from 'node:vm';
import { LOCKSTEP_ADVICE, refuse } from '../guard.ts';
import { replaceDate, replaceDateFormats } from './clocks.ts';
import { replaceMathRandom } from './random.ts';
import { replace } from './replace.ts';
import { replaceTimeZone } from './time-zone.ts';

const REPLACED = ['Date', 'Intl', 'Math'];

export function replaceContexts(): void {
  replace(vm, 'createContext', (_, [given], original) => {
    if (typeof given === 'object' && given !== null && vm.isContext(given)) return original();
    const context = original() as object;
    if (isProxy(context)) adoptProxy(context);
    else adopt(context, typeof given !== 'symbol');
    return context;
  });

  replace(vm, 'runInNewContext', (_, [code, given, options], original) =>
    original([code, newContext(given, options), options]),
  );
  replace(vm.Script.prototype, 'runInNewContext', (_, [given, options], original) =>
    original([newContext(given, options), options]),
  );
}

function newContext(
  given: vm.Context | undefined,
  options: vm.RunningScriptInNewContextOptions | undefined,
): vm.Context {
  const {
    contextName: name,
    contextOrigin: origin,
    contextCodeGeneration: codeGeneration,
    microtaskMode,
  } = options ?? {};
  return vm.createContext(given, { name, origin, codeGeneration, microtaskMode });
}

/** A proxy decides what each global is. Most hide those of the context, which then need no replacement. */
function adoptProxy(context: object): void {
  const global = vm.runInContext('this', context) as object;
  const isShown = (name: string): boolean => {
    try {
      const value: unknown = Reflect.get(global, name);
      return Object(value) === value && !(value instanceof Object);
    } catch {
      return false;
    }
  };
  if ([...REPLACED, 'Temporal'].some(isShown))
    refuse(
      'a Proxy as a context of node:vm, with the real clock',
      `use a plain object, or ${LOCKSTEP_ADVICE}`,
    );
}

/**
 * Replaces the context's `Date`, `Intl` and `Math`. A property of its global object also appears on the object that the user has passed
 * to `createContext`, so that object's own properties are removed first and restored afterwards.
 */
function adopt(context: object, hasUserObject: boolean): void {
  const given = REPLACED.map((name) => hasUserObject && Object.getOwnPropertyDescriptor(context, name));
  if (hasUserObject) for (const name of REPLACED) Reflect.deleteProperty(context, name);

  const global = vm.runInContext('this', context) as typeof globalThis;
  // A frozen or inherited property could not be removed. It hides the context's own, which then needs no replacement.
  const [date, intl, math] = REPLACED.map((name) => (hasUserObject && name in context ? globalThis : global));
  replaceTimeZone({ Date: date!.Date, Intl: intl!.Intl, Temporal: global.Temporal });
  if (date === global) {
    replaceDate(global);
    // `defineProperty` has changed only the object given to `createContext`, which is restored below. An assignment changes the context too.
    Reflect.set(global, 'Date', global.Date);
  }
  replaceDateFormats(intl!);
  if (math === global) replaceMathRandom(global);

  if (!hasUserObject) return;
  for (const [at, name] of REPLACED.entries()) {
    if (given[at]) Reflect.defineProperty(context, name, given[at]);
    else Reflect.deleteProperty(context, name);
  }
}
