/** Reads the path in a symbol of Rust's newer scheme, `v0`. Generic arguments are left out. */

const BASE_62 = '0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ';
/** Bounds the work for a damaged symbol, whose references may form a cycle. */
const MAX_NODES = 2000;

/** Returns undefined for a symbol that it does not understand. */
export function demangleRustNameParts(symbol: string): string[] | undefined {
  let at = 2;
  let nodes = 0;
  const take = (pattern: RegExp): string | undefined => {
    const [text] = pattern.exec(symbol.slice(at)) ?? [];
    at += text?.length ?? 0;
    return text;
  };
  const identifier = (): string => {
    take(/^s[\da-zA-Z]*_/);
    const length = parseInt(take(/^u?(?:0|[1-9]\d*)_?/)?.replace('u', '') ?? '0');
    return symbol.slice(at, (at += length));
  };
  const list = (): void => {
    while (take(/^E/) === undefined) if (take(/^L[\da-zA-Z]*_/) === undefined) node();
  };
  const constant = (): unknown => take(/^(?:p|B[\da-zA-Z]*_|[a-z]n?[\da-f]*_)/);
  /** Reads a path, a type or a constant. Only those that have a name give parts. */
  const node = (): string[] => {
    const tag = take(/^(?:N[a-zA-Z]|B[\da-zA-Z]*_|[a-zA-Z])/);
    if (tag === undefined || ++nodes > MAX_NODES) throw new RangeError('malformed symbol');
    switch (tag[0]) {
      case 'C':
        return [identifier()];
      case 'N':
        return [...node(), identifier() || '{{closure}}'];
      case 'B': {
        const next = at;
        const digits = [...tag.slice(1, -1)].map((digit) => BASE_62.indexOf(digit));
        at = 2 + digits.reduce((value, digit) => value * 62 + digit, 0) + Math.sign(digits.length);
        const earlier = node();
        at = next;
        return earlier;
      }
      case 'I': {
        const generic = node();
        list();
        return generic;
      }
      case 'M':
      case 'X':
      case 'Y': {
        // A method is named after its type, or else after its trait or module.
        take(/^s[\da-zA-Z]*_(?=[NCB])/);
        const module = tag === 'Y' ? [] : node();
        const type = node();
        const trait = tag === 'M' ? module : node();
        return type.length > 0 ? type : trait;
      }
      case 'R':
      case 'Q':
      case 'P':
      case 'O':
        take(/^L[\da-zA-Z]*_/);
        return node();
      case 'A':
      case 'S':
        node();
        if (tag === 'A') constant();
        return [];
      case 'K':
        constant();
        return [];
      case 'T':
        list();
        return [];
      case 'F':
        if (take(/^(?:G[\da-zA-Z]*_)?U?(?:KC?)?/)!.endsWith('K')) identifier();
        list();
        node();
        return [];
      case 'D':
        take(/^G[\da-zA-Z]*_/);
        while (take(/^EL[\da-zA-Z]*_/) === undefined) {
          if (take(/^p/) !== undefined) identifier();
          node();
        }
        return [];
      default:
        return [];
    }
  };
  try {
    return node();
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}
