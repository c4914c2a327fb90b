/** Finds the *sites* of a binary: the instructions at which a thread can be stopped by a breakpoint. */
import type { AddressBase, Instruction } from '../arch/architecture.ts';
import { findBasicBlocks } from './blocks.ts';
import { findRangeIndex, type ElfFile, type FunctionRange } from './elf.ts';
import { listFunctions, isGoFunction } from './functions.ts';
import { createGoOriginClassifier, isClosure, isSynchronizingFunction } from './go-names.ts';
import { GoTable } from './go-table.ts';
import { decodeFunctionInstructions } from './instructions.ts';
import { isSupportCode, isSyncFunction } from './native-names.ts';

/** The bits of a site's flags. */
export const SITE_FLAGS = {
  /** Passed once in each call of a function. */
  entry: 1,
  /** Before or after an atomic instruction, a call into a library, or an operation on a channel or a lock. */
  sync: 2,
  /** Before an access to memory that other threads can see. */
  memory: 4,
  /** In Go's standard library. */
  standard: 8,
  /** Passed whenever a basic block runs. Go's standard library has none. */
  block: 16,
  /** The `block` site of a function's first block. */
  firstBlock: 32,
  /** In the standard library or the test framework of a C++ or Rust program that has symbols. */
  support: 64,
} as const;

/** Three arrays with one element for each site, in order of address. */
export interface Sites {
  readonly addresses: Uint32Array;
  readonly flags: Uint8Array;
  /** The bytes that a breakpoint replaces. An element is as long as `arch.breakpoint.instruction`. */
  readonly bytes: Uint8Array;
}

const MAX_ADDRESS = 2 ** 32;
const MAX_STACK_CHECK_INSTRUCTIONS = 8;

export function findSites(file: ElfFile): Sites {
  const goTable = GoTable.fromElf(file);
  const functions = listFunctions(file, goTable);
  const originOf = createGoOriginClassifier(goTable?.functions.map(({ name }) => name) ?? []);
  const isSyncCall = createSyncCallPredicate(file, functions, isSyncFunction);
  const isSyncCallInSupport = createSyncCallPredicate(file, functions, () => false);
  const containsData = new Set<number>();
  const found = functions.map((func): readonly (readonly [address: number, flags: number])[] => {
    const origin = isGoFunction(func) ? originOf(func.name) : 'own';
    const instructions =
      origin === 'runtime' || func.end > MAX_ADDRESS ? undefined : decodeFunctionInstructions(file, func);
    // A site in such a helper would stand for all atomic operations of the program. Its calls have sites instead.
    if (instructions === undefined || isOutlinedAtomic(file, func.start)) return [];
    for (const { operand, base, isReached } of instructions) {
      const index = operand === undefined || !isReached ? -1 : findRangeIndex(functions, operand);
      // The address of a function's start is an ordinary function pointer.
      if (index >= 0 && (base !== 'none' || operand !== functions[index]!.start)) containsData.add(index);
    }
    const isSupport = !isGoFunction(func) && func.name !== undefined && isSupportCode(func.name);
    const flags = flagsOf(file, func, instructions, isSupport ? isSyncCallInSupport : isSyncCall);
    if (origin === 'own' && !(isGoFunction(func) && func.name.startsWith('sync.')))
      for (const { first, site } of findBasicBlocks(instructions, entryInstructionOf(func, instructions)))
        flags[site]! |= SITE_FLAGS.block | (first === 0 ? SITE_FLAGS.firstBlock : 0);
    const extra = origin === 'standard' ? SITE_FLAGS.standard : isSupport ? SITE_FLAGS.support : 0;
    return instructions.flatMap(({ address, isReached, isSteppable }, index) =>
      flags[index] !== 0 && isReached && isSteppable ? [[address, flags[index]! | extra] as const] : [],
    );
  });
  const sites = found.filter((_, index) => !containsData.has(index)).flat();
  const size = file.arch.breakpoint.instruction.length;
  return {
    addresses: Uint32Array.from(sites, ([address]) => address),
    flags: Uint8Array.from(sites, ([, flags]) => flags),
    bytes: new Uint8Array(sites.length * size).map((_, at) =>
      byteAt(file, sites[Math.floor(at / size)]![0] + (at % size)),
    ),
  };
}

