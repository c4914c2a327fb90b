/**
 * Predicts what a seed would only repeat. A seed is *wasted* for one or more *reasons*: each finding that it shows, the lack of
 * a verdict, and a storm of messages. Each reason has its own naive Bayes model over the *traits* of a plan, such as its
 * types of fault.
 *
 * For example, a shallow bug breaks a rule in every seed, and a power loss also loses data. One model for both would learn only
 * that all seeds fail. With one for each, the search still draws fewer power losses.
 */
import { signatureOf } from '../../judge/findings/finding.ts';
import { isRange } from '../../plan/faults/draw.ts';
import type { JudgedSeed } from '../outcome.ts';
import { roundOf } from '../space/rounds.ts';
import { isRestart } from '../space/scenarios/scene.ts';
import type { Candidate } from '../strategy.ts';
import { reachedStepLimit } from './step-limits.ts';

/** Each seed makes all earlier ones count this much less. */
const DECAY_PER_SEED = 0.99;
/** The share of wasted seeds from which the search avoids them. */
const MAX_WASTED_SEED_FRACTION = 0.08;
/** A trait counts as neutral until about this many seeds say otherwise. */
const PRIOR_SEEDS = 2;
/** A reason is dropped when its decayed count of seeds falls below this, which keeps the model small in a long campaign. */
const FORGOTTEN_SEEDS = 0.1;
/** A small probability counts too, because a seed has many rounds, and one may end it. */
const RISKIER = { factor: 2, plus: 0.01 } as const;

export function wasteReasonsOf(candidate: Candidate, outcome: JudgedSeed): readonly string[] {
  const { findings, verdict, omitted } = outcome;
  return [
    ...findings.map(signatureOf),
    ...(verdict === 'unknown' || omitted !== undefined ? ['no verdict on the plan'] : []),
    // A valid seed may need its many steps for a burst of operations.
    ...(verdict !== 'valid' && reachedStepLimit(candidate, outcome) ? ['storm'] : []),
  ];
}

/** Returns the rounds of a seed with the reasons that arose in them. Those after the last reason prove nothing, and are left out. */
export function wasteByRound(candidate: Candidate, outcome: JudgedSeed): readonly WastedRound[] {
  const begun = outcome.observed?.roundCount;
  const reasons = wasteReasonsOf(candidate, outcome);
  // `wasteReasonsOf` lists the findings first, so their indexes match `failingRounds`. Any other reason belongs to the last round that began.
  const rounds = reasons.map((_, index) => outcome.failingRounds?.[index] ?? begun ?? 1);
  const length = rounds.length === 0 ? (begun ?? 1) : Math.max(...rounds);
  return Array.from({ length }, (_, index) => ({
    candidate: roundOf(candidate, begun && index + 1),
    reasons: reasons.filter((_, at) => rounds[at] === index + 1),
  }));
}

interface WastedRound {
  readonly candidate: Candidate;
  readonly reasons: readonly string[];
}

type Traits = ReadonlySet<string>;

/** Counts recent seeds, in total and for each trait. */
class SeedCounts {
  total = 0;
  readonly byTrait = new Map<string, number>();

  add(traits: Traits): void {
    this.total++;
    for (const trait of traits) this.byTrait.set(trait, (this.byTrait.get(trait) ?? 0) + 1);
  }

  decay(): void {
    this.total *= DECAY_PER_SEED;
    for (const [trait, count] of this.byTrait) this.byTrait.set(trait, count * DECAY_PER_SEED);
  }

  /** Returns how many seeds agree with `traits` in having or lacking `trait`. */
  agreeingOn(trait: string, traits: Traits): number {
    const having = this.byTrait.get(trait) ?? 0;
    return traits.has(trait) ? having : this.total - having;
  }
}

export class WasteTracker {
  readonly #allSeeds = new SeedCounts();
  readonly #seedsByReason = new Map<string, SeedCounts>();
  #seedCount = 0;
  #wastedCount = 0;

  get isWasteCommon(): boolean {
    return this.#wastedCount > MAX_WASTED_SEED_FRACTION * this.#seedCount;
  }

  /** For the models, each round of a seed counts like a seed of its own. */
  add(rounds: readonly WastedRound[]): void {
    const isWasted = rounds.some(({ reasons }) => reasons.length > 0);
    this.#seedCount = this.#seedCount * DECAY_PER_SEED + 1;
    this.#wastedCount = this.#wastedCount * DECAY_PER_SEED + Number(isWasted);
    for (const seeds of [this.#allSeeds, ...this.#seedsByReason.values()]) seeds.decay();
    for (const { candidate, reasons } of rounds) {
      const traits = candidateTraits(candidate);
      this.#allSeeds.add(traits);
      for (const reason of new Set(reasons))
        this.#seedsByReason.getOrInsertComputed(reason, () => new SeedCounts()).add(traits);
    }
    for (const [reason, { total }] of this.#seedsByReason)
      if (total < FORGOTTEN_SEEDS) this.#seedsByReason.delete(reason);
  }

  /** Returns whether `one` is much more likely than `other` to repeat some reason. */
  isRiskier(one: Candidate, other: Candidate): boolean {
    const traits = candidateTraits(one);
    const otherTraits = candidateTraits(other);
    return this.#seedsByReason
      .values()
      .some(
        (seeds) =>
          probabilityOf(seeds, this.#allSeeds, traits) >
          RISKIER.factor * probabilityOf(seeds, this.#allSeeds, otherTraits) + RISKIER.plus,
      );
  }

  /** Returns the expected number of earlier reasons that the candidate's seed would repeat. */
  expectedRepeatsOf(candidate: Candidate): number {
    const traits = candidateTraits(candidate);
    return [...this.#seedsByReason.values()].reduce(
      (sum, seeds) => sum + probabilityOf(seeds, this.#allSeeds, traits),
      0,
    );
  }
}

/** Returns the probability that a seed with `traits` ends like the seeds in `wasted`. */
function probabilityOf(wasted: SeedCounts, all: SeedCounts, traits: Traits): number {
  const share = wasted.total / all.total;
  // If every seed so far was wasted for this reason, no trait can predict it, and the odds would be infinite.
  if (share >= 1) return 1;
  const oddsAmong = (seeds: number, wastedSeeds: number): number =>
    (wastedSeeds + PRIOR_SEEDS * share) / (seeds - wastedSeeds + PRIOR_SEEDS * (1 - share));
  const overall = share / (1 - share);
  let odds = overall;
  for (const trait of all.byTrait.keys())
    odds *= oddsAmong(all.agreeingOn(trait, traits), wasted.agreeingOn(trait, traits)) / overall;
  return 1 - 1 / (1 + odds);
}

function candidateTraits({ space, variation, plan }: Candidate): Traits {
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
