/**
 * Keys as texts, a text for each value: `0` may be a number or a text, and those are two objects.
 * Whichever comes second is written out with its type.
 */
import { formatValue } from '../notation.ts';
import type { Json } from '../op.ts';

export class KeyNames {
  readonly #names = new Map<string, string>();
  readonly #taken = new Set<string>();

  /** Equal values must be written alike: names of objects in the same order. */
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

/** A text, or the name of a keyword or of a symbol. */
function wordIn(key: Json): string | undefined {
  if (typeof key === 'string') return key;
  if (typeof key !== 'object' || key === null || Array.isArray(key)) return undefined;
  const { '#keyword': keyword, '#symbol': symbol } = key as { readonly [name: string]: Json };
  const word = keyword ?? symbol;
  return typeof word === 'string' ? word : undefined;
}
