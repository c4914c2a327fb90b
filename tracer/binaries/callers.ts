/** Follows a stopped thread's stack to the calls that led there, within one binary, by the rules in `.eh_frame`. */
import type { Architecture, FrameRegisters } from '../arch/architecture.ts';
import { Cursor } from './cursor.ts';
import { findRangeIndex, readUint64, type ElfFile } from './elf.ts';
import { frameRanges, type Frame } from './frames.ts';

/** The registers of a thread, and a copy of its stack from the stack pointer on. */
export interface StackCopy extends Omit<FrameRegisters, 'pc'> {
  readonly bytes: Buffer;
  /** The address in the process minus the address in the file. */
  readonly base: number;
}

/** How to find the *canonical frame address*, which is the stack pointer before the call. */
interface CfaRule {
  readonly register: number;
  readonly offset: number;
  /** The offsets from that address of the caller's frame pointer and of the return address, if they are on the stack. */
  readonly savedFp?: number | undefined;
  readonly savedReturn: number | undefined;
}

const WORD_BYTES = 8;
const MAX_CALLERS = 32;
/** The values of `DW_CFA_*` that compilers use. The last three have an operand in their low six bits. */
const CFA_OPCODES = {
  nop: 0,
  advance4: 4,
  savedExtended: 5,
  restoredExtended: 6,
  remember: 10,
  recall: 11,
  define: 12,
  defineRegister: 13,
  defineOffset: 14,
  toggleSigning: 0x2d,
  argumentsSize: 0x2e,
  advance: 0x40,
  saved: 0x80,
  restored: 0xc0,
} as const;

/** Returns the registers of the caller. `pc` is an address in the file, and becomes the return address in the process. */
export type FrameStepper = (
  registers: FrameRegisters,
  load: (address: number) => number,
) => FrameRegisters | undefined;

export function createFrameStepper(file: ElfFile): FrameStepper {
  const frames = frameRanges(file).sort((one, other) => one.start - other.start);
  const { stacks } = file.arch;
  return ({ pc, sp, fp, link }, load) => {
    const frame = frames[findRangeIndex(frames, pc)];
    const rule = frame && findCfaRule(frame, pc, stacks);
    if (rule?.register !== stacks.dwarf.sp && rule?.register !== stacks.dwarf.fp) return undefined;
    const cfa = (rule.register === stacks.dwarf.sp ? sp : fp) + rule.offset;
    const returnAddress = rule.savedReturn === undefined ? link : load(cfa + rule.savedReturn);
    if (returnAddress === undefined) return undefined;
    return { pc: returnAddress, sp: cfa, fp: rule.savedFp === undefined ? fp : load(cfa + rule.savedFp) };
  };
}

/** Returns a function that gives an address within each call, innermost first. It stops at what it cannot follow. */
export function createCallerUnwinder(file: ElfFile): (address: number, stack: StackCopy) => number[] {
  const stepFrame = createFrameStepper(file);
  return (address, { sp: top, fp, link, bytes, base }) => {
    const callers: number[] = [];
    const load = (at: number): number =>
      at >= top && at + WORD_BYTES <= top + bytes.length ? readUint64(bytes, at - top) : NaN;
    for (let registers: FrameRegisters = { pc: address, sp: top, fp, link }; callers.length < MAX_CALLERS;) {
      const caller = stepFrame(registers, load);
      if (caller === undefined) break;
      // A return address follows its call, and may belong to the next line.
      registers = { ...caller, pc: caller.pc - base - 1 };
      if (file.segmentAt(registers.pc)?.isExecutable !== true) break;
      callers.push(registers.pc);
    }
    return callers;
  };
}

function findCfaRule(
  { start, common, rules, hasAugmentation }: Frame,
  address: number,
  { dwarf, pushedBytes }: Architecture['stacks'],
): CfaRule | undefined {
  const cursor = new Cursor(rules);
  if (hasAugmentation) cursor.offset = cursor.varint() + cursor.offset;
  const rememberedRules: CfaRule[] = [];
  const pushedReturn = pushedBytes === 0 ? undefined : -pushedBytes;
  let rule: CfaRule | undefined = { register: dwarf.sp, offset: pushedBytes, savedReturn: pushedReturn };
  for (let at = start; at <= address && cursor.offset < rules.length && rule !== undefined;) {
    const byte = cursor.byte();
    const [op, low] = byte < CFA_OPCODES.advance ? [byte, 0] : [byte & 0xc0, byte & 0x3f];
    const isSaved = op === CFA_OPCODES.saved || op === CFA_OPCODES.savedExtended;
    if (op === CFA_OPCODES.advance) at += low * common.codeUnit;
    else if (op > 1 && op <= CFA_OPCODES.advance4) at += cursor.integer(2 ** (op - 2)) * common.codeUnit;
    else if (isSaved || op === CFA_OPCODES.restored || op === CFA_OPCODES.restoredExtended) {
      const register = op < CFA_OPCODES.advance ? cursor.varint() : low;
      const offset = isSaved ? cursor.varint() * common.dataUnit : undefined;
      if (register === dwarf.fp) rule = { ...rule, savedFp: offset };
      if (register === dwarf.returnAddress) rule = { ...rule, savedReturn: offset ?? pushedReturn };
    } else if (op === CFA_OPCODES.define)
      rule = { ...rule, register: cursor.varint(), offset: cursor.varint() };
    else if (op === CFA_OPCODES.defineRegister) rule = { ...rule, register: cursor.varint() };
    else if (op === CFA_OPCODES.defineOffset) rule = { ...rule, offset: cursor.varint() };
    else if (op === CFA_OPCODES.remember) rememberedRules.push(rule);
    else if (op === CFA_OPCODES.recall) rule = rememberedRules.pop();
    else if (op === CFA_OPCODES.argumentsSize) cursor.varint();
    // The tracer disables the keys, so return addresses carry no signature.
    else if (op !== CFA_OPCODES.nop && op !== CFA_OPCODES.toggleSigning) return undefined;
  }
  return rule;
}
