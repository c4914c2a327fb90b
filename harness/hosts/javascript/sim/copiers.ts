/**
 * Compiles a separate copy of a function for each kind of object. V8 optimises a function for the object shapes that it
 * has seen: with a few shapes it copies an object in one step, but with a dozen it copies property by property.
 */

/** Maximum number of kinds that get their own copy. */
const MAX_KINDS = 100;

/**
 * Returns a lookup of the copy of `code` for a value's kind: its `type`, its `f`, or else its first property name.
 * `code` is recompiled from its source, so it may refer only to its parameters and to globals.
 */
export function specializePerKind<Code extends (value: object, ...rest: never[]) => unknown>(
  code: Code,
): (value: object) => Code {
  const codes = new Map<string, Code>();
  // Cache the last two kinds, which are usually a broadcast request and its responses.
  let last = '';
  let lastCode = code;
  let other = '';
  let otherCode = code;
  return (value) => {
    const kind = kindOf(value);
    if (kind === last) return lastCode;
    if (kind === other) return otherCode;
    let cached = codes.get(kind);
    if (cached === undefined) {
      if (codes.size === MAX_KINDS) return code;
      cached = recompile(code, codes.size);
      codes.set(kind, cached);
    }
    other = last;
    otherCode = lastCode;
    last = kind;
    lastCode = cached;
    return cached;
  };
}

/** Recompiles `code`. The number makes the source unique, which defeats V8's compilation cache. */
function recompile<Code>(code: Code, number: number): Code {
  try {
    return new Function(`return ${String(code)} // ${number}`)() as Code;
  } catch {
    return code; // Node may run with --disallow-code-generation-from-strings
  }
}

function kindOf(value: { readonly type?: unknown; readonly f?: unknown }): string {
  const { type } = value;
  if (typeof type === 'string') return type;
  const { f } = value;
  if (typeof f === 'string') return f;
  for (const name in value) return name;
  return '';
}
