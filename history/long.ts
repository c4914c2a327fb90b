/** A history of more bytes than this, uncompressed, is long: about 1.3 million operations. */
export const LONG_HISTORY_BYTES = 256 * 2 ** 20;

/** Whether a run gives its history this file name. A long history is compressed. */
export function isRunHistory(name: string): boolean {
  return name === 'history.jsonl' || name === 'history.jsonl.gz';
}
