/** Rejects a history that does not fit in memory, before Node aborts with an unhelpful out-of-memory error. */
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { formatWithCommas } from '../../platform/text/text.ts';
import { AmbiguousHistoryError } from './interpret/operations/ambiguous-history-error.ts';

export interface Heap {
  /** The heap limit in bytes. */
  readonly limit: number;
  /** Bytes in use, including garbage. */
  usedBytes(): number;
  /** Runs the garbage collector. */
  collect(): void;
}

/** The fraction of the heap that reading a history may fill. Checking needs about the same amount in addition. */
const MAX_HEAP_SHARE = 0.5;
/** Garbage collection takes a second or two, so it is repeated only after usage grows by this share of the heap. */
const GC_GROWTH_SHARE = 0.05;

/** Monitors heap usage while a history is read. */
export class HeapMonitor {
  readonly #heap: Heap;
  #nextCheckShare = MAX_HEAP_SHARE;

  constructor(heap: Heap = NODE_HEAP) {
    this.#heap = heap;
  }

  /** Throws `AmbiguousHistoryError` if too little heap is left. */
  check(history: string, bytes: number): void {
    const { limit } = this.#heap;
    if (this.#heap.usedBytes() < this.#nextCheckShare * limit) return;
    this.#heap.collect();
    const share = this.#heap.usedBytes() / limit;
    if (share >= MAX_HEAP_SHARE) {
      const [megabytes, suggestedMegabytes] = [limit / 2 ** 20, (2 * limit) / 2 ** 20].map(Math.round);
      throw new AmbiguousHistoryError(
        `${history}: exceeded Node’s heap limit of ${formatWithCommas(megabytes!)} MB after reading ${formatWithCommas(Math.round(bytes / 2 ** 20))} MB; raise the limit (NODE_OPTIONS=--max-old-space-size=${suggestedMegabytes}), or check fewer keys at a time`,
      );
    }
    this.#nextCheckShare = Math.max(MAX_HEAP_SHARE, share + GC_GROWTH_SHARE);
  }
}

const NODE_HEAP: Heap = {
  limit: getHeapStatistics().heap_size_limit,
  usedBytes: () => getHeapStatistics().used_heap_size,
  collect() {
    setFlagsFromString('--expose-gc');
    (runInNewContext('gc') as () => void)();
  },
};
