/** The choices that each seed makes about holds. No single policy finds every kind of race. */
import type { Random } from '../../../nemesis/random.ts';
import { MILLISECOND } from '../../world/clock.ts';

/**
 *  - `counted`: some sites each hold one thread, at one of their first passes. Finds what goes wrong in later rounds.
 *  - `dense`: a large share of the sites holds threads. Finds races that need several orderings at once.
 *  - `sparse`: a few sites hold every thread. Finds races that the next thread in the same code would repair.
 *  - `overtaken`: one thread at a time waits until the others have had time to finish. Finds lost wake-ups and late starts.
 *  - `periodic`: sites are drawn anew again and again, and one thread is held at a time. Reaches all of a long run.
 *  - `frequent`: like `periodic`, with few sites that change quickly. Reaches the code that runs for every request.
 *  - `slow`: one thread at a time is as late as on an overloaded machine. Finds timeouts and sleeps that are too short.
 */
export type PolicyName = 'counted' | 'dense' | 'sparse' | 'overtaken' | 'periodic' | 'frequent' | 'slow';

/** The passes at which a site holds a thread. */
export type FiringPasses = 'first' | 'early' | 'late' | 'half' | 'every';

export interface HoldPolicy {
  readonly name: PolicyName;
  /** `memory` includes the `sync` sites. */
  readonly kind: 'sync' | 'memory';
  /** In [0, 1): from the densest to the sparsest choice of sites that the policy makes. */
  readonly sparseness: number;
  /** In (0, 1]: how far the sites reach from the program's own code into its linked libraries. */
  readonly reach: number;
  readonly firing: FiringPasses;
  /** The range of durations, in ns. */
  readonly shortest: number;
  readonly longest: number;
  /** Whether all holds at one site have the same duration, which orders the sites among each other. */
  readonly hasSiteDurations: boolean;
  /**
   * The threads that are never held. They then run on at full speed, instead of being delayed as much as the others.
   * A hold in a thread that creates workers lets each of them finish before the next one starts.
   */
  readonly spared: 'none' | 'creators' | 'half';
  /** Whether new threads and the exit of the process are delayed too. */
  readonly delaysThreads: boolean;
  /** The least time for which drawn sites stay, in ns. */
  readonly period: number;
  /** Whether sites also stay until the program has done as much work as they have caused, which an idle server has not. */
  readonly awaitsWork: boolean;
  /** About how many pages of a file a periodic draw may patch. */
  readonly patchedPages: number;
  /** See `HoldSource.pause`. */
  readonly pause: number | undefined;
}

const COMMAND_POLICIES = [
  undefined,
  'counted',
  'counted',
  'dense',
  'dense',
  'dense',
  'sparse',
  'sparse',
  'sparse',
  'overtaken',
  'periodic',
  'periodic',
] as const;
/** A server runs for seconds, and must keep up with its clients and its peers. */
const NODE_POLICIES = [undefined, 'periodic', 'frequent'] as const;
/** A node is held for at most a tenth of the time. */
const NODE_PAUSE_FACTOR = 9;
/** In sites. */
const MIN_ELIGIBLE_SITES = 256;
const RANDOM_RESOLUTION = 1 << 20;
const MICROSECOND = 1000;

export const randomFraction = (random: Random): number => random.int(RANDOM_RESOLUTION) / RANDOM_RESOLUTION;
/** Maps a number in [0, 1) to [least, most), so that each order of magnitude is equally likely. */
export const interpolateLogarithmically = (min: number, max: number, at: number): number =>
  min * (max / min) ** at;

