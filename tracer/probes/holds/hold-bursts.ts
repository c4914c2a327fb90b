/**
 * Spreads the holds of a program over its whole run, whose length is not known in advance. Otherwise the first tests of
 * a suite would use up `PROGRAM_LIMITS` and the sites in shared code.
 *
 * Holds come in *bursts*, each with newly drawn sites. The distance between bursts grows with the work so far, so their
 * number is logarithmic in the length of the run. *Work* is counted in steps, without those that holds have caused.
 */
import type { Random } from '../../../nemesis/random.ts';
import { MILLISECOND } from '../../world/clock.ts';
import { PROGRAM_LIMITS } from './hold-limits.ts';
import { interpolateLogarithmically, randomFraction } from './hold-policy.ts';

/** The first burst is long enough for all of a short program. */
const FIRST_BURST = { holds: 48, work: 64 };
const MAX_BURST_HOLDS = 12;
/**
 * The mean distance between bursts is a share of the work so far, which the seed draws from this range. Close bursts
 * cover more of a short run, and distant ones last to the end of a long run.
 */
const MIN_DISTANCE_FRACTION = 1 / 128;
const MAX_DISTANCE_FRACTION = 1 / 12;
const MIN_DISTANCE = 4;
/** After holds have used this much time, they are drawn from a range that lets the rest last for all further holds. */
const TIME_FOR_LONG_HOLDS = PROGRAM_LIMITS.heldTime / 3;
export const SHORT_HOLDS = { shortest: MILLISECOND / 20, longest: 2 * MILLISECOND };

export class HoldBursts {
  readonly #random: Random;
  readonly #distanceFraction: number;
  #holds = 0;
  #heldTime = 0;
  #holdsLeft = FIRST_BURST.holds;
  /** The work at the first hold, and at the start of the next burst. */
  #work: { readonly first: number; next: number } | undefined;

  constructor(random: Random) {
    this.#random = random;
    this.#distanceFraction = interpolateLogarithmically(
      MIN_DISTANCE_FRACTION,
      MAX_DISTANCE_FRACTION,
      randomFraction(random),
    );
  }

  get allowsLongHolds(): boolean {
    return this.#heldTime < TIME_FOR_LONG_HOLDS;
  }

  /** Returns whether the hold was the last of its burst. */
  addHold(duration: number): boolean {
    this.#holds++;
    this.#heldTime += duration;
    return --this.#holdsLeft <= 0;
  }

  /** Returns the steps until the next burst, or 0 if it starts now. `cost` is that of arming its sites, in steps. */
  advance(steps: number, cost: number): number {
    if (this.#holds === 0) return FIRST_BURST.work;
    const work = steps - this.#holds;
    this.#work ??= { first: work, next: work + Math.max(FIRST_BURST.work, cost) };
    if (work < this.#work.next) return this.#work.next - work;
    const distance = Math.max(MIN_DISTANCE, cost, (work - this.#work.first) * this.#distanceFraction);
    this.#work.next = work + Math.ceil(2 * distance * randomFraction(this.#random));
    this.#holdsLeft = Math.floor(
      interpolateLogarithmically(1, MAX_BURST_HOLDS, randomFraction(this.#random)),
    );
    return 0;
  }
}
