/** Shell quoting for commands that users copy and paste. */

/** Quotes `text` if it contains characters that a shell would interpret. */
export function shellWord(text: string): string {
  return /^[\w./:=@%+,-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;
}

const WORD = /(?:[\w./:=@%+,-]|'[^']*'|\\')+/g;

/** Splits a command whose words `shellWord` quoted. Returns undefined if it contains any other shell syntax. */
export function shellWords(command: string): readonly string[] | undefined {
  const words = command.match(WORD) ?? [];
  if (words.join(' ') !== command) return undefined;
  return words.map((word) => word.replace(/'([^']*)'|\\'/g, (_, quoted?: string) => quoted ?? "'"));
}
