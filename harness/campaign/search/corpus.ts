/** Counts the seeds that reached each feature, and keeps those that reached rare ones as parents for later seeds. */
import type { Random } from '../../../nemesis/random.ts';
import { pick } from '../../plan/faults/draw.ts';
import type { Candidate } from '../strategy.ts';
import type { Feature } from './feedback.ts';

/** A feature is rare if only one seed has reached it, or at most this share of the seeds. */
const RARE_FEATURE_FRACTION = 0.2;
const MAX_KEPT_FEATURES = 32;
/** One unusual run reaches many new features, which must not displace all other parents. */
const MAX_FEATURES_PER_KIND = 3;
const MAX_PARENTS_PER_FEATURE = 4;
/** A program may put data into its log templates or file names. */
const MAX_COUNTED_FEATURES = 500_000;

/** What an earlier campaign has counted weighs as much as this many seeds. */
const EARLIER_SEEDS = 50;
const MAX_SAVED_FEATURES = 10_000;

/** The share of the seeds that reached each feature. */
export type FeatureShares = { readonly [feature: string]: number };

export interface ParentSeed {
  readonly candidate: Candidate;
  /** The rare feature for which the seed was kept. */
  readonly feature: Feature;
  /** Whether another run of the plan would be the same run. */
  readonly isRepeatable: boolean;
  /** Whether an earlier campaign had kept the seed. */
  readonly isEarlier?: boolean;
}

const featureKey = ({ kind, name }: Feature): string => `${kind} ${name}`;

export class Corpus {
  readonly #seedCountByFeature = new Map<string, number>();
  /** By feature, the least recently reached first. */
  readonly #parents = new Map<string, readonly ParentSeed[]>();
  #seedCount = 0;

  /** With the shares of an earlier campaign, the first seeds can already tell rare features from common ones. */
  constructor(earlier: FeatureShares = {}) {
    for (const [key, share] of Object.entries(earlier)) {
      this.#seedCountByFeature.set(key, Math.max(1, Math.round(share * EARLIER_SEEDS)));
      this.#seedCount = EARLIER_SEEDS;
    }
  }

  /** Leaves out features too rare to count in the next campaign. */
  get shares(): FeatureShares {
    const common = [...this.#seedCountByFeature]
      .filter(([, seeds]) => seeds * EARLIER_SEEDS >= this.#seedCount)
      .sort(([, a], [, b]) => b - a)
      .slice(0, MAX_SAVED_FEATURES);
    return Object.fromEntries(common.map(([key, seeds]) => [key, Math.min(1, seeds / this.#seedCount)]));
  }

  /** The latest parent of each rare feature, the rarest first. */
  get parents(): readonly Candidate[] {
    const rarestFirst = [...this.#parents].sort(
      ([a], [b]) => this.#countSeedsWithFeature(a) - this.#countSeedsWithFeature(b),
    );
    return [...new Set(rarestFirst.map(([, parents]) => parents.at(-1)!.candidate))];
  }

  /** Counts the features of a seed. Returns their novelty: 1 for each new one, and less for each rare one. */
  recordFeatures(features: readonly Feature[]): number {
    this.#seedCount++;
    let novelty = 0;
    for (const feature of features) {
      const key = featureKey(feature);
      const seeds = (this.#seedCountByFeature.get(key) ?? 0) + 1;
      if (seeds === 1 && this.#seedCountByFeature.size >= MAX_COUNTED_FEATURES) continue;
      this.#seedCountByFeature.set(key, seeds);
      if (this.#isRare(key)) novelty += 1 / seeds;
    }
    for (const key of this.#parents.keys()) if (!this.#isRare(key)) this.#parents.delete(key);
    return novelty;
  }

  /** Keeps a counted seed for the rarest of its features. Returns whether it has a rare one. */
  keepSeed(seed: Omit<ParentSeed, 'feature'>, features: readonly Feature[]): boolean {
    const rare = features
      .filter((feature) => this.#isRare(featureKey(feature)))
      .sort(
        (a, b) => this.#countSeedsWithFeature(featureKey(a)) - this.#countSeedsWithFeature(featureKey(b)),
      );
    for (const kind of new Set(rare.map((feature) => feature.kind))) {
      const all = rare.filter((feature) => feature.kind === kind);
      const rarest = all.filter(
        (feature) =>
          this.#countSeedsWithFeature(featureKey(feature)) ===
          this.#countSeedsWithFeature(featureKey(all[0]!)),
      );
      // Each mark is a state that somebody found worth a name.
      for (const feature of kind === 'mark' ? all : evenlySpaced(rarest, MAX_FEATURES_PER_KIND)) {
        const key = featureKey(feature);
        const parents = [...(this.#parents.get(key) ?? []), { ...seed, feature }];
        this.#parents.delete(key);
        this.#parents.set(key, parents.slice(-MAX_PARENTS_PER_FEATURE));
      }
    }
    while (this.#parents.size > MAX_KEPT_FEATURES) {
      const keys = [...this.#parents.keys()];
      this.#parents.delete(
        keys.reduce((a, b) => (this.#countSeedsWithFeature(b) > this.#countSeedsWithFeature(a) ? b : a)),
      );
    }
    return rare.length > 0;
  }

  /** Picks a rare feature, and then one of the parents that reached it. */
  pick(random: Random, suits: (parent: ParentSeed) => boolean = () => true): ParentSeed | undefined {
    const eligibleParents = [...this.#parents.values()]
      .map((all) => all.filter(suits))
      .filter(({ length }) => length > 0);
    return eligibleParents.length === 0 ? undefined : pick(pick(eligibleParents, random), random);
  }

  #countSeedsWithFeature(key: string): number {
    return this.#seedCountByFeature.get(key) ?? Infinity;
  }

  #isRare(key: string): boolean {
    return this.#countSeedsWithFeature(key) <= Math.max(1, RARE_FEATURE_FRACTION * this.#seedCount);
  }
}

/** Returns up to `count` evenly spaced items. */
function evenlySpaced<T>(items: readonly T[], count: number): readonly T[] {
  if (items.length <= count) return items;
  return Array.from({ length: count }, (_, nth) => items[Math.floor(((nth + 0.5) * items.length) / count)]!);
}
