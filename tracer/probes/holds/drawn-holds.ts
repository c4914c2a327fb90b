/** Draws sites and durations according to the seed's policy. */
import type { Branching } from '../../../nemesis/branching.ts';
import type { Random } from '../../../nemesis/random.ts';
import type { LoadedFile } from '../breakpoints/loaded-file.ts';
import { goroutineOf } from '../order/go-runtime.ts';
import { MILLISECOND } from '../../world/clock.ts';
import type { Group, Thread } from '../../world/thread.ts';
import { FrequentSites } from './frequent-sites.ts';
import { HoldBursts, SHORT_HOLDS } from './hold-bursts.ts';
import {
  drawDuration,
  randomFraction,
  interpolateLogarithmically,
  policyText,
  armedSiteFraction,
  eligibleSites,
  type HoldPolicy,
} from './hold-policy.ts';
import type { ArmedSites, GroupActivity, HoldRequest, HoldSource } from './hold-source.ts';
import type { Scope } from './scope.ts';

/** Each pass costs two stops of the thread. These limit the passes of one site, and of one draw in one file. */
const MAX_SITE_PASSES = 64;
const MAX_PASSES = 4000;
const MAX_ARMED_SITES = 16_384;
/** Each page with a breakpoint must be patched, so in a large file a periodic draw takes runs of this many neighbors. */
const ADJACENT_SITE_COUNT = 128;
/** A file in which no site was passed keeps its sites for this many periods. */
const IDLE_PERIODS_BEFORE_REDRAW = 8;
/** Every process must be patched, so such a file keeps its sites that much longer for each this many processes. */
const PROCESSES_PER_IDLE_EXTENSION = 3;
/** Arming this many sites costs about as much as one step. */
const SITES_PER_STEP = 32;
/** A draw lasts at least this share of the time so far, which limits the draws of a run that idles for hours. */
const MIN_PERIOD_FRACTION = 1 / 32;
/** The share of seeds that spread their holds in bursts, among those with these policies. */
const BURST_SEED_FRACTION = 1 / 2;
const BURST_POLICIES: readonly string[] = ['counted', 'dense', 'sparse'];
const MIN_BURST_SITES = 64;
/** In such a seed, threads after this many are delayed briefly, and ever more rarely. */
const EARLY_THREADS = 8;
/** No step takes less virtual time, in ns. */
const MIN_STEP_NS = 5000;

export class RandomHolds implements HoldSource {
  readonly description: string;
  readonly isFixed = false;
  readonly pause: number | undefined;
  readonly #policy: HoldPolicy;
  readonly #scope: Scope;
  /** By thread or goroutine. */
  readonly #isSpared = new Map<string, boolean>();
  readonly #random: Random;
  /** The times of the run's branches, in ns. */
  readonly #branchTimes: readonly number[];
  readonly #hasBursts: boolean;

  constructor(policy: HoldPolicy, scope: Scope, random: Random, branching?: Branching) {
    this.#branchTimes = branching?.branches.map(({ at }) => Math.ceil(at * MILLISECOND)) ?? [];
    this.#policy = policy;
    this.#scope = scope;
    this.#random = random;
    this.#hasBursts = BURST_POLICIES.includes(policy.name) && randomFraction(random) < BURST_SEED_FRACTION;
    this.description = `${policyText(policy)}${this.#hasBursts ? ', in bursts' : ''}`;
    this.pause = policy.pause;
  }

  includesFile(path: string): boolean {
    return this.#scope.includes(path);
  }

  exemptsThread(thread: Thread, file: LoadedFile): boolean {
    const { spared } = this.#policy;
    // One thread may run every goroutine of a test, so sparing it would leave the seed without holds.
    const { isGo } = file.binary;
    if (spared !== 'half')
      return spared === 'creators' && !isGo && thread.hasCreatedThread && thread.process.threads.size > 1;
    const key = `${thread.process.id} ${isGo ? `goroutine ${goroutineOf(thread)}` : thread.number}`;
    return this.#isSpared.getOrInsertComputed(key, () => this.#random.int(2) === 0);
  }

