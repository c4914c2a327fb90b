/**
 * Assigns a distinct string to each key value. The number `0` and the string `"0"` are different keys, so the one seen
 * second gets a disambiguated name.
 */
import { formatValue } from '../notation.ts';
import type { Json } from '../op.ts';

/** A string key may be passed many times, so the list of unindexed ones needs a limit. */
const MAX_UNINDEXED_KEYS = 1 << 16;

export class KeyNames {
  /** Whether some string key has a name other than itself. */
  hasRenamedText = false;
  readonly #scalarNames = new Map<Json, string>();
  /** The names of keys that are objects or arrays, by their JSON text. */
  readonly #objectNames = new Map<Json, string>();
  readonly #takenNames = new Set<string>();
  /** The keys so far, if all are strings. Each is then its own name, which takes no lookup. */
  #unindexedKeys: string[] | undefined = [];

  /** Equal keys must serialize identically, including the order of object properties. */
  nameFor(key: Json): string {
    const unindexed = this.#unindexedKeys;
    if (unindexed !== undefined) {
      if (typeof key === 'string' && unindexed.push(key) < MAX_UNINDEXED_KEYS) return key;
      for (const text of unindexed) this.#scalarNames.set(text, text);
      this.#unindexedKeys = undefined;
    }
    return this.#indexedNameFor(key);
  }

  #indexedNameFor(key: Json): string {
    const isScalar = typeof key !== 'object';
    const names = isScalar ? this.#scalarNames : this.#objectNames;
    const exact = isScalar ? key : JSON.stringify(key);
    const existing = names.get(exact);
    if (existing !== undefined) return existing;
    const word = keyText(key);
    let name = word ?? formatValue(key);
    if (this.#isTaken(name))
      name = typeof key === 'string' || word === undefined ? formatValue(key) : `:${word}`;
    while (this.#isTaken(name)) name += "'";
    // Most keys are strings that are their own name. Those need no entry in the set of taken names.
    if (name !== key) this.#takenNames.add(name);
    this.hasRenamedText ||= typeof key === 'string' && name !== key;
    names.set(exact, name);
    return name;
  }

  #isTaken(name: string): boolean {
    return this.#takenNames.has(name) || this.#scalarNames.get(name) === name;
  }
}

/** Returns a string as is, or the name of a keyword or symbol. */
function keyText(key: Json): string | undefined {
  if (typeof key === 'string') return key;
  if (typeof key !== 'object' || key === null || Array.isArray(key)) return undefined;
  const { '#keyword': keyword, '#symbol': symbol } = key as { readonly [name: string]: Json };
  const word = keyword ?? symbol;
  return typeof word === 'string' ? word : undefined;
}
