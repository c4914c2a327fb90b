/** Quotes `text` if it contains characters that a shell would interpret. Use it for every value in a printed option. */
export function shellWord(text: string): string {
  // zsh expands a word that begins with `=` to the path of a command.
  return /^(?!=)[\w./:=@%+,-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;
}
