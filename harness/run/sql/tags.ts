/** Reads the comments of a script: tags, prose, and near misses whose session or expectation would be dropped. */

export type ParsedComment =
  | { readonly kind: 'prose' }
  | {
      readonly kind: 'tag';
      readonly session: string;
      readonly expected: string | undefined;
      readonly hasProse: boolean;
    }
  | { readonly kind: 'mistake'; readonly message: string };

const SESSION_TAG = /^--\s*(T\d+)\b\s*(.*?)\s*$/;
const EXPECTATION_PATTERN = /^(?:→|->|=>)\s*(.*)$/;
/** Words after a tag, as in Hermitage's `-- T2. Shows 1 => 10` and `-- T2, BLOCKS`. */
const PROSE_AFTER_TAG = /^(?:[.,]?$|(?:[.,:;]|-+ )?\s*\p{L})/u;
const RESULT_WORDS = /^[:\s-]*(?:expect|should|returns?\b|gives?\b|result|error\b|no rows|waits\b)/i;
const ARROW_PATTERN = /[→⇒⟶➜]|->/;

const COMMENT_START = /^(?:-+|\/\*+|#+|\/\/|[—–]+)\s*/;
const MALFORMED_SESSION_TAG = /^[[(]?(?:t|tx|txn|s|session)[\s_-]?\d+/i;
const MALFORMED_EXPECTATION = /^(?:[→⇒⟶➜]|=+>|>(?!>)|expect(?:s|ed)?\s*(?::|\(|\d))|^-+>/i;

const TAG_HINT = 'write "-- T1" or "-- T1 → RESULT" after the statement, on its last line';

/** `followsStatement` is true if the comment shares its line with a statement. */
export function readComment(text: string, followsStatement: boolean): ParsedComment {
  const mistake = (what: string): ParsedComment => ({ kind: 'mistake', message: `${what}; ${TAG_HINT}` });
  const [, session, rest = ''] = SESSION_TAG.exec(text) ?? [];
  if (session === undefined) {
    const body = text.replace(COMMENT_START, '');
    if (MALFORMED_EXPECTATION.test(body))
      return mistake('this looks like an expected result, but names no session');
    return followsStatement && (MALFORMED_SESSION_TAG.test(body) || ARROW_PATTERN.test(body))
      ? mistake('this looks like the tag of a session, but is not one')
      : { kind: 'prose' };
  }
  const expected = EXPECTATION_PATTERN.exec(rest)?.[1];
  const hasProse = expected === undefined && rest !== '';
  if (
    hasProse &&
    followsStatement &&
    (!PROSE_AFTER_TAG.test(rest) ||
      RESULT_WORDS.test(rest) ||
      ARROW_PATTERN.test(rest) ||
      /^\W*T\d+\W*$/.test(rest))
  )
    return mistake(`the text after ${session} looks like an expectation, but is not one`);
  return { kind: 'tag', session, expected, hasProse };
}

export const STRAY_TAG = `this tag follows no statement; ${TAG_HINT}`;
