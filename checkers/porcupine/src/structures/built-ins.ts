/** Recognizes built-in objects from any JavaScript context. Jest runs a test in a context of its own, where `instanceof` fails. */

const NAMES = ['Object', 'Array', 'Set', 'Map', 'Date', 'Promise'] as const;
type BuiltIn = (typeof NAMES)[number];

const namesByPrototype = new WeakMap<object, BuiltIn | null>();

/** Returns the name of the built-in class of which `value` is a direct instance, or null. */
export function builtInOf(value: object): BuiltIn | null {
  const prototype = Object.getPrototypeOf(value) as object | null;
  if (prototype === Object.prototype || prototype === null) return 'Object';
  if (prototype === Array.prototype) return 'Array';

  const name = namesByPrototype.getOrInsertComputed(prototype, () => nameOfPrototype(prototype));
  return name;
}

function nameOfPrototype(prototype: object): BuiltIn | null {
  const constructor: unknown = Object.getOwnPropertyDescriptor(prototype, 'constructor')?.value;
  if (typeof constructor !== 'function' || constructor.prototype !== prototype) return null;

  const source = Function.prototype.toString.call(constructor);
  return NAMES.find((name) => source === String(globalThis[name])) ?? null;
}

export const isSet = (value: unknown): value is Set<unknown> => value instanceof Set || is(value, 'Set');
export const isMap = (value: unknown): value is Map<unknown, unknown> =>
  value instanceof Map || is(value, 'Map');
export const isDate = (value: unknown): value is Date => value instanceof Date || is(value, 'Date');
export const isPromise = (value: unknown): value is Promise<unknown> =>
  value instanceof Promise || is(value, 'Promise');
export const isError = (value: unknown): value is Error =>
  value instanceof Error || Object.prototype.toString.call(value) === '[object Error]';

function is(value: unknown, name: BuiltIn): boolean {
  return typeof value === 'object' && value !== null && builtInOf(value) === name;
}
