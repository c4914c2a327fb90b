/** Finds the stack that a thread has left, for a signal handler's or for Go's system stack. */
import { REGISTERS } from './registers.ts';

/** Byte offsets of the saved registers in the `ucontext_t` that the kernel pushes before it calls a signal handler. */
const CONTEXT = { fp: 120, sp: 160, pc: 168, segments: 184 } as const;
/** The saved segment registers are the same in every 64-bit process, so they identify a `ucontext_t` on a stack. */
const SEGMENTS = Buffer.from('3300000000002b00', 'hex');
/** The runtime prints a panic only a few calls after the switch. */
const MAX_FRAMES = 32;

const readLong = (bytes: Buffer, at = 0): number => Number(bytes.readBigInt64LE(at));

export function interruptedStackPointers(stack: Buffer): number[] {
  const toStackPointer = CONTEXT.segments - CONTEXT.sp;
  const pointers: number[] = [];
  for (let at = toStackPointer; (at = stack.indexOf(SEGMENTS, at)) >= 0; at++)
    pointers.push(readLong(stack, at - toStackPointer));
  return pointers;
}

export function interruptedRegisters(
  sp: number,
  read: (address: number, length: number) => Buffer,
): Readonly<Record<'pc' | 'sp' | 'fp', number>> | undefined {
  const context = read(sp, CONTEXT.segments + SEGMENTS.length);
  if (!context.subarray(CONTEXT.segments).equals(SEGMENTS)) return undefined;
  const at = (offset: number): number => readLong(context, offset);
  return { pc: at(CONTEXT.pc), sp: at(CONTEXT.sp), fp: at(CONTEXT.fp) };
}

/** Unwinders stop at the switch. Returns `registers` as they were before the switch, or unchanged if the frame pointers do not lead to another stack. */
export function goroutineRegisters(
  registers: Buffer,
  read: (address: number, length: number) => Buffer,
): Buffer {
  const register = (index: number): number => readLong(registers, index * 8);
  const pairAt = (address: number): readonly [number, number] => {
    const bytes = address > 0 ? read(address, 16) : Buffer.alloc(0);
    return bytes.length < 16 ? [0, 0] : [readLong(bytes), readLong(bytes, 8)];
  };
  // The word below `fs_base` points to the current `g`.
  // A `g` begins with the bounds of its stack, and a frame with its caller's frame and the return address.
  const [low, high] = pairAt(pairAt(register(REGISTERS.fsBase) - 8)[0]);
  const isOnStack = (address: number): boolean => low <= address && address < high;
  let frame = register(REGISTERS.rbp);
  for (let depth = 0; depth < MAX_FRAMES && isOnStack(frame); depth++) [frame] = pairAt(frame);
  const [caller, returnAddress] = pairAt(frame);
  if (!isOnStack(register(REGISTERS.rsp)) || isOnStack(frame) || returnAddress === 0) return registers;
  const changed = Buffer.from(registers);
  changed.writeBigInt64LE(BigInt(caller), REGISTERS.rbp * 8);
  changed.writeBigInt64LE(BigInt(frame + 16), REGISTERS.rsp * 8);
  // The return address may already belong to the next line or function.
  changed.writeBigInt64LE(BigInt(returnAddress - 1), REGISTERS.rip * 8);
  return changed;
}
