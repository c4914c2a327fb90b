/** Instructions whose results differ between runs. Reads of the counter can be made to fault, and the others are replaced. */
import { encode, INSTRUCTION_BYTES, matches, rd, wordAt, type Pattern } from './encoding.ts';

/** `mrs` from CNTFRQ, CNTVCT and their neighbors. */
export const READ_COUNTER: Pattern = [0xffffff00, 0xd53be000];
/** `mrs` from RNDR or RNDRRS. */
export const READ_RANDOM: Pattern = [0xffffffc0, 0xd53b2400];
/** `brk 0xfa00 + N`, where N is the destination. It lies in the field Rn. */
export const RANDOM_TRAP: Pattern = [0xfffffc1f, 0xd43f4000];
/** `pacga`. Unlike the other keys of pointer authentication, its random key cannot be disabled. */
export const SIGN_DATA: Pattern = [0xffe0fc00, 0x9ac03000];
/** `mov x0, 0`. */
const MOVE_ZERO = 0xd2800000;

export function findUnrepeatable(bytes: Buffer): number[] {
  return [...findWords(bytes, READ_RANDOM, 3), ...findWords(bytes, SIGN_DATA, 1)];
}

/** Searches for the pattern's `fixedBytes` highest bytes, which is much faster than testing each word. */
function findWords(bytes: Buffer, pattern: Pattern, fixedBytes: number): number[] {
  const skipped = INSTRUCTION_BYTES - fixedBytes;
  const sought = encode([pattern[1]]).subarray(skipped);
  const offsets: number[] = [];
  for (let at = 0; (at = bytes.indexOf(sought, at)) >= 0; at++)
    if (at % INSTRUCTION_BYTES === skipped && matches(bytes.readInt32LE(at - skipped), pattern))
      offsets.push(at - skipped);
  return offsets;
}

export function trapFor(bytes: Buffer): Buffer | undefined {
  const word = wordAt(bytes);
  if (matches(word, SIGN_DATA)) return encode([MOVE_ZERO | rd(word)]);
  return matches(word, READ_RANDOM) ? encode([RANDOM_TRAP[1] | (rd(word) << 5)]) : undefined;
}
