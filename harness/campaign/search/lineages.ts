/**
 * Keeps the descendants of one fresh seed from taking over a program's campaign. They share its workload and most of its
 * faults, and each of them reaches something rare, so they would otherwise keep supplying the parents.
 */
import type { Candidate } from '../strategy.ts';

/** The limit for a fresh seed and its descendants: this many seeds, plus this share of all seeds so far. */
const LINEAGE_SIZE_LIMIT = { seeds: 3, share: 1 / 8 } as const;

export class Lineages {
  /** The seeds of one lineage share their counter. */
  readonly #sizes = new WeakMap<Candidate, { seeds: number }>();
  #seedCount = 0;

  add(candidate: Candidate, parent: Candidate | undefined): void {
    const size = (parent && this.#sizes.get(parent)) ?? { seeds: 0 };
    size.seeds++;
    this.#seedCount++;
    this.#sizes.set(candidate, size);
  }

  /** Counts the children of `round` as those of the seed that had it. */
  share(round: Candidate, seed: Candidate): void {
    this.#sizes.set(round, this.#sizes.get(seed)!);
  }

  /** Returns whether `parent` may have another child. Simulations have no limit, because their seeds are cheap. */
  readonly hasRoom = (parent: Candidate): boolean =>
    !parent.space.isProgram ||
    (this.#sizes.get(parent)?.seeds ?? 0) <
      LINEAGE_SIZE_LIMIT.seeds + LINEAGE_SIZE_LIMIT.share * this.#seedCount;
}
