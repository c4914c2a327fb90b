/** Searches the memory of an interpreter whose layout is not known in advance, so any word may be a wrong guess. */
import { readLong } from '../../kernel/memory.ts';
import { frameRegisters, generalRegisters } from '../../kernel/registers.ts';
import type { Thread } from '../../world/thread.ts';

export type Memory = Thread['memory'];

export const WORD_BYTES = 8;

export const isPointer = (word: number): boolean =>
  word > 0xffff && word < 2 ** 48 && word % WORD_BYTES === 0;

/** Adds each offset to the address before it, and reads the next address there. Returns 0 if one is not valid. */
export function follow(memory: Memory, start: number, offsets: readonly number[]): number {
  return offsets.reduce(
    (at, offset) => (isPointer(at) ? readLong(memory.readStruct(at + offset, WORD_BYTES)) : 0),
    start,
  );
}

/** Unmapped words read as 0. */
export function readWords(memory: Memory, start: number, length: number): readonly number[] {
  const bytes = memory.readStruct(start, length);
  return Array.from({ length: length / WORD_BYTES }, (_, index) => readLong(bytes, index * WORD_BYTES));
}

/** Returns the words that look like pointers in the innermost `length` bytes of a thread's native stack. */
export function stackPointers({ tid, memory }: Thread, length: number): ReadonlySet<number> {
  const registers = generalRegisters(tid);
  if (registers === undefined) return new Set();
  const { sp } = frameRegisters((index) => readLong(registers, index * WORD_BYTES));
  return new Set(readWords(memory, sp, length).filter(isPointer));
}
