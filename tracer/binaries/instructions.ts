/** Decodes one function, and determines which of its bytes are certain to be instructions. */
import { BASE_REGISTER_CODES, Decoder } from './decoder.ts';
import type { ElfFile, Range } from './elf.ts';

/** How control leaves an instruction. `stop` is a return or a trap. */
export type ControlFlow = 'next' | 'call' | 'branch' | 'jump' | 'stop';

export interface Instruction {
  readonly address: number;
  readonly flow: ControlFlow;
  /** The destination of a direct call, branch or jump. */
  readonly target: number | undefined;
  /** The base register of the memory that the instruction reads or writes (`BASE_REGISTER_CODES`). */
  readonly base: number;
  /** The address in the memory operand, if it is fixed. `lea` has one without accessing it. */
  readonly operand: number | undefined;
  readonly isAtomic: boolean;
  /** Whether it is a no-op, as compilers use to align code. */
  readonly isPadding: boolean;
  /** Whether a breakpoint here can be passed with one single step, unnoticed. */
  readonly isSteppable: boolean;
  /** Whether a path from the function's entry is known to lead here. */
  isReached: boolean;
}

const [LEA, GROUP_5, NOP, LONG_NOP] = [0x8d, 0xff, 0x90, 0x11f];
/** `ret`, `retf`, `int3`, `iret`, `hlt`, `ud2`, `ud1` and `ud0`. */
const TERMINATING_OPCODES = new Set([0xc2, 0xc3, 0xca, 0xcb, 0xcc, 0xcf, 0xf4, 0x10b, 0x1b9, 0x1ff]);
/**
 * Traps; `pushf` and `popf`, which would expose the trap flag; string instructions, which take a step for each
 * repetition; and `syscall`, `rdtsc`, `rdtscp`, `cpuid` and `rdrand`, at which the tracer may stop the thread itself.
 */
const UNSTEPPABLE_OPCODES = new Set([
  0xcc, 0xcd, 0xf1, 0xf4, 0x10b, 0x1b9, 0x1ff, 0x9c, 0x9d, 0xa4, 0xa5, 0xa6, 0xa7, 0xaa, 0xab, 0xac, 0xad,
  0xae, 0xaf, 0x105, 0x134, 0x131, 0x101, 0x1a2,
]);

/** Returns undefined if the function does not decode to its exact end, or if it branches into an instruction. */
export function decodeFunctionInstructions(file: ElfFile, func: Range): Instruction[] | undefined {
  const code = file.bytesAt(func.start);
  const decoder = new Decoder();
  const instructions: Instruction[] = [];
  let address = func.start;
  for (; address < func.end; address += decoder.length) {
    if (!decoder.decode(code, address - func.start)) return undefined;
    instructions.push(buildInstruction(decoder, address, file.hasFixedLoadAddress));
  }
  return address === func.end && markReachableInstructions(instructions, func) ? instructions : undefined;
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
    base: accesses ? base : BASE_REGISTER_CODES.none,
    operand: base === BASE_REGISTER_CODES.rip ? next + displacement : isAbsolute ? displacement : undefined,
    isAtomic: decoder.hasLock || ((opcode === 0x86 || opcode === 0x87) && base !== BASE_REGISTER_CODES.none),
    isPadding: !isVector && (opcode === LONG_NOP || (opcode === NOP && decoder.length <= 2)),
    isSteppable: isVector || !UNSTEPPABLE_OPCODES.has(opcode),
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

/**
 * Follows the branches from the entry. What they do not reach may be data, but also padding or an exception handler.
 * Returns false if the instructions cannot be trusted.
 */
function markReachableInstructions(instructions: readonly Instruction[], { start, end }: Range): boolean {
  const pending = [0];
  let hasJumpTable = false;
  for (let from = pending.pop(); from !== undefined; from = pending.pop()) {
    for (let index = from; instructions[index]?.isReached === false; index++) {
      const instruction = instructions[index]!;
      const { flow, target } = instruction;
      instruction.isReached = true;
      if (target !== undefined && target > start && target < end) {
        const found = findInstructionIndex(instructions, target);
        // A call within a function is a way to obtain the address of the data that follows it.
        if (found < 0 || flow === 'call') return false;
        pending.push(found);
      }
      if (
        flow === 'jump' &&
        target === undefined &&
        instruction.base !== BASE_REGISTER_CODES.rip &&
        !hasJumpTable
      ) {
        // The cases of a `switch` are known only to its table, so any instruction may be one.
        hasJumpTable = true;
        for (let other = instructions.length - 1; other > 0; other--) pending.push(other);
      }
      if (flow === 'jump' || flow === 'stop') break;
    }
  }
  return true;
}

function findInstructionIndex(instructions: readonly Instruction[], address: number): number {
  let [low, high] = [0, instructions.length - 1];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (instructions[middle]!.address < address) low = middle + 1;
    else high = middle;
  }
  return instructions[low]!.address === address ? low : -1;
}
