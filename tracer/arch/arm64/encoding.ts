/** Reads and writes A64 instructions. Each is one little-endian *word* of 32 bits. */

export const INSTRUCTION_BYTES = 4;
/** `bti c`, with which a function must begin if it is called through a pointer in guarded code. */
export const LANDING_PAD = 0xd503245f;

/** A class of instructions: those whose bits under `mask` equal `value`. */
export type Pattern = readonly [mask: number, value: number];

export const matches = (word: number, pattern: Pattern): boolean => (word & pattern[0]) === (pattern[1] | 0);

/** Returns `count` bits, from bit `lowest` upwards. */
export const field = (word: number, lowest: number, count: number): number =>
  (word >>> lowest) & ((1 << count) - 1);
export const signedField = (word: number, lowest: number, count: number): number =>
  (word << (32 - lowest - count)) >> (32 - count);
export const hasBit = (word: number, bit: number): boolean => field(word, bit, 1) === 1;

/** The fields that name registers. Rd is also called Rt, and Rm also Rs. */
export const rd = (word: number): number => field(word, 0, 5);
export const rn = (word: number): number => field(word, 5, 5);
export const rt2 = (word: number): number => field(word, 10, 5);
export const rm = (word: number): number => field(word, 16, 5);

/** Returns the instruction with this index, or 0, which is undefined, beyond the end of `bytes`. */
export function wordAt(bytes: Buffer, index = 0): number {
  const at = index * INSTRUCTION_BYTES;
  return at + INSTRUCTION_BYTES <= bytes.length ? bytes.readUInt32LE(at) : 0;
}

export const encode = (words: readonly number[]): Buffer => Buffer.from(Uint32Array.from(words).buffer);

/** Joins functions. Returns their code, and the offset of each if the code begins at `start`. */
export function joinFunctions(
  functions: Readonly<Record<string, readonly number[]>>,
  start = 0,
): { readonly code: Buffer; readonly offsets: Readonly<Record<string, number>> } {
  const words: number[] = [];
  const offsets: Record<string, number> = {};
  for (const [name, body] of Object.entries(functions)) {
    offsets[name] = start + words.length * INSTRUCTION_BYTES;
    words.push(...body);
  }
  return { code: encode(words), offsets };
}
