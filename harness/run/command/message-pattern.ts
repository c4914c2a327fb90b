/** Reduces the message of a failed test to the part that is the same for every seed. */

export function messagePattern(message: string): string {
  const masked = message
    .replace(/\[[^\]]*(\]|$)|\{[^}]*(\}|$)|"[^"]*("|$)/g, '#')
    .replace(/-?[\w-]*\d[\w.-]*/g, '#');
  // The values of the key-value tests repeat a unit such as "x # # y", which itself contains a repetition.
  const collapse = (text: string): string => text.replace(/(.{2,24}?)\1+/g, '$1');
  return collapse(collapse(masked));
}

/** Like `messagePattern`, but readable: it collapses only repetitions of values, never those of letters. */
export function kindOfMessage(message: string): string {
  const masked = message
    .replace(/\[[^\]]*(\]|$)|\{[^}]*(\}|$)|"[^"]*("|$)/g, '#')
    .replace(/(?<![\w.])(?:\/[^\s/"':]+)+/g, '#')
    // The class of an exception stays, even if its package has a digit, as `org.opentest4j` does.
    .replace(/-?[\w-]*\d(?:[\w-]|\.(?!\w*(?:Error|Exception)\b))*/g, '#');
  const collapse = (text: string): string =>
    text.replace(/(.{1,24}?)\1+/g, (all, unit: string) => (unit.includes('#') ? unit : all));
  return collapse(collapse(masked)).trim();
}
