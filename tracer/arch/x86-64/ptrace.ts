/** The requests of `ptrace` that read and write registers. Newer architectures have only register sets. */
import { sys } from '../../kernel/libc.ts';
import { readLong } from '../../kernel/memory.ts';

const PTRACE = { peekUser: 3, pokeUser: 6, getRegs: 12, setRegs: 13, getFpRegs: 14 } as const;
const wordBuffer = Buffer.alloc(8);

export const readRegisters = (tid: number, into: NodeJS.TypedArray): number =>
  sys.ptraceData(PTRACE.getRegs, tid, 0, into);
export const readFloatRegisters = (tid: number, into: NodeJS.TypedArray): number =>
  sys.ptraceData(PTRACE.getFpRegs, tid, 0, into);
export const writeRegisters = (tid: number, from: NodeJS.TypedArray): number =>
  sys.ptraceData(PTRACE.setRegs, tid, 0, from);

/** `index` counts the words of `struct user`, which begins with the general registers. */
export function peekUser(tid: number, index: number): number {
  sys.ptraceData(PTRACE.peekUser, tid, index * 8, wordBuffer);
  return readLong(wordBuffer);
}

export function pokeUser(tid: number, index: number, value: number): void {
  sys.ptrace(PTRACE.pokeUser, tid, index * 8, value);
}
