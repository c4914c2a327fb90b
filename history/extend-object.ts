/**
 * Equivalent of `{ ...object, ...more }` for hot paths. If a literal starts with a spread and adds a property, Node 20
 * gives every object its own hidden class. Creation is then seven times slower, and reading the objects is slow too.
 */
export function extendObject<A extends object, B extends object>(
  object: A,
  extension: B,
): Omit<A, keyof B> & B {
  return Object.assign({}, object, extension);
}
