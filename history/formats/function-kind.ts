/** Classifies a function by name, which decides whether the `value` of a whole operation is its argument or its result. */

/**
 *  - `read`: takes no argument and returns a value;
 *  - `write`: takes an argument and returns nothing that a model uses;
 *  - `update`: may return a number, such as a new sum or an offset.
 */
export type FunctionKind = 'read' | 'write' | 'update' | 'cas' | 'contains' | 'other';

const NAME_PATTERNS_BY_KIND: readonly (readonly [FunctionKind, RegExp])[] = [
  ['read', /^(?:read|get|r|load|dequeue|deq|pop|peek|drain|generate)$/],
  ['write', /^(?:put|write|w|set|store|insert|enqueue|enq|offer|push|delete|del|remove|broadcast)$/],
  ['update', /^(?:append|add|send|(?:inc|dec)(?:r|rement)?)$/],
  ['cas', /^(?:cas$|compare)/],
  ['contains', /^(?:contains|has|includes)$/],
];

export function functionKind(f: string): FunctionKind {
  const name = f.trim().replace(/^:/, '').toLowerCase();
  return NAME_PATTERNS_BY_KIND.find(([, names]) => names.test(name))?.[0] ?? 'other';
}