/** Returns undefined for a seed without holds. */
export function drawPolicy(
  random: Random,
  isForNodes: boolean,
  slowsThreads = false,
): HoldPolicy | undefined {
  const pick = <Choice>(choices: readonly Choice[]): Choice => choices[random.int(choices.length)] as Choice;
  const name =
    slowsThreads && random.int(3) > 0
      ? 'slow'
      : pick<PolicyName | undefined>(isForNodes ? NODE_POLICIES : COMMAND_POLICIES);
  if (name === undefined) return undefined;
  const upTo = (choices: readonly number[], range: number): Pick<HoldPolicy, 'shortest' | 'longest'> => {
    const longest = pick(choices) * MILLISECOND;
    return { shortest: longest / range, longest };
  };
  const common = {
    name,
    kind: pick(['sync', 'memory'] as const),
    sparseness: randomFraction(random),
    reach: name === 'periodic' || name === 'frequent' ? 1 : Math.min(1, 2 * randomFraction(random)),
    hasSiteDurations: false,
    spared: pick(['none', 'creators', 'creators', 'half'] as const),
    delaysThreads: false,
    awaitsWork: isForNodes,
    patchedPages: isForNodes ? 64 : 512,
    period: 1000 * MILLISECOND,
    pause: undefined,
  };
  switch (name) {
    case 'counted':
      return { ...common, firing: 'late', ...upTo([1, 10, 100], 100) };
    case 'dense':
      return {
        ...common,
        firing: pick(['first', 'early', 'half', 'every'] as const),
        ...upTo([1, 10, 10, 100], 100),
        hasSiteDurations: random.int(3) === 0,
        delaysThreads: random.int(2) === 0,
      };
    case 'sparse':
      return {
        ...common,
        kind: 'memory',
        firing: 'every',
        ...upTo([10], 10),
        hasSiteDurations: random.int(2) === 0,
        delaysThreads: random.int(2) === 0,
      };
    case 'overtaken':
      return {
        ...common,
        kind: pick(['sync', 'sync', 'memory'] as const),
        firing: pick(['first', 'first', 'early'] as const),
        ...upTo([20], 1),
        reach: 1,
        spared: 'none',
        pause: 0,
      };
    case 'slow':
      // A little more than 10 and 100 ms, because timeouts are round numbers.
      return {
        ...common,
        kind: pick(['sync', 'sync', 'memory'] as const),
        firing: pick(['first', 'first', 'early', 'late'] as const),
        shortest: pick([11, 11, 105]) * MILLISECOND,
        longest: 110 * MILLISECOND,
        spared: 'none',
        delaysThreads: random.int(2) === 0,
        pause: 0,
      };
    case 'frequent': {
      const durations = upTo([5, 10, 20], 10);
      // About as long as the pause after an average hold.
      return {
        ...common,
        firing: 'first',
        ...durations,
        period: 4 * durations.longest,
        pause: NODE_PAUSE_FACTOR,
      };
    }
    case 'periodic':
      return isForNodes
        ? {
            ...common,
            firing: 'first',
            ...upTo([2, 10, 20], 10),
            period: 250 * MILLISECOND,
            pause: NODE_PAUSE_FACTOR,
          }
        : {
            ...common,
            firing: 'early',
            ...upTo([20], 10),
            period: 50 * MILLISECOND,
            pause: pick([0, 1 / 2, 1]),
          };
  }
}

/**
 * Returns the sites within the policy's reach. Linkers put a program's own code first, and Go puts it last. Without this
 * preference, holds in a test framework or in a statically linked library would crowd out the few that matter.
 */
export function eligibleSites({ reach }: HoldPolicy, sites: Uint32Array, isGo: boolean): Uint32Array {
  if (sites.length <= MIN_ELIGIBLE_SITES) return sites;
  const count = Math.round(interpolateLogarithmically(MIN_ELIGIBLE_SITES, sites.length, reach));
  return isGo ? sites.subarray(-count) : sites.subarray(0, count);
}

/** Returns which share of a file's `count` sites is armed. */
export function armedSiteFraction({ name, sparseness }: HoldPolicy, count: number): number {
  switch (name) {
    case 'counted':
      return Math.min(1, interpolateLogarithmically(4096, 16, sparseness) / count);
    case 'dense':
      return 1 / interpolateLogarithmically(1, Math.max(8, count / 64), sparseness);
    case 'overtaken':
      return 1 / interpolateLogarithmically(1, 8, sparseness);
    case 'sparse':
    case 'slow':
      return 1 / interpolateLogarithmically(3, Math.max(12, count / 64), sparseness);
    case 'periodic':
    case 'frequent':
      return (
        1 /
        interpolateLogarithmically(
          Math.min(16, Math.max(1, count / 64)),
          Math.min(64, Math.max(4, count / 16)),
          sparseness,
        )
      );
  }
}

export function drawDuration({ shortest, longest }: HoldPolicy, random: Random): number {
  return (
    Math.round(interpolateLogarithmically(shortest, longest, randomFraction(random)) / MICROSECOND) *
    MICROSECOND
  );
}

export function policyText({ name, kind, longest }: HoldPolicy): string {
  return `${name}, ${kind} sites, up to ${longest / MILLISECOND} ms`;
}
