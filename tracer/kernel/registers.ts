/** Reads the registers of any stopped thread. `Tracee` cannot, because handlers of waiting calls rely on its copy. */
import type { FrameRegisters } from '../arch/architecture.ts';
import { arch } from '../arch/index.ts';
import { processor } from '../arch/processor.ts';
import { sys } from './libc.ts';

const PTRACE_GETSIGINFO = 0x4202;
const SYSCALL_INFO = { request: 0x420e, entry: 1 } as const;

function readStruct(size: number, read: (into: Buffer) => number): Buffer | undefined {
  const bytes = Buffer.alloc(size);
  return read(bytes) < 0 ? undefined : bytes;
}

/** Returns `user_regs_struct`, or undefined if the thread is not stopped. */
export const generalRegisters = (tid: number): Buffer | undefined =>
  readStruct(arch.registerBytes.all, (into) => processor.readRegisters(tid, into))?.subarray(
    0,
    arch.registerBytes.general,
  );
/** Returns `user_fpregs_struct`. */
export const floatRegisters = (tid: number): Buffer | undefined =>
  readStruct(arch.registerBytes.float, (into) => processor.readFloatRegisters(tid, into));
/** Returns the `siginfo_t` of the signal that the thread is stopped for. */
export const signalInfo = (tid: number): Buffer | undefined =>
  readStruct(128, (into) => sys.ptraceData(PTRACE_GETSIGINFO, tid, 0, into));

/** Returns whether a thread that has stopped for a system call is at its entry, and not at its exit. */
export const isAtCallEntry = (tid: number): boolean =>
  readStruct(1, (into) => sys.ptraceData(SYSCALL_INFO.request, tid, into.length, into))?.[0] ===
  SYSCALL_INFO.entry;

/** Selects the registers from which a stack is unwound. */
export function frameRegisters(register: (index: number) => number): FrameRegisters {
  const { pc, sp, fp, link } = arch.registers;
  return {
    pc: register(pc),
    sp: register(sp),
    fp: register(fp),
    link: link === undefined ? undefined : register(link),
  };
}
