/** Counts the seeds that reached each feature, and keeps those that reached rare ones as parents for later seeds. */
import type { Random } from '../../../nemesis/random.ts';
import { pick } from '../../plan/faults/draw.ts';
import type { Candidate } from '../strategy.ts';
import type { Feature } from './feedback.ts';

/** A feature is rare if only one seed has reached it, or at most this share of the seeds. */
const RARE_FEATURE_FRACTION = 0.2;
const MAX_KEPT_FEATURES = 32;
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
    const keys = [...this.#parents.keys()].sort(this.#byRarity);
    return [...new Set(keys.map((key) => this.#parents.get(key)!.at(-1)!.candidate))];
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

  /** Stores a seed as a parent if it reached a rare feature, and returns whether it did. Call `recordFeatures` first. */
  keepSeed(seed: Omit<ParentSeed, 'feature'>, features: readonly Feature[]): boolean {
    const rare = features
      .filter((feature) => this.#isRare(featureKey(feature)))
      .sort((a, b) => this.#byRarity(featureKey(a), featureKey(b)));
    // Each mark is a state that somebody found worth a name. One unusual run's other features would displace all parents.
    for (const feature of rare.filter(({ kind }, rank) => kind === 'mark' || rank === 0)) {
      const key = featureKey(feature);
      const parents = [...(this.#parents.get(key) ?? []), { ...seed, feature }];
      this.#parents.delete(key);
      this.#parents.set(key, parents.slice(-MAX_PARENTS_PER_FEATURE));
    }
    const keys = [...this.#parents.keys()].reverse().sort(this.#byRarity);
    for (const key of keys.slice(MAX_KEPT_FEATURES)) this.#parents.delete(key);
    return rare.length > 0;
  }

  /** Picks a rare feature, and then one of the parents that reached it. */
  pick(random: Random, suits: (parent: ParentSeed) => boolean = () => true): ParentSeed | undefined {
    const eligibleParents = [...this.#parents.values()]
      .map((all) => all.filter(suits))
      .filter(({ length }) => length > 0);
    return eligibleParents.length === 0 ? undefined : pick(pick(eligibleParents, random), random);
  }

  readonly #byRarity = (a: string, b: string): number => this.#seedsWith(a) - this.#seedsWith(b);

  #seedsWith(key: string): number {
    return this.#seedCountByFeature.get(key) ?? Infinity;
  }

  #isRare(key: string): boolean {
    return this.#seedsWith(key) <= Math.max(1, RARE_FEATURE_FRACTION * this.#seedCount);
  }
}
