/** Expands `{word}` placeholders in strings. `{{word}}` yields a literal `{word}`. */
const PLACEHOLDER_PATTERN = /\{\{(\w+)\}\}|\{(\w+)\}/g;

export type TemplateVars = { readonly [word: string]: string };

/** Placeholders available in a node's description. */
export const NODE_PLACEHOLDERS = ['node', 'number', 'kind', 'index', 'ip', 'host', 'data', 'folder'] as const;
/** Placeholders available in a client's request. */
export const REQUEST_PLACEHOLDERS = ['key', 'value', 'old', 'new', 'from', 'to', 'amount'] as const;

export function expandTemplate(
  text: string,
  fillings: TemplateVars,
  write = (value: string): string => value,
): string {
  return text.replaceAll(PLACEHOLDER_PATTERN, (match, literal?: string, word?: string) => {
    if (literal !== undefined) return `{${literal}}`;
    return word !== undefined && Object.hasOwn(fillings, word) ? write(fillings[word]!) : match;
  });
}

/** Returns the names of the placeholders in `text`. */
export function findPlaceholders(text: string): readonly string[] {
  return [...text.matchAll(PLACEHOLDER_PATTERN)].flatMap(([, , word]) => word ?? []);
}
