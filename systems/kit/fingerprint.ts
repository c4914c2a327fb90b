/**
 * An incrementally updated hash of a map of strings. It is a sum over the keys, so it does not depend on the order or
 * history of changes. Strings are hashed with FNV-1a, one code unit at a time, so appending to a long value costs only
 * the length of the suffix.
 */
const FNV_OFFSET = 0x811c9dc5;
const FNV_PRIME = 0x01000193;

export function textHash(text: string, from = FNV_OFFSET): number {
  let hash = from;
  for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), FNV_PRIME);
  return hash;
}

/** Mixes two numbers into a 32-bit hash. */
export function mixHash(a: number, b: number): number {
  let hash = Math.imul(a ^ 0x85ebca6b, 0xc2b2ae35) ^ Math.imul(b, 0x9e3779b1);
  hash = Math.imul(hash ^ (hash >>> 15), 0x2c1b3c6d);
  return hash ^ (hash >>> 13);
}

export class Fingerprint {
  readonly #hashes = new Map<string, number>();
  #total = 0;

  get sum(): number {
    return this.#total;
  }

  /** Sets the hash of the key's value. */
  put(key: string, hash: number): void {
    this.remove(key);
    this.#hashes.set(key, hash);
    this.#total = (this.#total + mixHash(textHash(key), hash)) | 0;
  }

  /** Updates the hash after `text` is appended to the key's value. */
  extend(key: string, text: string): void {
    this.put(key, textHash(text, this.#hashes.get(key)));
  }

  remove(key: string): void {
    const hash = this.#hashes.get(key);
    if (hash === undefined) return;
    this.#hashes.delete(key);
    this.#total = (this.#total - mixHash(textHash(key), hash)) | 0;
  }
}
