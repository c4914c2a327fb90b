/** Finds the stack that a thread has left, for a signal handler's or for Go's system stack. */
import type { FrameRegisters } from '../architecture.ts';
import { REGISTERS } from './registers.ts';

type ReadMemory = (address: number, length: number) => Buffer;

/** Byte offsets in the frame that the kernel pushes before it calls a signal handler: `user_regs_struct`, and further records. */
const SIGNAL_FRAME = { registers: 312, records: 592 } as const;
/** The first record has the floating-point registers. Its magic number and size identify such a frame on a stack. */
const FIRST_RECORD = Buffer.from('0180504610020000', 'hex');
/** The runtime prints a panic only a few calls after the switch. */
const MAX_FRAMES = 32;

const longAt = (bytes: Buffer, index: number): number => Number(bytes.readBigInt64LE(index * 8));

export function interruptedStackPointers(stack: Buffer): number[] {
  const toRegisters = SIGNAL_FRAME.records - SIGNAL_FRAME.registers;
  const pointers: number[] = [];
  for (let at = toRegisters; (at = stack.indexOf(FIRST_RECORD, at)) >= 0; at++)
    pointers.push(longAt(stack.subarray(at - toRegisters), REGISTERS.sp));
  return pointers;
}

export function interruptedRegisters(sp: number, read: ReadMemory): FrameRegisters | undefined {
  const frame = read(sp, SIGNAL_FRAME.records + FIRST_RECORD.length);
  if (!frame.subarray(SIGNAL_FRAME.records).equals(FIRST_RECORD)) return undefined;
  const saved = (index: number): number => longAt(frame.subarray(SIGNAL_FRAME.registers), index);
  return {
    pc: saved(REGISTERS.pc),
    sp: saved(REGISTERS.sp),
    fp: saved(REGISTERS.fp),
    link: saved(REGISTERS.link),
  };
}

/** Unwinders stop at the switch. Returns `registers` as they were before the switch, or unchanged if the frame pointers do not lead to another stack. */
export function goroutineRegisters(registers: Buffer, read: ReadMemory): Buffer {
  const load = (address: number): number => {
    const bytes = address > 0 ? read(address, 8) : undefined;
    return bytes?.length === 8 ? longAt(bytes, 0) : 0;
  };
  // A `g` begins with the bounds of its stack.
  const g = longAt(registers, REGISTERS.goroutine);
  const isOnStack = (address: number): boolean => load(g) <= address && address < load(g + 8);
  let frame = longAt(registers, REGISTERS.fp);
  for (let depth = 0; depth < MAX_FRAMES && isOnStack(frame); depth++) frame = load(frame);
  const returnAddress = load(frame + 8);
  if (!isOnStack(longAt(registers, REGISTERS.sp)) || isOnStack(frame) || returnAddress === 0)
    return registers;
  const changed = Buffer.from(registers);
  const set = (index: number, value: number): number => changed.writeBigInt64LE(BigInt(value), index * 8);
  set(REGISTERS.fp, load(frame));
  // Go's frame pointer points to the word below the stack pointer.
  set(REGISTERS.sp, load(frame) + 8);
  // The return address may already belong to the next line or function.
  set(REGISTERS.pc, returnAddress - 4);
  return changed;
}
