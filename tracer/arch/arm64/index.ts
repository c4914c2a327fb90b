import type { Architecture } from '../architecture.ts';
import { clock } from './clock.ts';
import { encode } from './encoding.ts';
import { decode, findOutlinedAtomic, isLibraryStub, setsFramePointer } from './instructions.ts';
import { REGISTER_BYTES, REGISTERS } from './registers.ts';
import { skewedClock } from './skewed-clock.ts';
import { goroutineRegisters, interruptedRegisters, interruptedStackPointers } from './stacks.ts';
import { ABSENT_SYSCALLS, STAT, SYSCALL_NAMES } from './syscalls.ts';
import { findUnrepeatable, trapFor } from './unrepeatable.ts';

const { pc, sp, fp, link, call, x0, x8 } = REGISTERS;
const AT_HWCAP = 16;
const AT_HWCAP2 = 26;
/**
 * The identification registers would reveal RNDR, and differ between cores. `pacga` cannot be replaced in generated code.
 * A signal's frame is larger while a thread has the state of SVE, which the kernel drops if it preempts a system call.
 */
const HWCAP = { cpuid: 1 << 11, sve: 1 << 22, pacg: 1 << 31 } as const;
const HWCAP2 = { sveExtensions: 0x1e7e, rng: 1 << 16 } as const;
/** The space that the kernel leaves for the stack. */
const STACK_GAP_BYTES = 128 * 1024 ** 2;

export const arm64: Architecture = {
  id: 'arm64',
  name: 'arm64',
  isExperimental: true,
  // Older kernels cannot make the counter fault. Without LSE, every atomic operation is an exclusive loop.
  requirements: {
    linux: [6, 12],
    refusesOlderLinux: true,
    features: { atomics: 'the atomic instructions of Armv8.1 (LSE)' },
  },
  hiddenFeatures: {
    names: ['cpuid', 'pacg', 'rng', 'sve', 'sve2'],
    bits: new Map([
      [AT_HWCAP, HWCAP.cpuid | HWCAP.sve | HWCAP.pacg],
      [AT_HWCAP2, HWCAP2.sveExtensions | HWCAP2.rng],
    ]),
  },
  elfMachine: 183,
  seccompId: 0xc00000b7,
  syscallNames: SYSCALL_NAMES,
  absentSyscalls: ABSENT_SYSCALLS,
  stat: STAT,
  semaphoreTimes: [48, 56],
  registers: { pc, sp, fp, link, call, nextCall: x8, result: x0 },
  argumentRegisters: [0, 1, 2, 3, 4, 5],
  registerBytes: REGISTER_BYTES,
  layout: (addressLimit, pageBytes) => ({
    stackTop: addressLimit,
    mappingsTop: addressLimit - STACK_GAP_BYTES,
    programBase: Math.floor((addressLimit * 2) / 3 / pageBytes) * pageBytes,
  }),
  hasCoherentCode: false,
  stepSignalCodes: [2, 0],
  syscallInstruction: encode([0xd4000001]),
  breakpoint: { instruction: encode([0xd4200000]), advance: 0, signalCode: 1 },
  cloneChildIdArgument: 4,
  code: { decode, isLibraryStub, setsFramePointer, findOutlinedAtomic, findUnrepeatable, trapFor },
  stacks: {
    dwarf: { sp, fp, returnAddress: link },
    pushedBytes: 0,
    goReturnOffset: (size) => (size > 0 ? 0 : undefined),
    // Only Go has one, in which it saves the frame pointer.
    redZone: 8,
    interruptedRegisters,
    interruptedStackPointers,
    goroutineRegisters,
  },
  clock,
  skewedClock,
};
