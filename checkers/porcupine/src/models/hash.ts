/** Incremental string hashing (FNV-1a): the hash of `ab` is the hash of `a` extended by `b`. */
export const EMPTY_HASH = 0x811c9dc5 | 0;

export function extendHash(hash: number, text: string): number {
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return hash;
}

/** Hashes a whole string and mixes the bits, for use in hash sums and as treap ranks. */
export function hashOfText(text: string): number {
  let hash = extendHash(EMPTY_HASH, text);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return hash ^ (hash >>> 16);
}

/** Scatters adjacent hash values, for tables with open addressing. */
export function scatterHash(hash: number): number {
  const mixed = Math.imul(hash, 0x9e3779b1);
  return mixed ^ (mixed >>> 15);
}
