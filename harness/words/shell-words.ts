/** Shell quoting for commands that users copy and paste. */

/** Quotes `text` if it contains characters that a shell would interpret. */
export function shellWord(text: string): string {
  return /^[\w./:=@%+,-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;
}

/** The inverse of `shellWord`. */
export function fromShellWord(word: string): string {
  return word.startsWith("'") ? word.slice(1, -1).replaceAll(`'\\''`, "'") : word;
}
