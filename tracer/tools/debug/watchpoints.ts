/** Watches memory with the processor's debug registers. They see what a thread's instructions access, but not the kernel. */
import { processor } from '../../arch/processor.ts';
import type { WatchedRange } from '../../client/debug-protocol.ts';
import type { Thread } from '../../world/thread.ts';

const NO_WATCHES: readonly WatchedRange[] = [];

export class Watchpoints {
  readonly #armedWatches = new WeakMap<Thread, readonly WatchedRange[]>();

  arm(thread: Thread, wantedRanges: readonly WatchedRange[]): void {
    const armed = this.#armedWatches.get(thread) ?? NO_WATCHES;
    if (armed === wantedRanges || armed.length + wantedRanges.length === 0) return;
    this.#armedWatches.set(thread, wantedRanges);
    processor.debugRegisters!.setWatches(thread.tid, wantedRanges);
  }

  /** Returns the watches that the thread's last instruction has hit, once. */
  takeHits(thread: Thread): readonly WatchedRange[] {
    const armed = this.#armedWatches.get(thread) ?? NO_WATCHES;
    return armed.length === 0 ? NO_WATCHES : processor.debugRegisters!.takeWatchHits(thread.tid, armed);
  }

  /** The kernel clears the registers in `exec`. */
  afterExec(thread: Thread): void {
    this.#armedWatches.delete(thread);
  }
}
