/** The paths and patterns that a request lists in `ignore`. */

/** Stands in a path for any key of a map. */
export const MAP_VALUE = '*';

/** Accepts `json.items[0].id`, `json.items.*.id` and `items.id` for the same field. */
function barePath(path: string): string {
  const names = path.replaceAll(/\[[^\]]*\]/g, '').split('.');
  const kept = names.filter((name) => name !== MAP_VALUE && !/^\d+$/.test(name));
  return kept.slice(['json', 'xml', '$'].includes(kept[0]!) ? 1 : 0).join('.');
}

export class Ignored {
  readonly #paths: ReadonlyMap<string, string>;
  readonly #patterns: readonly string[];
  readonly #used: Set<string>;

  /** `used` receives each entry that removes something. */
  constructor(entries: readonly string[] = [], used = new Set<string>()) {
    const paths = entries.filter((entry) => !entry.startsWith('/'));
    this.#paths = new Map(paths.map((entry) => [barePath(entry), entry]));
    this.#patterns = entries.filter((entry) => entry.startsWith('/'));
    this.#used = used;
  }

  has(path: string): boolean {
    const entry = this.#paths.size > 0 ? this.#paths.get(barePath(path)) : undefined;
    if (entry !== undefined) this.#used.add(entry);
    return entry !== undefined;
  }

  removeFrom(text: string): string {
    return this.#patterns.reduce(
      (rest, entry) => rest.replace(new RegExp(entry.slice(1, -1), 'g'), () => (this.#used.add(entry), '')),
      text,
    );
  }
}
