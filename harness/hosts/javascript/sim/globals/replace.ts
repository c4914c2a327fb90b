/** Replaces a function by one that behaves differently while a node's code runs. */
import { withoutWarnings } from '../../../../../platform/node/modules/without-warnings.ts';
import { currentNode, type RunningNode } from '../guard.ts';

// eslint-disable-next-line @typescript-eslint/no-explicit-any -- each replacement declares the arguments of its own function
type Arguments = any[];
/** `original` calls the replaced function, by default with the same arguments. */
export type InNode = (
  node: RunningNode,
  args: Arguments,
  original: (args?: Arguments) => unknown,
  self: Arguments[number],
) => unknown;
type Callable = (...args: Arguments) => unknown;

const replacements = new WeakSet<object>();
let replacementCount = 0;

/** The number of functions that have been replaced in this thread. */
export const countReplacements = (): number => replacementCount;

/**
 * The replacement is a proxy, which keeps properties such as `setTimeout[promisify.custom]`. It stays in place, so a library that
 * keeps the function keeps the replacement.
 */
export function replaceWith(owner: object, name: PropertyKey, handler: ProxyHandler<Callable>): void {
  const original: unknown = Reflect.get(owner, name);
  if (typeof original !== 'function' || replacements.has(original)) return;

  const value = new Proxy(original as Callable, handler);
  const enumerable = Object.getOwnPropertyDescriptor(owner, name)?.enumerable ?? false;
  if (!Reflect.defineProperty(owner, name, { value, enumerable, writable: true, configurable: true })) return;
  replacements.add(value);
  replacementCount++;
}

/** Calls `inNode` instead of the function while a node's code runs. For other code, `checkOutside` precedes the function. */
export function replace(
  owner: object,
  name: PropertyKey,
  inNode: InNode,
  checkOutside?: (self: Arguments[number], args: Arguments) => void,
): void {
  replaceWith(owner, name, {
    apply(target, self, args) {
      const node = currentNode();
      if (node !== undefined)
        return inNode(node, args, (others = args) => Reflect.apply(target, self, others) as unknown, self);
      checkOutside?.(self, args);
      return Reflect.apply(target, self, args) as unknown;
    },
  });
}

/**
 * Loads a module that is experimental, or that some versions and threads lack. Returns an empty object if it is missing. It must be
 * guarded in advance, because an `import` that Node.js itself performs cannot be intercepted.
 */
export function optionalBuiltIn(name: string): object {
  try {
    return withoutWarnings(() => process.getBuiltinModule(name)) ?? {};
  } catch {
    return {};
  }
}
