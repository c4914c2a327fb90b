import type { Processor, StoppedThread } from '../architecture.ts';
import { emulate } from './emulation.ts';
import { peekUser, pokeUser, readFloatRegisters, readRegisters, writeRegisters } from './ptrace.ts';
import { REGISTERS } from './registers.ts';
import { ARCH_SET_CPUID, PR_SET_TSC, PR_TSC_SIGSEGV, renewTraps, suspendTraps, withTraps } from './traps.ts';
import { setWatches, takeWatchHits } from './watchpoints.ts';

const CODE_SEGMENT_64 = 0x33;
const TRAP_FLAG = 0x100;

export const x86_64Processor: Processor = {
  readRegisters,
  readFloatRegisters,
  writeRegisters,
  readRegister: peekUser,
  writeRegister: pokeUser,
  runs64BitCode: (thread) => thread.register(REGISTERS.cs) === CODE_SEGMENT_64,
  trapCounter: (run) => run('prctl', PR_SET_TSC, PR_TSC_SIGSEGV),
  // Has no effect on a processor whose `cpuid` cannot fault.
  trapIdentification: (run) => void run('arch_prctl', ARCH_SET_CPUID, 0),
  emulate,
  withTraps,
  renewTraps,
  suspendTraps,
  hideSingleStep,
  debugRegisters: { setWatches, takeWatchHits },
};

/** `syscall` copies the flags to r11, from where the flag of a single step could reach the program's memory. */
function hideSingleStep(thread: StoppedThread): void {
  thread.loadRegisters();
  if (thread.register(REGISTERS.rcx) !== thread.register(REGISTERS.rip)) return;
  const flags = thread.register(REGISTERS.r11);
  if (flags !== thread.registerLow32(REGISTERS.r11) || (flags & TRAP_FLAG) === 0) return;
  thread.setRegister(REGISTERS.r11, flags & ~TRAP_FLAG);
  thread.storeRegisters();
}
