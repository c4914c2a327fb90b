/**
 * Assigns a distinct string to each key value. The number `0` and the string `"0"` are different keys, so the one seen
 * second gets a disambiguated name.
 */
import { formatValue } from '../notation.ts';
import type { Json } from '../op.ts';

export class KeyNames {
  readonly #names = new Map<string, string>();
  readonly #taken = new Set<string>();

  /** Equal keys must serialize identically, including the order of object properties. */
  of(key: Json): string {
    const exact = JSON.stringify(key);
    const known = this.#names.get(exact);
    if (known !== undefined) return known;
    const word = wordIn(key);
    let name = word ?? formatValue(key);
    if (this.#taken.has(name))
      name = typeof key === 'string' || word === undefined ? formatValue(key) : `:${word}`;
    while (this.#taken.has(name)) name += "'";
    this.#taken.add(name);
    this.#names.set(exact, name);
    return name;
  }
}

/** Returns a string as is, or the name of a keyword or symbol. */
function wordIn(key: Json): string | undefined {
  if (typeof key === 'string') return key;
  if (typeof key !== 'object' || key === null || Array.isArray(key)) return undefined;
  const { '#keyword': keyword, '#symbol': symbol } = key as { readonly [name: string]: Json };
  const word = keyword ?? symbol;
  return typeof word === 'string' ? word : undefined;
}
