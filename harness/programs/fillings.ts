/** Texts with `{word}` in them, for which something else is put. `{{word}}` stands for `{word}` itself. */
const FILLING = /\{\{(\w+)\}\}|\{(\w+)\}/g;

export type Fillings = { readonly [word: string]: string };

/** What each node of a program's description can name. */
export const NODE_WORDS = ['node', 'number', 'ip', 'host', 'data', 'folder'] as const;
/** What a request of a client can name. */
export const REQUEST_WORDS = ['key', 'value', 'old', 'new', 'from', 'to', 'amount'] as const;

export function fillIn(text: string, fillings: Fillings, write = (value: string): string => value): string {
  return text.replaceAll(FILLING, (whole, literal?: string, word?: string) => {
    if (literal !== undefined) return `{${literal}}`;
    return word !== undefined && Object.hasOwn(fillings, word) ? write(fillings[word]!) : whole;
  });
}

/** The words in braces that `text` names. */
export function wordsIn(text: string): readonly string[] {
  return [...text.matchAll(FILLING)].flatMap(([, , word]) => word ?? []);
}
