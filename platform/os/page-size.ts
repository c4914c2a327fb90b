import { readFileSync } from 'node:fs';

const AT_PAGESZ = 6n;

/** Returns the size of this machine's memory pages in bytes, or 0 if `/proc` does not tell. Requires a 64-bit Linux. */
export function readPageSize(): number {
  try {
    const vector = readFileSync('/proc/self/auxv');
    let at = 0;
    while (vector.readBigUInt64LE(at) !== AT_PAGESZ) at += 16;
    return vector.readUInt32LE(at + 8);
  } catch {
    // A process with file capabilities may not read its own vector.
    return 0;
  }
}