function flagsOf(
  file: ElfFile,
  func: FunctionRange,
  instructions: readonly Instruction[],
  isSyncCall: (instruction: Instruction) => boolean,
): Uint8Array {
  const flags = new Uint8Array(instructions.length + 1);
  const isGo = isGoFunction(func);
  const hasFramePointer = file.arch.code.setsFramePointer(file.bytesAt(func.start));
  const privateBases: AddressBase[] = [
    'none',
    'stack',
    isGo ? 'goroutine' : hasFramePointer ? 'frame' : 'none',
  ];
  flags[entryInstructionOf(func, instructions)] =
    SITE_FLAGS.entry | (isGo && isClosure(func.name) ? SITE_FLAGS.sync : 0);
  instructions.forEach((instruction, index) => {
    const { flow, base, operand, isAtomic } = instruction;
    if (isAtomic && !instruction.isSteppable) {
      for (const neighbor of loopNeighbors(instructions, index, isGo)) flags[neighbor]! |= SITE_FLAGS.sync;
    } else if (isAtomic || (flow === 'call' && isSyncCall(instruction))) {
      flags[index]! |= SITE_FLAGS.sync;
      flags[index + 1]! |= SITE_FLAGS.sync;
    } else if (flow === 'jump') {
      if (instruction.target !== undefined && isSyncCall(instruction)) flags[index]! |= SITE_FLAGS.sync;
    } else if (!privateBases.includes(base) && (operand === undefined || file.isVariable(operand)))
      flags[index]! |= SITE_FLAGS.memory;
  });
  return flags;
}

/** An atomic operation that is a loop of several instructions has its sites before and after the loop, and at the branches into it. */
function loopNeighbors(instructions: readonly Instruction[], index: number, isGo: boolean): number[] {
  let first = index;
  let last = index;
  while (instructions[first - 1]?.isSteppable === false) first--;
  while (instructions[last + 1]?.isSteppable === false) last++;
  const entersLoop = ({ target = -1 }: Instruction): boolean =>
    instructions[first]!.address <= target && target <= instructions[last]!.address;
  // Go branches to its loops only on processors without atomic instructions, which the tracer refuses.
  const branches = isGo ? [] : [...instructions.keys()].filter((at) => entersLoop(instructions[at]!));
  return [first - 1, last + 1, ...branches].filter((at) => at in instructions);
}

export function isOutlinedAtomic(file: ElfFile, address: number): boolean {
  return file.arch.code.findOutlinedAtomic?.(file.bytesAt(address)) !== undefined;
}

/**
 * Returns the index of the first instruction that runs once in each call. A Go function starts again after its stack has
 * grown, so its first instructions can run twice.
 */
export function entryInstructionOf(func: FunctionRange, instructions: readonly Instruction[]): number {
  if (!isGoFunction(func)) return 0;
  const restart = instructions.findLast(({ isReached }) => isReached);
  if (restart?.flow !== 'jump' || restart.target !== func.start) return 0;
  const check = instructions.slice(0, 6).findIndex(({ base }) => !['none', 'absolute', 'pc'].includes(base));
  if (check < 0) return 0;
  if (instructions[check + 1]?.flow === 'branch') return check + 2;
  if (instructions[check]!.base !== 'goroutine') return 0;
  // The stack's limit was only loaded. A comparison follows, and for a large frame a test for underflow before it.
  const rest = instructions.slice(check, check + MAX_STACK_CHECK_INSTRUCTIONS);
  const growth = rest.find(({ flow }) => flow === 'branch')?.target;
  return growth === undefined ? 0 : check + rest.findLastIndex(({ target }) => target === growth) + 1;
}

/**
 * Returns a test for calls that leave the binary, that enter Go's channels, locks, contexts and timers, or that enter
 * another function whose symbol `isSyncSymbol` accepts.
 */
function createSyncCallPredicate(
  file: ElfFile,
  functions: readonly FunctionRange[],
  isSyncSymbol: (symbol: string) => boolean,
): (call: Instruction) => boolean {
  const isSyncByTarget = new Map<number, boolean>();
  const isSyncTarget = (target: number): boolean => {
    const callee = functions[findRangeIndex(functions, target)];
    if (callee !== undefined && isGoFunction(callee))
      return callee.start === target && isSynchronizingFunction(callee.name);
    if (callee?.start === target && callee.name !== undefined && isSyncSymbol(callee.name)) return true;
    return file.arch.code.isLibraryStub(file.bytesAt(target)) || isOutlinedAtomic(file, target);
  };
  return ({ target, base }) => {
    if (target === undefined) return base === 'pc';
    const isSync = isSyncByTarget.getOrInsertComputed(target, () => isSyncTarget(target));
    return isSync;
  };
}

function byteAt(file: ElfFile, address: number): number {
  const segment = file.segmentAt(address)!;
  return file.bytesOf(segment)[address - segment.start]!;
}
