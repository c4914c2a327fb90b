/** Reads the qualified name in a symbol of the Itanium C++ ABI, which Rust's older scheme uses too. */

const STANDARD_NAMES: Readonly<Record<string, string>> = {
  t: 'std',
  s: 'std::string',
  a: 'std::allocator',
  b: 'std::basic_string',
  i: 'std::istream',
  o: 'std::ostream',
  d: 'std::iostream',
};
const OPERATOR_NAMES = new Map(
  `nw new,na new[],dl delete,da delete[],ps+,ng-,ad&,de*,co~,pl+,mi-,ml*,dv/,rm%,an&,or|,eo^,aS=,pL+=,mI-=,mL*=,dV/=,rM%=,\
aN&=,oR|=,eO^=,ls<<,rs>>,lS<<=,rS>>=,eq==,ne!=,lt<,gt>,le<=,ge>=,ss<=>,nt!,aa&&,oo||,pp++,mm--,pt->,cl(),ix[],cv T`
    .split(',')
    .map((entry) => [entry.slice(0, 2), `operator${entry.slice(2)}`]),
);
const RUST_ESCAPES: Readonly<Record<string, string>> = {
  LT: '<',
  GT: '>',
  RF: '&',
  BP: '*',
  LP: '(',
  RP: ')',
  C: ',',
};
const LAMBDA_NAME = '{lambda}';
/** The type of a lambda, as GCC and as Clang write it. */
const CLOSURE_TYPE = /^(?:N[rVKRO]*)?(?:Ul|\d+\$_\d)/;

/** Returns undefined for a symbol that it does not understand. */
export function demangleItaniumNameParts(symbol: string): string[] | undefined {
  // A thunk adjusts `this`, and then continues in the function.
  const parts = nameAt(symbol, /^_Z(?:T[hv](?:n?\d+_)+)?/.exec(symbol)![0].length);
  if (parts === undefined) return undefined;
  if (/^h[\da-f]{16}$/.test(parts.at(-1) ?? '')) return parts.slice(0, -1).map(unescapeRust);
  return parts.filter((part) => !part.startsWith('_GLOBAL__N'));
}

/** Returns the name of the first lambda among the template arguments of a function, such as `main::{lambda}`. */
export function findLambdaName(symbol: string): string | undefined {
  for (const { index } of symbol.slice(2).matchAll(/Z(?=[NL\d])/g)) {
    const parts = nameAt(symbol, index + 2);
    if (parts?.at(-1) === LAMBDA_NAME) return parts.join('::');
  }
  return undefined;
}

function nameAt(symbol: string, from: number): string[] | undefined {
  if (symbol[from] === 'Z') {
    // Something that is declared inside a function: that function with its parameters, `E`, and its own name.
    const outer = nameAt(symbol, from + 1);
    const at = skipToClosingMarker(symbol, from + 1, 'Z');
    return (
      outer && [
        ...outer,
        ...(CLOSURE_TYPE.test(symbol.slice(at)) ? [LAMBDA_NAME] : (nameAt(symbol, at) ?? [])),
      ]
    );
  }
  const nesting = /^(?:N[rVKRO]*)?/.exec(symbol.slice(from))![0];
  const parts: string[] = [];
  for (let at = from + nesting.length; at < symbol.length;) {
    const [token, length, standard, operator] =
      /^L?(\d+)|^B\d+|^S([tsabiod])|^(?:CI?|D)\d|^[IEM]|^Ul|^([a-z][a-zA-Z])/.exec(symbol.slice(at)) ?? [];
    if (token === undefined || (operator !== undefined && !OPERATOR_NAMES.has(operator))) return undefined;
    if (token === 'E') break;
    if (token === 'Ul') return [...parts, LAMBDA_NAME];
    at += token.length;
    if (token === 'I') at = skipToClosingMarker(symbol, at, 'I');
    else if (token[0] === 'B') at += Number(token.slice(1));
    else if (standard !== undefined) parts.push(STANDARD_NAMES[standard]!);
    else if (operator !== undefined) return [...parts, OPERATOR_NAMES.get(operator)!];
    else if (/^[CD]/.test(token)) return [...parts, `${token[0] === 'D' ? '~' : ''}${parts.at(-1)}`];
    else if (length !== undefined) {
      parts.push(symbol.slice(at, (at += Number(length))));
      if (nesting === '') break;
    }
  }
  return parts;
}

/** Returns the position after the `E` that closes what `opener` has begun: template arguments or an enclosing function. */
function skipToClosingMarker(symbol: string, from: number, opener: 'I' | 'Z'): number {
  const open: string[] = [opener];
  let at = from;
  while (open.length > 0 && at < symbol.length) {
    const rest = symbol.slice(at);
    const innermost = open.at(-1)!;
    // A literal is `L`, a type, a value and `E`. Elsewhere, digits give the length of a name.
    const value = innermost === 'L' ? /^n?\d+(?=E)/.exec(rest) : null;
    const [token, length] = value ?? /^(\d+)|^[ST][\dA-Z]*_|^A\d*_|^[SDU][a-z]|^[CD]\d|^_Z|^./.exec(rest)!;
    at += token.length + Number(length ?? 0);
    if (/^(?:[INXFJZ]|Ul|Dt)$/.test(token) || (token === 'L' && 'IJX'.includes(innermost))) open.push(token);
    else if (token === 'E' && open.pop() === 'Ul') at += /^\d*_/.exec(symbol.slice(at))?.[0].length ?? 0;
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
