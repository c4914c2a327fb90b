/** Describes decoded instructions in the terms that all architectures share. */
import type { AddressBase, ControlFlow, Instruction } from '../architecture.ts';
import { BASE_REGISTER_CODES, Decoder } from './decoder.ts';

const LEA = 0x8d;
const GROUP_5 = 0xff;
const NOP = 0x90;
const LONG_NOP = 0x11f;
/** `ret`, `retf`, `int3`, `iret`, `hlt`, `ud2`, `ud1` and `ud0`. */
const TERMINATING_OPCODES = new Set([0xc2, 0xc3, 0xca, 0xcb, 0xcc, 0xcf, 0xf4, 0x10b, 0x1b9, 0x1ff]);
/**
 * Traps; `pushf` and `popf`, which would expose the trap flag; string instructions, which take a step for each
 * repetition; and `syscall`, `rdtsc`, `rdtscp` and `cpuid`, at which the tracer may stop the thread itself.
 */
const UNSTEPPABLE_OPCODES = new Set([
  0xcc, 0xcd, 0xf1, 0xf4, 0x10b, 0x1b9, 0x1ff, 0x9c, 0x9d, 0xa4, 0xa5, 0xa6, 0xa7, 0xaa, 0xab, 0xac, 0xad,
  0xae, 0xaf, 0x105, 0x134, 0x131, 0x101, 0x1a2,
]);
/** With a register as its operand, this is `rdrand`, `rdseed` or `rdpid`, which the tracer replaces. */
const GROUP_9 = 0x1c7;
/** The forms of `mov`, `movzx`, `movsx`, `movups` and `lea`, and `xor` and `xorps`, which clear a register. */
const COPYING_OPCODES = new Set([
  0x88,
  0x89,
  0x8a,
  0x8b,
  0xc6,
  0xc7,
  0xb8,
  0xb9,
  0xba,
  0xbb,
  0xbc,
  0xbd,
  0xbe,
  0xbf,
  0x1b6,
  0x1b7,
  0x63,
  0x1be,
  0x1bf,
  0x110,
  0x111,
  LEA,
  0x31,
  0x157,
]);
const ADDRESS_BASES = new Map<number, AddressBase>([
  [BASE_REGISTER_CODES.none, 'none'],
  [BASE_REGISTER_CODES.absolute, 'absolute'],
  [BASE_REGISTER_CODES.rip, 'pc'],
  [BASE_REGISTER_CODES.rsp, 'stack'],
  [BASE_REGISTER_CODES.rbp, 'frame'],
  [BASE_REGISTER_CODES.r14, 'goroutine'],
]);
/** `jmp *slot(%rip)`, possibly after `endbr64` and with the prefix `bnd`. */
const LIBRARY_STUB = /^(?:f30f1efa)?(?:f2)?ff25/;
/** `push %rbp; mov %rsp, %rbp`, possibly after `endbr64`. */
const FRAME_POINTER_SETUP = /^(?:f30f1efa)?554889e5/;

export const isLibraryStub = (bytes: Buffer): boolean => LIBRARY_STUB.test(bytes.toString('hex', 0, 7));
export const setsFramePointer = (bytes: Buffer): boolean =>
  FRAME_POINTER_SETUP.test(bytes.toString('hex', 0, 8));

export function decode(
  bytes: Buffer,
  address: number,
  size: number,
  isFixed: boolean,
): Instruction[] | undefined {
  const decoder = new Decoder();
  const instructions: Instruction[] = [];
  let at = 0;
  for (; at < size; at += decoder.length) {
    if (!decoder.decode(bytes, at)) return undefined;
    instructions.push(buildInstruction(decoder, address + at, isFixed));
  }
  return at === size ? instructions : undefined;
}

function buildInstruction(decoder: Decoder, address: number, isFixed: boolean): Instruction {
  const { opcode, base, displacement, isVector, isThreadLocal } = decoder;
  const next = address + decoder.length;
  const flow = controlFlowOf(decoder);
  // Prefetches and long no-ops have a memory operand too.
  const accesses = opcode !== LEA && (isVector || opcode < 0x118 || opcode > 0x11f) && !isThreadLocal;
  const isAbsolute = isFixed && base === BASE_REGISTER_CODES.absolute && !isThreadLocal;
  return {
    address,
    flow,
    target: flow === 'next' || flow === 'stop' || opcode === GROUP_5 ? undefined : next + decoder.immediate,
    base: accesses ? (ADDRESS_BASES.get(base) ?? 'other') : 'none',
    operand: base === BASE_REGISTER_CODES.rip ? next + displacement : isAbsolute ? displacement : undefined,
    isAtomic: decoder.hasLock || ((opcode === 0x86 || opcode === 0x87) && base !== BASE_REGISTER_CODES.none),
    isCopy:
      COPYING_OPCODES.has(opcode) &&
      (!accesses || base === BASE_REGISTER_CODES.none || base === BASE_REGISTER_CODES.rsp),
    isPadding: !isVector && (opcode === LONG_NOP || (opcode === NOP && decoder.length <= 2)),
    isSteppable:
      isVector ||
      !(UNSTEPPABLE_OPCODES.has(opcode) || (opcode === GROUP_9 && base === BASE_REGISTER_CODES.none)),
    isReached: false,
  };
}

function controlFlowOf({ opcode, extension, isVector }: Decoder): ControlFlow {
  if (isVector) return 'next';
  if (opcode >> 4 === 7 || opcode >> 4 === 0x18 || (opcode >= 0xe0 && opcode <= 0xe3)) return 'branch';
  if (opcode === 0xe8 || (opcode === GROUP_5 && (extension === 2 || extension === 3))) return 'call';
  if (opcode === 0xe9 || opcode === 0xeb || (opcode === GROUP_5 && (extension === 4 || extension === 5)))
    return 'jump';
  return TERMINATING_OPCODES.has(opcode) ? 'stop' : 'next';
}
