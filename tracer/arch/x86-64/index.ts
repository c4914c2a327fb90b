import type { Architecture } from '../architecture.ts';
import { clock } from './clock.ts';
import { encodeRegisters } from './gdb.ts';
import { inProcess } from './in-process.ts';
import { decode, isLibraryStub, setsFramePointer } from './instructions.ts';
import { ARGUMENT_REGISTERS, REGISTERS } from './registers.ts';
import { skewedClock } from './skewed-clock.ts';
import { goroutineRegisters, interruptedRegisters, interruptedStackPointers } from './stacks.ts';
import { STAT, SYSCALL_NAMES } from './syscalls.ts';
import { findUnrepeatable, trapFor } from './unrepeatable.ts';

const { rip, rsp, rbp, fsBase, originalRax, rax } = REGISTERS;

export const x86_64: Architecture = {
  id: 'x64',
  name: 'x86-64',
  isExperimental: false,
  requirements: { linux: [5, 9], refusesOlderLinux: false, features: {} },
  // Each read of the cycle counter stops the thread. Programs that find no `constant_tsc` use the cheaper virtual clock instead.
  hiddenFeatures: { names: ['rdrand', 'rdseed', 'rdpid', 'constant_tsc', 'nonstop_tsc'], bits: new Map() },
  elfMachine: 62,
  seccompId: 0xc000003e,
  syscallNames: SYSCALL_NAMES,
  absentSyscalls: [],
  stat: STAT,
  semaphoreTimes: [48, 64],
  registers: {
    pc: rip,
    sp: rsp,
    fp: rbp,
    call: originalRax,
    nextCall: rax,
    result: rax,
  },
  argumentRegisters: ARGUMENT_REGISTERS,
  registerBytes: { general: 216, all: 216, float: 512 },
  layout: () => ({
    stackTop: 0x7fff_ffff_f000,
    mappingsTop: 0x7fff_f7ff_f000,
    programBase: 0x5555_5555_4000,
  }),
  hasCoherentCode: true,
  stepSignalCodes: [2, 1],
  syscallInstruction: Buffer.from('0f05', 'hex'),
  breakpoint: { instruction: Buffer.of(0xcc), advance: 1, signalCode: 0x80 },
  cloneChildIdArgument: 3,
  code: { decode, isLibraryStub, setsFramePointer, findUnrepeatable, trapFor },
  stacks: {
    dwarf: { sp: 7, fp: 6, returnAddress: 16 },
    pushedBytes: 8,
    goReturnOffset: (size) => size,
    redZone: 128,
    interruptedRegisters,
    interruptedStackPointers,
    goroutineRegisters,
  },
  clock,
  inProcess,
  skewedClock,
  gdb: { architecture: 'i386:x86-64', threadPointer: fsBase, encodeRegisters },
};
