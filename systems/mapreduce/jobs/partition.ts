/**
 * Returns the reduce task for a key. The result must be the same on every worker and across restarts, or one key would
 * be reduced in two partitions.
 */
export function partitionOf(key: string, reducers: number, salt = 0): number {
  // FNV-1a over the key's code units.
  let hash = 0x811c9dc5 ^ salt;
  for (let at = 0; at < key.length; at++) hash = Math.imul(hash ^ key.charCodeAt(at), 0x01000193);
  // Fold in the high bits, because the low bits alone are poorly mixed.
  return ((hash ^ (hash >>> 15)) >>> 0) % reducers;
}

/** Compares keys by UTF-16 code units. All sorting of keys uses this order. */
export function compareKeys(one: string, other: string): number {
  return one < other ? -1 : one > other ? 1 : 0;
}