  sitesOf(file: LoadedFile, _group: Group, now: number): ArmedSites {
    const { isGo, methods } = file.binary;
    const candidates = this.#scope.candidateSites(file, this.#policy);
    // The order of classes in a jar does not tell which are the program's own.
    const sites = methods === undefined ? eligibleSites(this.#policy, candidates, isGo) : candidates;
    if (this.#policy.name === 'frequent') return new FrequentSites(sites, this.#policy, this.#random, now);
    const bursts = this.#hasBursts ? new HoldBursts(this.#random) : undefined;
    return new RandomSites(sites, this.#policy, this.#random, now, this.#branchTimes, bursts);
  }

  delay(at: 'start' | 'exit', executable: LoadedFile, _group: Group, pass: number): number | undefined {
    // The threads of a Go program are not its goroutines.
    if (!this.#policy.delaysThreads || executable.binary.isGo || this.#scope.isLimited) return undefined;
    if (this.#hasBursts && at === 'start' && pass > EARLY_THREADS)
      return this.#random.int(pass) < EARLY_THREADS
        ? drawShortDuration(this.#policy, this.#random)
        : undefined;
    return at === 'exit' || this.#random.int(2) === 0 ? drawDuration(this.#policy, this.#random) : undefined;
  }
}

const drawShortDuration = (policy: HoldPolicy, random: Random): number =>
  drawDuration({ ...policy, ...SHORT_HOLDS }, random);

interface ArmedSite {
  passCount: number;
  /** The first pass at which a thread may be held. */
  readonly firstPass: number;
  duration: number | undefined;
}

class RandomSites implements ArmedSites {
  readonly sites = new Map<number, ArmedSite>();
  nextChange: number;
  version = 0;
  readonly #candidates: Uint32Array;
  readonly #policy: HoldPolicy;
  readonly #random: Random;
  readonly #branchTimes: readonly number[];
  readonly #bursts: HoldBursts | undefined;
  #drawnCount = 0;
  #intervalStart = 0;
  #passCount = 0;
  /** The time of the last draw, that of the first branch after it, and the group's steps before it. */
  #lastDraw = { at: -Infinity, branch: Infinity, steps: 0 };

  constructor(
    candidates: Uint32Array,
    policy: HoldPolicy,
    random: Random,
    now: number,
    branches: readonly number[],
    bursts: HoldBursts | undefined,
  ) {
    this.#branchTimes = branches;
    this.#bursts = bursts;
    this.#candidates = candidates;
    this.#policy = policy;
    this.#random = random;
    this.nextChange = candidates.length === 0 ? Infinity : now - (now % MILLISECOND);
  }

  advance(now: number, { processes, steps }: GroupActivity): void {
    if (now < this.nextChange) return;
    const period =
      Math.ceil(Math.max(this.#policy.period, now * MIN_PERIOD_FRACTION) / MILLISECOND) * MILLISECOND;
    const nextChange = this.nextChange;
    // Sites that were drawn before a branch are drawn again at it.
    const branch = this.#branchTimes.find((at) => at > now) ?? Infinity;
    this.nextChange = Math.min(branch, now - (now % MILLISECOND) + period);
    const idleTime =
      period * IDLE_PERIODS_BEFORE_REDRAW * Math.ceil(processes / PROCESSES_PER_IDLE_EXTENSION);
    const cost = this.#policy.awaitsWork ? this.#passCount + this.sites.size / SITES_PER_STEP : 0;
    const untilBurst = this.#bursts?.advance(steps, (this.#passCount + this.#drawnCount) / SITES_PER_STEP);
    if (untilBurst !== undefined)
      this.nextChange = Math.min(branch, now + Math.max(1, Math.ceil(untilBurst)) * MIN_STEP_NS);
    const isIdle =
      untilBurst === undefined
        ? this.#passCount === 0 || steps - this.#lastDraw.steps < cost
        : untilBurst > 0;
    if (isIdle && now < Math.min(this.#lastDraw.branch, this.#lastDraw.at + idleTime)) return;
    // No thread has run in this file since `nextChange`, so counting from then gives the same passes.
    this.#intervalStart = nextChange;
    this.#passCount = 0;
    this.#lastDraw = { at: now, branch, steps };
    this.version++;
    this.sites.clear();
    this.#draw();
    this.#drawnCount = this.sites.size;
  }

  onPass(site: number, hold: (request: HoldRequest) => boolean): void {
    const armed = this.sites.get(site);
    if (armed === undefined) return;
    const policy = this.#policy;
    const random = this.#random;
    const pass = ++armed.passCount;
    let isSpent = pass === MAX_SITE_PASSES || (policy.name === 'periodic' && pass >= armed.firstPass);
    if (pass >= armed.firstPass && (policy.firing !== 'half' || random.int(2) === 0)) {
      const duration =
        this.#bursts?.allowsLongHolds === false
          ? drawShortDuration(policy, random)
          : (armed.duration ?? drawDuration(policy, random));
      if (policy.hasSiteDurations) armed.duration = duration;
      const isHeld = hold({ from: this.#intervalStart, pass, duration });
      isSpent ||= isHeld && policy.firing !== 'half' && policy.firing !== 'every';
      if (isHeld && this.#bursts?.addHold(duration) === true) this.sites.clear();
    }
    if (isSpent) this.sites.delete(site);
    if (++this.#passCount === MAX_PASSES) this.sites.clear();
  }

  #draw(): void {
    const random = this.#random;
    const count = this.#candidates.length;
    const share = Math.min(armedSiteFraction(this.#policy, count), MAX_ARMED_SITES / count);
    // A burst is too brief for late passes, and if it armed every site, it would end at the first few.
    if (this.#bursts !== undefined && this.version > 1 && random.int(4) > 0)
      return this.#drawFrom(0, count, Math.min(1 / 2, Math.max(share, MIN_BURST_SITES / count)), 'first');
    const runs = this.#policy.patchedPages;
    const covered = runs * ADJACENT_SITE_COUNT;
    if (this.#policy.name !== 'periodic' || count <= covered) return this.#drawFrom(0, count, share);
    for (let run = 0; run < runs; run++) {
      const start = random.int(count + ADJACENT_SITE_COUNT) - ADJACENT_SITE_COUNT;
      const denser = Math.min(1 / 2, (share * count) / covered);
      this.#drawFrom(Math.max(0, start), Math.min(count, start + ADJACENT_SITE_COUNT), denser);
    }
  }

  /** Arms each candidate in a range with probability `share`, by drawing the gaps between them. */
  #drawFrom(start: number, end: number, share: number, firing = this.#policy.firing): void {
    const random = this.#random;
    const gap = (): number =>
      share >= 1 ? 0 : Math.floor(Math.log(1 - randomFraction(random)) / Math.log(1 - share));
    for (let index = start + gap(); index < end; index += 1 + gap()) {
      const drawLatePass = (): number =>
        Math.floor(interpolateLogarithmically(1, MAX_SITE_PASSES, randomFraction(random)));
      const firstPass = firing === 'late' ? drawLatePass() : firing === 'early' ? 1 + random.int(3) : 1;
      this.sites.set(this.#candidates[index]!, { passCount: 0, firstPass, duration: undefined });
    }
  }
}
