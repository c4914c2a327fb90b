/**
 * Keeps the waits of each key, and tells an outage of one key from bad luck. While a node is down, a share of all writes may
 * fail, and a key that is rarely written can then go without a success for long.
 */
import { Waits, type Outcome, type Write } from './waits.ts';

/** A failure is compared with this many writes before it and after it. */
export const NEIGHBORS = 16;
/** The probability with which a run may show a key as failing by chance. */
export const MAX_CHANCE = 1e-5;

export class KeyWaits {
  readonly byKey = new Map<string, Waits>();
  /** By the position of each write. A write without a key has none, and one that has not ended has no outcome. */
  readonly #writes: { readonly waits: Waits | undefined; outcome: Outcome | undefined }[] = [];
  readonly #notableWait: number;
  #failureCount = 0;

  constructor(notableWait: number) {
    this.#notableWait = notableWait;
  }

  invoke(write: Write, key: string | undefined): void {
    const waits =
      key === undefined ? undefined : this.byKey.getOrInsertComputed(key, () => new Waits(this.#notableWait));
    this.#writes[write.position] = { waits, outcome: undefined };
    waits?.invoke(write);
  }

  complete(write: Write, time: number, outcome: Outcome): void {
    const entry = this.#writes[write.position]!;
    entry.outcome = outcome;
    entry.waits?.complete(write, time, outcome);
    if (outcome === 'failed') this.#failureCount++;
  }

  /** Returns whether these writes of one key would hardly all have failed, had it fared as the other keys did at those times. */
  excludeChance(failures: readonly Write[]): boolean {
    // Any failure of the run could have begun such a series, apart from the later ones of this series.
    let chance = this.#failureCount - failures.length + 1;
    for (const { position } of failures) {
      const own = this.#writes[position]!.waits;
      const others = this.#writes
        .slice(Math.max(0, position - NEIGHBORS), position + NEIGHBORS + 1)
        .filter(({ waits, outcome }) => waits !== own && (outcome === 'served' || outcome === 'failed'));
      // The write itself is counted, so that few neighbors are little evidence.
      chance *= (others.filter(({ outcome }) => outcome === 'failed').length + 1) / (others.length + 1);
      if (chance <= MAX_CHANCE) return true;
    }
    return false;
  }
}
