/** Removes `arch.hiddenFeatures` from the auxiliary vector, through which the kernel describes the processor to a program. */
import { arch } from '../arch/index.ts';
import { readLong, type Memory } from './memory.ts';

const { bits } = arch.hiddenFeatures;
const WORD_BYTES = 8;
const ENTRY_BYTES = 16;
/** More than any auxiliary vector has. */
const CHUNK_BYTES = 1024;

export const hasHiddenBits = bits.size > 0;

/** Returns a copy of `vector`. Bytes after its last entry are unchanged. */
export function withoutHiddenBits(vector: Buffer): Buffer {
  const shown = Buffer.from(vector);
  for (let at = 0; at + ENTRY_BYTES <= shown.length && readLong(shown, at) !== 0; at += ENTRY_BYTES) {
    const hidden = bits.get(readLong(shown, at)) ?? 0;
    shown.writeInt32LE(shown.readInt32LE(at + WORD_BYTES) & ~hidden, at + WORD_BYTES);
  }
  return shown;
}

/** Call after `exec`. The vector follows the number of arguments and two lists of pointers, each of which ends with 0. */
export function hideFeaturesOnStack(memory: Memory, sp: number): void {
  if (!hasHiddenBits) return;
  const variables = sp + (readLong(memory.read(sp, WORD_BYTES)) + 2) * WORD_BYTES;
  const vector = endOfList(memory, variables);
  memory.write(vector, withoutHiddenBits(memory.read(vector, CHUNK_BYTES)));
}

function endOfList(memory: Memory, start: number): number {
  for (let address = start; ; address += CHUNK_BYTES) {
    const chunk = memory.readStruct(address, CHUNK_BYTES);
    for (let at = 0; at < CHUNK_BYTES; at += WORD_BYTES)
      if (readLong(chunk, at) === 0) return address + at + WORD_BYTES;
  }
}
