/**
 * A cache from keyword and string tokens to their parsed values, since a few tokens recur in every op. The table has a
 * fixed size, and a collision replaces the old entry.
 */
import type { Edn } from './edn-value.ts';

const CACHE_SLOTS = 2 ** 12;
/** Longer tokens rarely repeat. */
export const MAX_WORD_LENGTH = 32;

export class WordCache {
  readonly #tokens: string[] = new Array<string>(CACHE_SLOTS).fill('');
  readonly #values: Edn[] = new Array<Edn>(CACHE_SLOTS).fill(null);

  find(text: string, from: number, to: number, hash: number): Edn | undefined {
    const slot = slotOf(hash);
    const token = this.#tokens[slot]!;
    let matchingLength = token.length === to - from ? 0 : -1;
    // `startsWith` takes three times as long for so few characters.
    while (matchingLength >= 0 && matchingLength < token.length)
      matchingLength =
        token.charCodeAt(matchingLength) === text.charCodeAt(from + matchingLength) ? matchingLength + 1 : -1;
    return matchingLength < 0 ? undefined : this.#values[slot];
  }

  store(token: string, hash: number, value: Edn): void {
    if (token.length > MAX_WORD_LENGTH) return;
    const slot = slotOf(hash);
    this.#tokens[slot] = token;
    this.#values[slot] = value;
  }
}

function slotOf(hash: number): number {
  return (hash ^ (hash >>> 15)) & (CACHE_SLOTS - 1);
}
