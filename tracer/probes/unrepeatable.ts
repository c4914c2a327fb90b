/** Replaces the processor's random instructions by traps as a program maps its code, and emulates trapped instructions. */
import { arch } from '../arch/index.ts';
import { processor } from '../arch/processor.ts';
import { unrepeatableOffsets } from '../binaries/unrepeatable.ts';
import { syscallNumber } from '../client/syscall-names.ts';
import { executableOf, mappingsOf, type Mapping } from '../kernel/maps.ts';
import type { Thread } from '../world/thread.ts';
import type { World } from '../world/world.ts';

const MMAP = syscallNumber('mmap');
const PROT_EXEC = 4;
const MAP_SHARED = 1;
const MAP_ANONYMOUS = 0x20;
const MAX_INSTRUCTION_BYTES = 16;

/** Call after `exec`. */
export function trapInExecutable(thread: Thread): void {
  const offsets = thread.isDriver ? [] : unrepeatableOffsets(`/proc/${thread.tid}/exe`);
  if (offsets.length === 0) return;
  const executable = executableOf(thread.tid);
  for (const mapping of mappingsOf(thread.tid))
    if (mapping.permissions[2] === 'x' && [executable, `${executable} (deleted)`].includes(mapping.path))
      setTraps(thread, mapping, offsets);
}

/** Call before a thread is resumed. Completes an `mmap` of code that needs traps. */
export function trapInLibrary(thread: Thread): void {
  if (thread.syscall !== MMAP || thread.position === 'elsewhere' || thread.isDriver) return;
  if ((thread.intArg(2) & PROT_EXEC) === 0 || (thread.intArg(3) & (MAP_SHARED | MAP_ANONYMOUS)) !== 0) return;
  const offsets = unrepeatableOffsets(`/proc/${thread.tid}/fd/${thread.intArg(4)}`);
  if (offsets.length === 0) return;
  const length = thread.arg(1);
  const offset = thread.arg(5);
  if (thread.position === 'before') thread.finishSyscall(thread.execute());
  const start = thread.result;
  if (start > 0) setTraps(thread, { start, end: start + length, offset }, offsets);
}

/** Call when a thread is stopped for a signal. Returns false if the cause is not an emulated instruction. */
export function emulateInstruction(thread: Thread, signal: number, { clock, processors }: World): boolean {
  return processor.emulate(thread, signal, {
    now() {
      clock.tick(thread.process.group);
      return clock.now;
    },
    cpu: () => processors.getCurrentCpu(thread),
    randomBytes: (length) => thread.process.randomBytes(length),
  });
}

function setTraps(
  { memory }: Thread,
  { start, end, offset }: Pick<Mapping, 'start' | 'end' | 'offset'>,
  offsets: readonly number[],
): void {
  for (const address of offsets.map((position) => start + position - offset)) {
    const isMapped = start <= address && address < end;
    const trap = isMapped ? arch.code.trapFor(memory.read(address, MAX_INSTRUCTION_BYTES)) : undefined;
    if (trap !== undefined) memory.write(address, trap);
  }
}
