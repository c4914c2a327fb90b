/** The sites of the policy `frequent`: a few at a time, and as many as it takes for some thread to pass one. */
import type { Random } from '../../../nemesis/random.ts';
import { MILLISECOND } from '../../world/clock.ts';
import { drawDuration, type HoldPolicy } from './hold-policy.ts';
import type { ArmedSites, GroupActivity, HoldRequest } from './hold-source.ts';

const MAX_SITES = 256;
/** The sites are far apart, so arming and disarming this many costs almost as much as a step. */
const SITES_PER_STEP = 4;
/** If threads pass more sites of one draw, the next has half as many. A large draw favors the code that a request runs first. */
const MAX_PASSES = 3;
/** After this many draws that no thread has passed, the file counts as idle, and a draw lasts up to this long, in ns. */
const MAX_MISSED = 12;
const IDLE_PERIOD = 1000 * MILLISECOND;

export class FrequentSites implements ArmedSites {
  readonly sites = new Set<number>();
  nextChange: number;
  version = 0;
  readonly #candidates: Uint32Array;
  readonly #policy: HoldPolicy;
  readonly #random: Random;
  #siteCount = 1;
  #intervalStart = 0;
  #passCount = 0;
  #idleUntil = 0;
  /** The node's steps before the last draw. */
  #stepsAtLastDraw = -Infinity;
  /** How many draws in a row no thread has passed. */
  #missedDraws = 0;

  constructor(candidates: Uint32Array, policy: HoldPolicy, random: Random, now: number) {
    this.#candidates = candidates;
    this.#policy = policy;
    this.#random = random;
    this.nextChange = candidates.length === 0 ? Infinity : now - (now % MILLISECOND);
  }

  advance(now: number, { processes, steps }: GroupActivity): void {
    if (now < this.nextChange) return;
    const nextChange = this.nextChange;
    this.nextChange = now - (now % MILLISECOND) + this.#policy.period;
    // Every process must be patched, which should cost less than the node's own work since the last draw.
    if (steps - this.#stepsAtLastDraw < (this.#siteCount * processes) / SITES_PER_STEP) return;
    if (this.#passCount === 0 && now < this.#idleUntil) return;
    if (this.#passCount === 0) this.#siteCount = Math.min(MAX_SITES, this.#siteCount * 2);
    else if (this.#passCount > MAX_PASSES) this.#siteCount = Math.ceil(this.#siteCount / 2);
    this.#missedDraws = this.#passCount === 0 ? this.#missedDraws + 1 : 0;
    const isIdle = this.#missedDraws > MAX_MISSED;
    this.#intervalStart = nextChange;
    this.#passCount = 0;
    this.#idleUntil = isIdle ? now + IDLE_PERIOD : 0;
    this.#stepsAtLastDraw = steps;
    this.version++;
    this.sites.clear();
    for (let left = this.#siteCount; left > 0; left--)
      this.sites.add(this.#candidates[this.#random.int(this.#candidates.length)]!);
  }

  onPass(site: number, hold: (request: HoldRequest) => boolean): void {
    if (!this.sites.delete(site)) return;
    this.#passCount++;
    hold({ from: this.#intervalStart, pass: 1, duration: drawDuration(this.#policy, this.#random) });
  }
}
