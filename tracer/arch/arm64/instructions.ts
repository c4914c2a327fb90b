/** Describes A64 instructions in the terms that all architectures share. */
import type { Instruction } from '../architecture.ts';
import { AddressTracker, NO_PLACE } from './addresses.ts';
import { branchDistance, controlFlowOf, entersKernel } from './branches.ts';
import {
  field,
  hasBit,
  INSTRUCTION_BYTES,
  LANDING_PAD,
  matches,
  signedField,
  wordAt,
  type Pattern,
} from './encoding.ts';
import { findExclusiveLoops } from './exclusive-loops.ts';
import { decodeTransfer } from './transfers.ts';
import { READ_COUNTER, READ_RANDOM, SIGN_DATA } from './unrepeatable.ts';

const NOP: Pattern = [0xffffffff, 0xd503201f];
const LOAD_LITERAL: Pattern = [0x3b000000, 0x18000000];
/** The kernel emulates reads of the identification registers, and may restart a `cpy` or `set` from an earlier instruction. */
const UNSTEPPABLE: readonly Pattern[] = [
  READ_COUNTER,
  READ_RANDOM,
  SIGN_DATA,
  [0xffff0000, 0xd5380000],
  [0x3b200c00, 0x19000400],
];
const COPIES: readonly Pattern[] = [
  [0x1f800000, 0x12800000], // movz, movn and movk
  [0x7fe0ffe0, 0x2a0003e0], // mov from a register
  [0x7f8003e0, 0x320003e0], // mov of a bit pattern
  [0x1f000000, 0x10000000], // adr and adrp
  [0xff8003e0, 0x910003e0], // add to sp
];
const SET_FRAME_POINTER: Pattern = [0xffc003ff, 0x910003fd];
/** A prologue may first save all other registers. */
const MAX_PROLOGUE_INSTRUCTIONS = 16;
const ADRP_X16: Pattern = [0x9f00001f, 0x90000010];
/** `adrp x16, page; ldr x17, [x16, offset]`. */
const LIBRARY_STUB: readonly Pattern[] = [ADRP_X16, [0xffc003ff, 0xf9400211]];
/** `adrp x16, page; ldrb w16, [x16, offset]; cbz w16, fallback`, with which `__aarch64_cas4_acq` and the like test for LSE. */
const TEST_FOR_LSE: readonly Pattern[] = [ADRP_X16, [0xffc003ff, 0x39400210], [0xff00001f, 0x34000010]];

export const isLibraryStub = (bytes: Buffer): boolean => indexAfter(bytes, LIBRARY_STUB) !== undefined;

export function findOutlinedAtomic(bytes: Buffer): number | undefined {
  const index = indexAfter(bytes, TEST_FOR_LSE);
  const isAtomic = index !== undefined && decodeTransfer(wordAt(bytes, index))?.isAtomic === true;
  return isAtomic ? index * INSTRUCTION_BYTES : undefined;
}

export function setsFramePointer(bytes: Buffer): boolean {
  for (let index = 0; index < MAX_PROLOGUE_INSTRUCTIONS; index++) {
    const word = wordAt(bytes, index);
    if (matches(word, SET_FRAME_POINTER)) return true;
    if (controlFlowOf(word) !== 'next') break;
  }
  return false;
}

/** If a function begins with `patterns`, returns the index of the next instruction. */
function indexAfter(bytes: Buffer, patterns: readonly Pattern[]): number | undefined {
  const first = wordAt(bytes) === LANDING_PAD ? 1 : 0;
  const begins = patterns.every((pattern, index) => matches(wordAt(bytes, first + index), pattern));
  return begins ? first + patterns.length : undefined;
}

export function decode(bytes: Buffer, start: number, size: number): Instruction[] | undefined {
  if (start % INSTRUCTION_BYTES !== 0 || size % INSTRUCTION_BYTES !== 0 || size > bytes.length)
    return undefined;
  const words = readWords(bytes, size);
  const transfers = Array.from(words, decodeTransfer);
  const inExclusiveLoop = findExclusiveLoops(words, transfers);
  const targets = findTargets(words);
  const tracker = new AddressTracker();
  return transfers.map((transfer, index) => {
    const word = words[index]!;
    const address = start + index * INSTRUCTION_BYTES;
    const flow = controlFlowOf(word);
    const distance = branchDistance(word);
    if (targets.has(index)) tracker.forgetAll();
    let place = NO_PLACE;
    if (transfer !== undefined) place = tracker.onTransfer(word, transfer);
    else if (flow === 'next') place = tracker.onComputation(word, address);
    else if (flow !== 'stop' && distance === undefined) place = tracker.onIndirectBranch(word);
    if ((flow !== 'next' && flow !== 'branch') || entersKernel(word)) tracker.forgetAll();
    const { base, operand } = place;
    // A `switch` computes an address in its own function, to which it adds an entry of its table. That is not data.
    const isLabel = base === 'none' && operand !== undefined && operand > start && operand < start + size;
    return {
      address,
      flow,
      target: distance === undefined ? undefined : address + distance * INSTRUCTION_BYTES,
      base,
      operand: isLabel ? undefined : operand,
      isAtomic: transfer?.isAtomic === true,
      isCopy: base === 'stack' || (base === 'none' && (operand !== undefined || matchesAny(word, COPIES))),
      isPadding: matches(word, NOP),
      isSteppable: !entersKernel(word) && !inExclusiveLoop.has(index) && !matchesAny(word, UNSTEPPABLE),
      isReached: false,
    };
  });
}

function matchesAny(word: number, patterns: readonly Pattern[]): boolean {
  for (const pattern of patterns) if (matches(word, pattern)) return true;
  return false;
}

/** The constants that a function keeps among its instructions become 0, which is undefined and gets no breakpoint. */
function readWords(bytes: Buffer, size: number): Int32Array {
  const words = new Int32Array(size / INSTRUCTION_BYTES);
  bytes.copy(new Uint8Array(words.buffer), 0, 0, size);
  words.forEach((word, index) => {
    if (!matches(word, LOAD_LITERAL)) return;
    const literal = index + signedField(word, 5, 19);
    const length = 1 << field(word, 30, hasBit(word, 26) ? 2 : 1);
    if (literal >= 0) words.fill(0, literal, literal + length);
  });
  return words;
}

function findTargets(words: Int32Array): ReadonlySet<number> {
  const targets = new Set<number>();
  words.forEach((word, index) => {
    const distance = branchDistance(word);
    if (distance !== undefined) targets.add(index + distance);
  });
  return targets;
}
