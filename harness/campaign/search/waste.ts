/**
 * Predicts whether a seed would be wasted: whether it would end at a finding that is already known, or without a
 * verdict. The model is naive Bayes over a few properties of the plan, such as its types of fault.
 */
import { isRange } from '../../plan/faults/draw.ts';
import { isRestart } from '../space/draw-faults.ts';
import type { Candidate } from '../strategy.ts';

/** Each seed makes all earlier ones count this much less. */
const DECAY_PER_SEED = 0.99;
/** The share of wasted seeds from which the search avoids them. */
const MAX_WASTED_SEED_FRACTION = 0.08;
/** A property counts as neutral until about this many seeds say otherwise. */
const PRIOR_SEEDS = 2;

interface Counts {
  seeds: number;
  wastedSeeds: number;
}

export class WasteTracker {
  readonly #totalCounts: Counts = { seeds: 0, wastedSeeds: 0 };
  readonly #countsByTrait = new Map<string, Counts>();

  get isWasteCommon(): boolean {
    return this.#totalCounts.wastedSeeds > MAX_WASTED_SEED_FRACTION * this.#totalCounts.seeds;
  }

  add(candidate: Candidate, isWasted: boolean): void {
    const properties = candidateTraits(candidate);
    for (const name of properties)
      if (!this.#countsByTrait.has(name)) this.#countsByTrait.set(name, { seeds: 0, wastedSeeds: 0 });
    const update = (counts: Counts, has: boolean): void => {
      counts.seeds = counts.seeds * DECAY_PER_SEED + Number(has);
      counts.wastedSeeds = counts.wastedSeeds * DECAY_PER_SEED + Number(has && isWasted);
    };
    update(this.#totalCounts, true);
    for (const [name, counts] of this.#countsByTrait) update(counts, properties.has(name));
  }

  /** Returns the odds that the candidate's seed is wasted. */
  wasteOddsOf(candidate: Candidate): number {
    const properties = candidateTraits(candidate);
    const all = this.#totalCounts;
    const share = (all.wastedSeeds + 0.5) / (all.seeds + 1);
    const odds = ({ seeds, wastedSeeds }: Counts): number =>
      (wastedSeeds + PRIOR_SEEDS * share) / (seeds - wastedSeeds + PRIOR_SEEDS * (1 - share));
    let result = share / (1 - share);
    for (const [name, counts] of this.#countsByTrait) {
      const lacking = { seeds: all.seeds - counts.seeds, wastedSeeds: all.wastedSeeds - counts.wastedSeeds };
      result *= odds(properties.has(name) ? counts : lacking) / odds(all);
    }
    return result;
  }
}

function candidateTraits({ space, variation, plan }: Candidate): ReadonlySet<string> {
  const { nemesis, system, workload, startup } = plan;
  const options = Object.entries(variation.options).filter(([name]) => !isRange(space.options[name]!));
  return new Set([
    ...(space.variants ?? []),
    ...options.map(([name, value]) => `option ${name} ${value}`),
    ...nemesis.flatMap((entry) => [
      entry.fault === 'do' ? `do ${entry.run}` : entry.fault,
      ...(isRestart(entry.fault) ? ['restart'] : []),
      ...(entry.timing.kind === 'moment' ? [`at ${entry.timing.moment.operation}`] : []),
      ...(entry.timing.kind === 'mark' ? [`on ${entry.timing.mark}`] : []),
    ]),
    ...Object.keys(workload.ops).map((f) => `operation ${f}`),
    `nodes ${system.nodes}`,
    `timeout ${Math.round(Math.log2(workload.opTimeout))}`,
    ...(nemesis.length > 4 ? ['many faults'] : []),
    ...(workload.burst === undefined ? [] : ['burst']),
    ...(startup === undefined ? [] : ['startup']),
  ]);
}
