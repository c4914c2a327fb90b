/** Turns the symbols of C++ and Rust into names as people write them, and matches such names against patterns. */

/** The standard substitutions of the Itanium C++ ABI. */
const STANDARD_NAMES: Readonly<Record<string, string>> = { t: 'std', s: 'std::string', a: 'std::allocator' };
const RUST_ESCAPES: Readonly<Record<string, string>> = {
  LT: '<',
  GT: '>',
  RF: '&',
  BP: '*',
  LP: '(',
  RP: ')',
  C: ',',
};
/** Compilers add such suffixes to copies and parts of a function. */
const CLONE_SUFFIX = /(?:\.(?:isra|constprop|part|cold|lto_priv|llvm|localalias|abi0)(?:\.\d+)?)+$/;

/**
 * Returns `rocksdb::DBImpl::Write` for `_ZN7rocksdb6DBImpl5WriteERKNS_12WriteOptionsE…`: the qualified name without
 * parameters and template arguments. Returns other symbols, and those that it does not understand, unchanged.
 */
export function plainName(symbol: string): string {
  const name = symbol.replace(CLONE_SUFFIX, '');
  const parts = name.startsWith('_Z')
    ? itaniumParts(name)
    : name.startsWith('_R')
      ? rustParts(name)
      : undefined;
  return parts === undefined || parts.length === 0 ? name : parts.join('::');
}

/** Removes the folders of a Go function's package: `go.etcd.io/etcd/wal.Open` becomes `wal.Open`. */
export const shortName = (name: string): string => name.replace(/^[\w.~%/-]*\//, '');

/** Returns whether `symbol` is the part of a function that the compiler has moved out of the way. */
export const isFragment = (symbol: string): boolean =>
  /\.(?:cold|part)\b/.test(CLONE_SUFFIX.exec(symbol)?.[0] ?? '');

/**
 * Returns a test for symbols. `pattern` is a function's name with any number of its qualifiers, and `*` stands for any
 * text. `WAL.Save`, `(*WAL).Save` and `wal.*` all match `go.etcd.io/etcd/wal.(*WAL).Save`.
 */
export function functionMatcher(pattern: string): (symbol: string) => boolean {
  const source = comparable(pattern)
    .split('*')
    .map((text) => text.replaceAll(/[^\w]/g, '\\$&'))
    .join('.*');
  const expression = new RegExp(`(?:^|[./])${source}$`);
  return (symbol) => symbol === pattern || expression.test(comparable(plainName(symbol)));
}

/** Removes Go's receiver syntax and type arguments, and writes all qualifiers with dots. */
export function comparable(name: string): string {
  return name
    .replaceAll(/\[.*\]/g, '')
    .replaceAll(/\(\*?(\w+)\)/g, '$1')
    .replaceAll(/<([\w:]+)[^ ]* as [^>]*>+/g, '$1')
    .replaceAll('::', '.');
}

function itaniumParts(symbol: string): string[] | undefined {
  const start = /^_Z(N[rVKRO]*)?/.exec(symbol)!;
  const isNested = start[1] !== undefined;
  const parts: string[] = [];
  for (let at = start[0].length; at < symbol.length;) {
    const [token, length, standard] = /^L?(\d+)|^B\d+|^S([tsa])|^[CD]\d|^[IE]/.exec(symbol.slice(at)) ?? [];
    if (token === undefined) return undefined;
    if (token === 'E') break;
    at += token.length;
    if (token === 'I') at = afterArguments(symbol, at);
    else if (token[0] === 'B') at += Number(token.slice(1));
    else if (standard !== undefined) parts.push(STANDARD_NAMES[standard]!);
    else if (length === undefined) parts.push(`${token[0] === 'D' ? '~' : ''}${parts.at(-1)}`);
    else {
      parts.push(symbol.slice(at, (at += Number(length))));
      if (!isNested) break;
    }
  }
  // Rust's older scheme uses the same form, and ends with a hash.
  if (/^h[\da-f]{16}$/.test(parts.at(-1) ?? '')) return parts.slice(0, -1).map(unescapeRust);
  return parts.filter((part) => !part.startsWith('_GLOBAL__N'));
}

/** Returns the position after the `E` that closes a list of template arguments. */
function afterArguments(symbol: string, from: number): number {
  let at = from;
  for (let depth = 1; depth > 0 && at < symbol.length;) {
    const [token, length] = /^(\d+)|^L[a-z]n?\d+E|^[ST][\dA-Z]*_|^A\d*_|^[SD][a-z]|^./.exec(
      symbol.slice(at),
    )!;
    at += token.length + Number(length ?? 0);
    if (/^[INXLFJ]$/.test(token)) depth++;
    else if (token === 'E') depth--;
  }
  return at;
}

function unescapeRust(part: string): string {
  return part
    .replace(/^_\$/, '$')
    .replaceAll('..', '::')
    .replaceAll(/\$(\w+)\$/g, (escape, code: string) =>
      /^u[\da-f]{2}$/.test(code)
        ? String.fromCharCode(parseInt(code.slice(1), 16))
        : (RUST_ESCAPES[code] ?? escape),
    );
}

/** Reads the path in a symbol of Rust's newer scheme. Generic arguments are understood only after the path. */
function rustParts(symbol: string): string[] | undefined {
  let at = 2;
  const take = (pattern: RegExp): string | undefined => {
    const [text] = pattern.exec(symbol.slice(at)) ?? [];
    at += text?.length ?? 0;
    return text;
  };
  const identifier = (): string => {
    take(/^s[\da-zA-Z]*_/);
    const length = parseInt(take(/^(?:0|[1-9]\d*)_?/) ?? '0');
    return symbol.slice(at, (at += length));
  };
  const path = (isOutermost: boolean, depth: number): string[] | undefined => {
    const tag = depth > 50 ? undefined : take(/^(?:N[a-zA-Z]|[CMXI]|B[\da-zA-Z]*_)/);
    if (tag === 'C') return [identifier()];
    if (tag === 'I') return isOutermost ? path(false, depth + 1) : undefined;
    if (tag === 'M' || tag === 'X') {
      take(/^s[\da-zA-Z]*_/);
      const type = path(false, depth + 1) && path(false, depth + 1);
      return tag === 'X' && path(false, depth + 1) === undefined ? undefined : type;
    }
    if (tag?.[0] === 'B') {
      const next = at;
      at = 2 + base62(tag.slice(1, -1));
      const earlier = path(false, depth + 1);
      at = next;
      return earlier;
    }
    const parent = tag && path(false, depth + 1);
    return parent ? [...parent, identifier() || '{{closure}}'] : undefined;
  };
  return path(true, 0);
}

function base62(digits: string): number {
  const alphabet = '0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ';
  return digits === ''
    ? 0
    : [...digits].reduce((value, digit) => value * 62 + alphabet.indexOf(digit), 0) + 1;
}
