const CONTROLS = /[\u0000-\u001f\u007f-\u009f\u2028\u2029]/;
const ALL = new RegExp(CONTROLS, 'g');

/** Replaces control characters with `\uXXXX` escapes, so that a terminal does not interpret them. */
export function escapeControls(text: string): string {
  if (!CONTROLS.test(text)) return text;
  return text.replace(ALL, (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`);
}
