/**
 * The sites of Java's policy `members`: all writes, all reads or all calls of a few fields or methods. No thread gets past
 * them at once, so none repairs the state that another has left half changed.
 */
import type { Random } from '../../../nemesis/random.ts';
import type { JavaLibrary } from '../../java/classes/library.ts';
import type { SiteUse } from '../../java/classes/method-sites.ts';
import { MILLISECOND } from '../../world/clock.ts';
import { drawDuration, interpolateLogarithmically, randomFraction, type HoldPolicy } from './hold-policy.ts';
import type { ArmedSites, HoldRequest } from './hold-source.ts';

const MAX_SITE_PASSES = 32;
const MAX_PASSES = 2000;
const AT_MEMBER = { shortest: 2 * MILLISECOND, longest: 20 * MILLISECOND };
/** Long enough for a new task to overtake the thread that has started it. */
const AFTER_START = { shortest: MILLISECOND / 10, longest: MILLISECOND / 2 };
const STARTS_TASK = /\.(?:start|execute|submit|fork|\w+Async)$/;

export interface MemberPolicy extends HoldPolicy {
  readonly use: SiteUse['kind'];
  readonly letsTasksOvertake: boolean;
}

export class MemberSites implements ArmedSites {
  readonly sites = new Map<number, { passCount: number; readonly duration: number }>();
  nextChange: number;
  version = 0;
  readonly #policy: MemberPolicy;
  readonly #random: Random;
  readonly #sitesByMember = new Map<SiteUse, number[]>();
  readonly #sitesAfterStarts: number[] = [];
  #intervalStart = 0;
  #passCount = 0;

  constructor(
    library: JavaLibrary,
    candidates: Uint32Array,
    policy: MemberPolicy,
    random: Random,
    now: number,
  ) {
    this.#policy = policy;
    this.#random = random;
    this.nextChange = now - (now % MILLISECOND);
    for (const site of candidates) {
      const use = library.useAt(site);
      const previous = library.useAt(site - 1);
      if (policy.letsTasksOvertake && previous?.kind === 'call' && STARTS_TASK.test(previous.name))
        this.#sitesAfterStarts.push(site);
      if (use?.kind !== policy.use) continue;
      this.#sitesByMember.getOrInsert(use, []).push(site);
    }
  }

  advance(now: number): void {
    if (now < this.nextChange) return;
    this.#intervalStart = this.nextChange;
    this.#passCount = 0;
    this.nextChange = 2 * (now - (now % MILLISECOND)) + this.#policy.period;
    this.version++;
    this.sites.clear();
    this.#arm(this.#sitesAfterStarts, AFTER_START);
    const odds = interpolateLogarithmically(
      2,
      Math.max(3, this.#sitesByMember.size / 32),
      this.#policy.sparseness,
    );
    for (const sites of this.#sitesByMember.values())
      if (randomFraction(this.#random) * odds < 1) this.#arm(sites, AT_MEMBER);
  }

  onPass(site: number, hold: (request: HoldRequest) => boolean): void {
    const armed = this.sites.get(site);
    if (armed === undefined) return;
    hold({ from: this.#intervalStart, pass: ++armed.passCount, duration: armed.duration });
    if (armed.passCount === MAX_SITE_PASSES) this.sites.delete(site);
    if (++this.#passCount === MAX_PASSES) this.sites.clear();
  }

  #arm(sites: readonly number[], range: typeof AT_MEMBER): void {
    const duration = drawDuration({ ...this.#policy, ...range }, this.#random);
    for (const site of sites) this.sites.set(site, { passCount: 0, duration });
  }
}
