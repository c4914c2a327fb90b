/** Watches memory with the processor's debug registers. They see what a thread's instructions access, but not the kernel. */
import type { WatchedRange } from '../../client/debug-protocol.ts';
import { peekUser, pokeUser } from '../../kernel/registers.ts';
import type { Thread } from '../../world/thread.ts';

/** Indices in `struct user`. */
const [FIRST_ADDRESS, STATUS, CONTROL] = [106, 112, 113];
const DEBUG_REGISTERS = 4;
const LENGTH_BITS: Readonly<Record<number, number>> = { 1: 0, 2: 1, 4: 3, 8: 2 };
const NO_WATCHES: readonly WatchedRange[] = [];

export class Watchpoints {
  readonly #armedWatches = new WeakMap<Thread, readonly WatchedRange[]>();

  arm(thread: Thread, wantedRanges: readonly WatchedRange[]): void {
    const armed = this.#armedWatches.get(thread) ?? NO_WATCHES;
    if (armed === wantedRanges || armed.length + wantedRanges.length === 0) return;
    this.#armedWatches.set(thread, wantedRanges);
    let control = 0;
    pokeUser(thread.tid, CONTROL, 0);
    wantedRanges.slice(0, DEBUG_REGISTERS).forEach(({ address, length, includesReads }, slot) => {
      pokeUser(thread.tid, FIRST_ADDRESS + slot, address);
      control |=
        (1 << (2 * slot)) | (((LENGTH_BITS[length]! << 2) | (includesReads ? 3 : 1)) << (16 + 4 * slot));
    });
    pokeUser(thread.tid, CONTROL, control >>> 0);
    pokeUser(thread.tid, STATUS, 0);
  }

  /** Returns the watches that the thread's last instruction has hit, once. */
  takeHits(thread: Thread): readonly WatchedRange[] {
    const armed = this.#armedWatches.get(thread) ?? NO_WATCHES;
    if (armed.length === 0) return NO_WATCHES;
    const status = peekUser(thread.tid, STATUS);
    pokeUser(thread.tid, STATUS, 0);
    return armed.filter((_, slot) => slot < DEBUG_REGISTERS && (status & (1 << slot)) !== 0);
  }

  /** The kernel clears the registers in `exec`. */
  afterExec(thread: Thread): void {
    this.#armedWatches.delete(thread);
  }
}
