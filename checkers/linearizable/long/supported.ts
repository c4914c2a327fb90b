/** Models that are checked in segments: those in which one read or write determines the whole state of a key. */
export const SEGMENTED_MODELS: readonly string[] = ['register', 'cas-register', 'kv'];
