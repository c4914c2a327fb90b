const CONTROL_CHARACTER = /[\u0000-\u001f\u007f-\u009f\u2028\u2029]/;
const ALL_CONTROL_CHARACTERS = new RegExp(CONTROL_CHARACTER, 'g');

/** Replaces control characters with `\uXXXX` escapes, so that a terminal does not interpret them. */
export function escapeControls(text: string): string {
  if (!CONTROL_CHARACTER.test(text)) return text;
  return text.replace(
    ALL_CONTROL_CHARACTERS,
    (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

/** Returns a regular expression, as source text, that matches `text` literally. Not for use inside a character class. */
export function escapeRegExp(text: string): string {
  return text.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&');
}

/** Returns a regular expression that matches any of `patterns`. `[]` fails at once, whereas `(?!)` is tried at each position. */
export function anyOf(patterns: readonly string[]): string {
  return patterns.join('|') || '[]';
}
