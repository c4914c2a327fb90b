/**
 * Finds the stacks of the goroutines that wait. Test programs have no symbol for the runtime's list of goroutines, so the
 * memory is searched for `runtime.g`, which holds its own address beside its saved registers.
 */
import type { FrameRegisters } from '../../arch/architecture.ts';
import type { WaitingThread } from '../../client/stacks/traced-crashes.ts';
import { isCode, mappingsOf, type Mapping } from '../../kernel/maps.ts';
import { readLong } from '../../kernel/memory.ts';
import type { StackFrame, StackWalker } from '../../probes/stack-walker.ts';
import type { Thread } from '../../world/thread.ts';

/** The offsets of `stack` and `sched` in `runtime.g`. */
const G = { stackLow: 0, stackHigh: 8, sp: 56, pc: 64, self: 72, end: 80 } as const;
const WORD_BYTES = 8;
const CHUNK_BYTES = 1 << 20;
/** The heap grows in steps of this size, which tells it from the runtime's other memory. */
const HEAP_STEP_BYTES = 4 << 20;
const MAX_SEARCHED_BYTES = 2 ** 30;
const LOCK = /^sync\.\(\*(?:RW)?Mutex\)\.R?Lock$/;
/** These wait for other tests, so they depend on which tests were selected. */
const TEST_HARNESS = /^testing\.\(\*(?:T\)\.(?:Parallel|Run)|M\)\.Run)$/;

/** `running` has the stacks of the process's threads, on which goroutines wait in system calls. */
export function waitingGoroutines(
  thread: Thread,
  running: readonly (readonly StackFrame[])[],
  walker: StackWalker,
): readonly WaitingThread[] {
  const mappings = mappingsOf(thread.tid);
  const code = mappings.filter(isCode);
  const parked = mappings
    .filter(mayBeHeap)
    .flatMap((mapping) => savedRegisters(thread, mapping))
    .map((registers) => walker.walkFrom(registers, thread, code, true))
    .filter(([top]) => top?.file.symbolAt(top.address, true).function === 'runtime.gopark');
  // The runtime's own helpers are always parked.
  if (parked.length === 0) throw new Error('the goroutines of this release of Go were not found');
  const { file } = running.flat().find((frame) => frame.file.isGo)!;
  const stacks = [...running, ...parked].map((frames) =>
    frames.filter((frame) => frame.file === file).map(({ address }) => address),
  );
  const positions = file.framesAt([...new Set(stacks.flat())], true);
  return stacks
    .map((addresses) => addresses.flatMap((address) => positions.get(address) ?? []))
    .filter((frames) => !frames.some((frame) => TEST_HARNESS.test(frame.function ?? '')))
    .map((frames) => ({
      functions: frames
        .filter(({ isOwn }) => isOwn)
        .flatMap((frame) => frame.function?.replace(/^[^([]*\//, '') ?? []),
      awaitsLock: frames.some((frame) => LOCK.test(frame.function ?? '')),
    }));
}

const mayBeHeap = ({ start, end, permissions, path }: Mapping): boolean =>
  permissions === 'rw-p' &&
  !path.startsWith('/') &&
  (start % HEAP_STEP_BYTES === 0 || end % HEAP_STEP_BYTES === 0);

function savedRegisters({ memory }: Thread, { start, end }: Mapping): readonly FrameRegisters[] {
  const found: FrameRegisters[] = [];
  for (let base = start; base < Math.min(end, start + MAX_SEARCHED_BYTES); base += CHUNK_BYTES) {
    const bytes = memory.read(base, Math.min(end - base, CHUNK_BYTES + G.end - WORD_BYTES));
    for (let at = 0; at + G.end <= bytes.length; at += WORD_BYTES) {
      if (readLong(bytes, at + G.self) !== base + at) continue;
      const sp = readLong(bytes, at + G.sp);
      if (readLong(bytes, at + G.stackLow) < sp && sp < readLong(bytes, at + G.stackHigh))
        found.push({ sp, pc: readLong(bytes, at + G.pc), fp: 0 });
    }
  }
  return found;
}
