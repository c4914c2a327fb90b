/** Reads the registers of any stopped thread. `Tracee` cannot, because handlers of waiting calls rely on its copy. */
import { arch } from '../arch/index.ts';
import { sys } from './libc.ts';
import { readLong } from './memory.ts';

const PTRACE = { peekUser: 3, pokeUser: 6, getRegs: 12, getFpRegs: 14, getSignalInfo: 0x4202 } as const;
const wordBuffer = Buffer.alloc(8);

function ptraceRead(kind: number, tid: number, size: number): Buffer | undefined {
  const bytes = Buffer.alloc(size);
  return sys.ptraceData(kind, tid, 0, bytes) < 0 ? undefined : bytes;
}

/** Returns `user_regs_struct`, or undefined if the thread is not stopped. */
export const generalRegisters = (tid: number): Buffer | undefined =>
  ptraceRead(PTRACE.getRegs, tid, arch.registerBytes.general);
/** Returns `user_fpregs_struct`. */
export const floatRegisters = (tid: number): Buffer | undefined =>
  ptraceRead(PTRACE.getFpRegs, tid, arch.registerBytes.float);
/** Returns the `siginfo_t` of the signal that the thread is stopped for. */
export const signalInfo = (tid: number): Buffer | undefined => ptraceRead(PTRACE.getSignalInfo, tid, 128);

/** `index` counts the words of `struct user`, which begins with the general registers. */
export function peekUser(tid: number, index: number): number {
  sys.ptraceData(PTRACE.peekUser, tid, index * 8, wordBuffer);
  return readLong(wordBuffer);
}

export function pokeUser(tid: number, index: number, value: number): void {
  sys.ptrace(PTRACE.pokeUser, tid, index * 8, value);
}
