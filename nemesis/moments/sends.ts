/**
 * The kinds of send, for the moment `before: send`. A *request* is a write on a connection that the node has opened, and a
 * *reply* one on a connection that it has accepted. No protocol is parsed: a request is named by its first words.
 */

/** Matches every request. It is also the name of one without words, which can only be counted. */
export const ANY_REQUEST = '*';

export interface SendKind {
  readonly node: string;
  /** The field of a moment that selects these sends. */
  readonly side: 'request' | 'replyTo';
  readonly name: string;
  readonly count: number;
}

const EXAMINED_BYTES = 96;
const WORDS_IN_NAME = 2;
/** Encrypted and compressed bytes spell words by chance, but half of them lie outside ASCII. */
const MAX_NON_ASCII_SHARE = 0.1;
/** Matches padding, or a binary length whose last byte could be mistaken for the first letter of a word. */
const LENGTH_FIELD = /\0{16,}|\0{3,}[^]/g;
/** A word with a digit is usually data. After the two keywords of SQL comes the table, which says more. */
const WORD = /\b(?!(?:into|from)\b)[a-z][a-z_]{2,23}\b/gi;
const PRECEDES_SECRET = /auth|pass|login|token/i;

/** Returns a name such as `SET lock`, `INSERT orders` or `COMMIT`. */
export function requestName(bytes: Buffer): string {
  const start = bytes.subarray(0, EXAMINED_BYTES);
  if (start.filter((byte) => byte > 0x7f).length > MAX_NON_ASCII_SHARE * start.length) return ANY_REQUEST;
  const words = start.toString('latin1').replace(LENGTH_FIELD, ' ').match(WORD) ?? [ANY_REQUEST];
  return words.slice(0, PRECEDES_SECRET.test(words[0]) ? 1 : WORDS_IN_NAME).join(' ');
}

/** Ignores case. A `*` at the end of `pattern` matches any text. */
export function matchesRequest(pattern: string, name: string): boolean {
  const wanted = pattern.toLowerCase();
  const actual = name.toLowerCase();
  return wanted.endsWith(ANY_REQUEST) ? actual.startsWith(wanted.slice(0, -1)) : actual === wanted;
}

/** Keeps each kind for the node that sent it most often. Returns the most frequent first. */
export function mergeSendKinds(kinds: readonly SendKind[]): readonly SendKind[] {
  const rarestFirst = kinds.toSorted((a, b) => a.count - b.count);
  const merged = new Map(rarestFirst.map((kind) => [`${kind.side} ${kind.name}`, kind]));
  return [...merged.values()].sort((a, b) => b.count - a.count);
}
