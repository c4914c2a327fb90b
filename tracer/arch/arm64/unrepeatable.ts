/** Instructions whose results differ between runs. Reads of the counter can be made to fault, and the others get a trap. */
import { encode, INSTRUCTION_BYTES, matches, rd, wordAt, type Pattern } from './encoding.ts';

/** `mrs` from CNTFRQ, CNTVCT and their neighbors. */
export const READ_COUNTER: Pattern = [0xffffff00, 0xd53be000];
/** `mrs` from RNDR or RNDRRS. */
export const READ_RANDOM: Pattern = [0xffffffc0, 0xd53b2400];
/** `brk 0xfa00 + N`, where N is the destination. It lies in the field Rn. */
export const RANDOM_TRAP: Pattern = [0xfffffc1f, 0xd43f4000];
const RANDOM_UPPER_BYTES = encode([READ_RANDOM[1]]).subarray(1);

export function findUnrepeatable(bytes: Buffer): number[] {
  const offsets: number[] = [];
  for (let at = 0; (at = bytes.indexOf(RANDOM_UPPER_BYTES, at)) >= 0; at++)
    if (at % INSTRUCTION_BYTES === 1) offsets.push(at - 1);
  return offsets;
}

export function trapFor(bytes: Buffer): Buffer | undefined {
  const word = wordAt(bytes);
  return matches(word, READ_RANDOM) ? encode([RANDOM_TRAP[1] | (rd(word) << 5)]) : undefined;
}
