/**
 * Keeps the waits of each key, and tells an outage of one key from bad luck. While a node is down, a share of all writes may
 * fail, and a key that is rarely written can then go without a success for long.
 */
import { Waits, type Outcome, type Write } from './waits.ts';

/** A failure is compared with this many writes before it and after it. */
export const NEIGHBORS = 16;
/** The probability with which a run may show a key as failing by chance. */
export const MAX_CHANCE = 1e-5;

/** A write without a key has no waits, and one that has not ended has no outcome. */
interface Entry {
  readonly waits: Waits | undefined;
  outcome: Outcome | undefined;
}

export class KeyWaits {
  readonly byKey = new Map<string, Waits>();
  /** Only open and failed writes have a place, so that memory does not grow with the successes. */
  readonly #places = new Map<Write, { readonly window: readonly Entry[]; readonly at: number }>();
  /**
   * Writes are grouped into blocks of `NEIGHBORS`. A window lists one block with the blocks before and after it, so that a failed write
   * can find its neighbors. A window that no open or failed write refers to is freed.
   */
  #window: Entry[] = [];
  #previousWindow: Entry[] = [];
  readonly #notableWait: number;
  #failureCount = 0;

  constructor(notableWait: number) {
    this.#notableWait = notableWait;
  }

  invoke(write: Write, key: string | undefined): void {
    const waits =
      key === undefined ? undefined : this.byKey.getOrInsertComputed(key, () => new Waits(this.#notableWait));
    if (write.position % NEIGHBORS === 0) {
      this.#previousWindow = this.#window;
      this.#window = this.#window.slice(-NEIGHBORS);
    }
    const entry = { waits, outcome: undefined };
    this.#previousWindow.push(entry);
    this.#places.set(write, { window: this.#window, at: this.#window.push(entry) - 1 });
    waits?.invoke(write);
  }

  complete(write: Write, time: number, outcome: Outcome): void {
    const { window, at } = this.#places.get(write)!;
    const entry = window[at]!;
    entry.outcome = outcome;
    entry.waits?.complete(write, time, outcome);
    if (outcome === 'failed') return void this.#failureCount++;

    this.#places.delete(write);
    // A gap without a failure is never an outage of the key (`excludeChance`).
    const gaps = entry.waits?.pastGaps;
    if (gaps?.at(-1)?.some(({ isFailure }) => isFailure) === false) gaps.pop();
  }

  /** Returns whether these writes of one key would hardly all have failed, had it fared as the other keys did at those times. */
  excludeChance(failures: readonly Write[]): boolean {
    // Any failure of the run could have begun such a series, apart from the later ones of this series.
    let chance = this.#failureCount - failures.length + 1;
    for (const write of failures) {
      const { window, at } = this.#places.get(write)!;
      const own = window[at]!.waits;
      const others = window
        .slice(Math.max(0, at - NEIGHBORS), at + NEIGHBORS + 1)
        .filter(({ waits, outcome }) => waits !== own && (outcome === 'served' || outcome === 'failed'));
      // The write itself is counted, so that few neighbors are little evidence.
      chance *= (others.filter(({ outcome }) => outcome === 'failed').length + 1) / (others.length + 1);
      if (chance <= MAX_CHANCE) return true;
    }
    return false;
  }
}
