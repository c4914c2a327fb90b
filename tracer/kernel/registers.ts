/** Reads the registers of any stopped thread. `Tracee` cannot, because handlers of waiting calls rely on its copy. */
import { arch } from '../arch/index.ts';
import { processor } from '../arch/processor.ts';
import { sys } from './libc.ts';

const PTRACE_GETSIGINFO = 0x4202;

function readStruct(size: number, read: (into: Buffer) => number): Buffer | undefined {
  const bytes = Buffer.alloc(size);
  return read(bytes) < 0 ? undefined : bytes;
}

/** Returns `user_regs_struct`, or undefined if the thread is not stopped. */
export const generalRegisters = (tid: number): Buffer | undefined =>
  readStruct(arch.registerBytes.general, (into) => processor.readRegisters(tid, into));
/** Returns `user_fpregs_struct`. */
export const floatRegisters = (tid: number): Buffer | undefined =>
  readStruct(arch.registerBytes.float, (into) => processor.readFloatRegisters(tid, into));
/** Returns the `siginfo_t` of the signal that the thread is stopped for. */
export const signalInfo = (tid: number): Buffer | undefined =>
  readStruct(128, (into) => sys.ptraceData(PTRACE_GETSIGINFO, tid, 0, into));
