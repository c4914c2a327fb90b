/**
 * Coverage-guided exploration. Variations that reached a rare mark (a named state that nodes report) are kept in a
 * small pool, and half of the later seeds mutate one of them. The other half sample the whole space, so that no region
 * is neglected.
 *
 * Steering learns in seed order, not completion order. A seed's variation therefore depends on the plan, the first seed
 * and earlier outcomes, but not on the number of threads.
 */
import { stream } from '../../nemesis/random.ts';
import { pick, chance } from '../faults/draw.ts';
import type { Space } from './space.ts';
import type { JudgedSeed } from './outcome.ts';
import { freshCandidate, validCandidate, type Candidate, type Strategy } from './strategy.ts';
import { mutate } from './variation.ts';

/** A mark is rare if at most this fraction of seeds reached it. */
const RARE = 0.2;
const MAX_POOL = 48;
const MAX_A_MARK = 4;

export class Steering implements Strategy {
  readonly #space: Space;
  readonly #seeds = new Map<string, number>();
  /** Candidates by the mark that they reached, newest last. */
  readonly #pool = new Map<string, Candidate[]>();
  #learned = 0;

  constructor(space: Space) {
    this.#space = space;
  }

  /** Marks that are rare and that some variation is known to reach. */
  get rare(): readonly string[] {
    return [...this.#pool.keys()].filter((mark) => this.#isRare(mark));
  }

  /** Returns the candidate for `seed`, based on the outcomes learned so far. */
  candidateFor(seed: number): Candidate {
    const random = stream(seed, 'explore', 'steer');
    const rare = this.rare;
    if (rare.length === 0 || chance(50, random)) return freshCandidate(this.#space, seed);
    const mark = pick(rare, random);
    const { space, variation } = pick(this.#pool.get(mark)!, random);
    return validCandidate(space, seed, (salted) => mutate(space, variation, salted, mark));
  }

  /** Records the marks that a seed reached. Must be called in seed order. */
  learn(candidate: Candidate, { marks }: JudgedSeed): void {
    this.#learned++;
    const reached = Object.keys(marks)
      .filter((mark) => marks[mark]! > 0)
      .sort();
    for (const mark of reached) this.#seeds.set(mark, (this.#seeds.get(mark) ?? 0) + 1);
    for (const mark of reached.filter((mark) => this.#isRare(mark))) {
      const kept = this.#pool.get(mark) ?? [];
      this.#pool.set(mark, [...kept, candidate].slice(-MAX_A_MARK));
    }
    for (const mark of this.#pool.keys()) if (!this.#isRare(mark)) this.#pool.delete(mark);
    this.#bound();
  }

  /** A mark that only one seed reached is always rare. */
  #isRare(mark: string): boolean {
    const seeds = this.#seeds.get(mark) ?? 0;
    return seeds <= Math.max(1, RARE * this.#learned);
  }

  /** Limits the pool's size by evicting the most frequently reached marks. */
  #bound(): void {
    while (this.#pool.size * MAX_A_MARK > MAX_POOL) {
      const often = [...this.#pool.keys()].reduce((a, b) =>
        (this.#seeds.get(b) ?? 0) > (this.#seeds.get(a) ?? 0) ? b : a,
      );
      this.#pool.delete(often);
    }
  }
}
