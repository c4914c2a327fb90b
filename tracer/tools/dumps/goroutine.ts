/**
 * Go reports a panic on the thread's system stack, and unwinders stop where the runtime switched to it. A core file
 * therefore gets the registers of the goroutine that panicked.
 */
import { encodeLongs, readLong, type Memory } from '../../kernel/memory.ts';
import { REGISTER } from '../../kernel/tracee.ts';

/** The index of `fs_base` in `user_regs_struct`. The word below that address points to the current `g`. */
const THREAD_POINTER = 21;
/** The runtime prints a panic only a few calls after the switch. */
const MAX_FRAMES = 32;

/** Returns `registers` as they were before the switch, or unchanged if the frame pointers do not lead to another stack. */
export function goroutineRegisters(registers: Buffer, memory: Memory): Buffer {
  const register = (index: number): number => readLong(registers, index * 8);
  const pairAt = (address: number): readonly [number, number] => {
    const bytes = address > 0 ? memory.read(address, 16) : Buffer.alloc(0);
    return bytes.length < 16 ? [0, 0] : [readLong(bytes), readLong(bytes, 8)];
  };
  // A `g` begins with the bounds of its stack, and a frame with its caller's frame and the return address.
  const [low, high] = pairAt(pairAt(register(THREAD_POINTER) - 8)[0]);
  const isOnStack = (address: number): boolean => low <= address && address < high;
  let frame = register(REGISTER.rbp);
  for (let depth = 0; depth < MAX_FRAMES && isOnStack(frame); depth++) [frame] = pairAt(frame);
  const [caller, returnAddress] = pairAt(frame);
  if (!isOnStack(register(REGISTER.rsp)) || isOnStack(frame) || returnAddress === 0) return registers;
  const changed = Buffer.from(registers);
  encodeLongs(caller).copy(changed, REGISTER.rbp * 8);
  encodeLongs(frame + 16).copy(changed, REGISTER.rsp * 8);
  // The return address may already belong to the next line or function.
  encodeLongs(returnAddress - 1).copy(changed, REGISTER.rip * 8);
  return changed;
}
