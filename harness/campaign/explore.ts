/**
 * The campaign of a plan. Each seed has its own variation, which a search chooses from what earlier seeds have reached
 * (*steering*). It ends at the seed or time limit, at the earliest failing seed, or when the user interrupts it.
 */
import { resolveExecutionMode } from '../hosts/execution.ts';
import { isSimulator } from '../hosts/registry.ts';
import { isExpected } from '../judge/findings/expectation.ts';
import { matchesAnySignature, signatureOf } from '../judge/findings/finding.ts';
import type { KnownSignatures } from '../judge/findings/known.ts';
import type { Catalogue, Plan } from '../plan/index.ts';
import { ReachedCode } from '../store/coverage/reached-code.ts';
import { runCampaign, type CampaignResults, type CountedCase } from './campaign.ts';
import { whyExplorationStops } from './stop-rules.ts';
import { CarryOver } from './folder/carry-over.ts';
import type { SavedCorpus } from './folder/corpus-file.ts';
import type { Journal } from './folder/journal.ts';
import type { JudgedSeed, PlanSubject, SeedOutcome } from './outcome.ts';
import { addCost, NO_COST, type SeedCost } from './report/cost.ts';
import { Coverage } from './report/coverage.ts';
import type { EarlierFinding, EarlierReport } from './report/report.ts';
import { SituationCoverage, type CoveredSituation } from './report/situation-coverage.ts';
import { TraitCounts } from './report/traits/trait-counts.ts';
import { createTraitExtractor } from './report/traits/traits-of.ts';
import { VariationCoverage } from './report/variation-coverage.ts';
import { Budget } from './search/budget.ts';
import type { PaceReport } from './search/pace.ts';
import { withoutConsequences } from './search/consequences.ts';
import type { MutatorResult } from './report/mutator-results.ts';
import { Search } from './search/search.ts';
import { MAX_SEEDS_IN_FLIGHT } from './seeds-in-flight.ts';
import { placeInCampaign, seedAt, WHOLE_CAMPAIGN, type Shard } from './shards/shard.ts';
import { roundOf } from './space/rounds.ts';
import { restoreCandidate, saveCandidate } from './space/saved-candidate.ts';
import type { SearchSpace } from './space/space.ts';
import {
  freshCandidate,
  goingPastFindings,
  repeatPlanAsSeed,
  type Candidate,
  type Strategy,
} from './strategy.ts';
import { triage, type Triage } from './triage.ts';
import { planOnFallbackHost } from './workers/fallback.ts';
import { omitPlanPart } from './workers/omissions.ts';
import { addExposure, withSeed, type Exposure } from './report/history/course.ts';

/** The parents of an earlier campaign take at most this many seeds, and at most half of all. */
const MAX_EARLIER_PARENTS = 64;

export interface ExploreOptions {
  readonly runner: PlanSubject;
  /** The first of the consecutive seeds. */
  readonly firstSeed: number;
  /** Maximum number of seeds across all shards, besides those that rerun earlier findings. */
  readonly seeds: number;
  /** The shard to run. Defaults to all seeds. */
  readonly shard?: Shard;
  /** Wall time in ms after which no new seed starts. */
  readonly duration: number;
  /** Number of seeds that run concurrently. */
  readonly jobs: number;
  readonly steer: boolean;
  /** Replaces the default steering. */
  readonly strategy?: Strategy;
  /** Number of seeds that may start before steering has learned from the first of them. Defaults to `MAX_SEEDS_IN_FLIGHT`. */
  readonly steeringLag?: number | undefined;
  /** Signatures of the findings that do not fail the exploration. */
  readonly knownSignatures?: KnownSignatures;
  readonly journal?: Journal;
  /** The corpus of the campaign to start from, and the catalogue that validates its cases. */
  readonly earlier?: { readonly corpus: SavedCorpus; readonly catalogue: Catalogue } | undefined;
  /** Called when the earlier findings have been rerun. */
  readonly onRerun?: (findings: readonly EarlierFinding[]) => void;
  /** Removes a run folder that the results do not refer to. */
  readonly discard?: (folder: string) => void;
  /** Continue after a failure. */
  readonly keepGoing: boolean;
  readonly signal: AbortSignal;
  /** Marks that the system declares, with their descriptions. */
  readonly marks: { readonly [mark: string]: string };
  /** Called after each finished seed. */
  readonly onSeed?: (progress: ExplorationResult) => void;

  /** Saves the plan of a failing seed and returns the file's path. */
  readonly save: (plan: Plan) => string;
  /** Returns the current time in ms. */
  readonly now?: () => number;
}

/** Intermediate or final results of an exploration. */
export interface ExplorationResult extends CampaignResults {
  readonly coverage: Coverage;
  readonly code: ReachedCode;
  readonly variationCoverage: VariationCoverage;
  readonly traits: TraitCounts;
  /** False while seeds of earlier findings are still to run. */
  readonly areRerunsDone?: boolean;
}

export interface FinishedExploration extends ExplorationResult {
  readonly mutators: readonly MutatorResult[];
  readonly exposure: Exposure | undefined;
  /** The sum of the seeds that have run since the campaign was started or resumed. */
  readonly cost: SeedCost;
  /** The rules of consensus that applied in no seed of a JavaScript system. */
  readonly uncheckedInvariants: JudgedSeed['uncheckedInvariants'];
  readonly pace: PaceReport | undefined;
  readonly situations: readonly CoveredSituation[];
  readonly earlier: EarlierReport | undefined;
  readonly corpus: Omit<SavedCorpus, 'command' | 'subject'>;
}

/** Rejects with `UnexplorableError` if a seed has no valid plan. */
export async function explore(space: SearchSpace, options: ExploreOptions): Promise<FinishedExploration> {
  const { runner, firstSeed, steer, keepGoing, journal, earlier, shard = WHOLE_CAMPAIGN } = options;
  const { knownSignatures = new Set() } = options;
  const variationCoverage = new VariationCoverage(space);
  const traits = new TraitCounts(await createTraitExtractor(space, variationCoverage), firstSeed, shard.of);
  const situations = new SituationCoverage(space);
  const observed = {
    coverage: new Coverage(options.marks),
    code: new ReachedCode(),
    variationCoverage,
    traits,
  };
  const steeringSignatures = journal === undefined ? knownSignatures : new Set(journal.head.known);
  const search = new Search(space, steeringSignatures, undefined, earlier?.corpus.features);
  const strategy = options.strategy ?? search;
  const restore = (saved: unknown): Candidate | undefined =>
    restoreCandidate(saved, space, earlier!.catalogue);
  const carryOver = new CarryOver(earlier?.corpus.findings ?? [], { save: saveCandidate, restore }, shard);
  const { allReruns, reruns } = carryOver;
  const parents = (earlier && steer ? earlier.corpus.parents : [])
    .flatMap((saved) => restore(saved) ?? [])
    .slice(0, Math.min(MAX_EARLIER_PARENTS, Math.floor(options.seeds / 2)));
  let seedCount = 0;
  let exposure: Exposure | undefined;
  let cost = NO_COST;
  let unchecked: JudgedSeed['uncheckedInvariants'];

  function candidateAt(index: number): Candidate | undefined {
    const place = placeInCampaign(shard, index);
    if (place >= allReruns.length + options.seeds) return undefined;
    const seed = seedAt(firstSeed, place);
    const carried = allReruns[place] ?? parents[place - allReruns.length];
    if (carried === undefined) return steer ? strategy.candidateFor(seed) : unsteeredCandidate(seed);
    const candidate = { ...carried, plan: repeatPlanAsSeed(carried.plan, seed) };
    return search.adopt(candidate, place < allReruns.length ? 'finding' : 'parent');
  }

  /** Such a seed must not depend on what earlier ones have found, so even the first goes on past a violation. */
  function unsteeredCandidate(seed: number): Candidate {
    const candidate = new Budget().complete(space, seed, (fitted) => ({
      candidate: freshCandidate(fitted, seed),
    }));
    return keepGoing ? goingPastFindings(candidate, space) : candidate;
  }

  function observe(counted: CountedCase<Candidate, JudgedSeed>): void {
    const { index, testCase: candidate, outcome } = counted;
    seedCount = (index + 1) * shard.of;
    carryOver.add(counted);
    if (index === reruns.length - 1) options.onRerun?.(carryOver.rerunFindings);
    if (outcome.kind !== 'judged') return;
    const { plan } = candidate;

    exposure = addExposure(exposure, outcome.course && withSeed(outcome.course, plan.seed));
    if ((outcome.uncheckedInvariants?.length ?? Infinity) < (unchecked?.length ?? Infinity))
      unchecked = outcome.uncheckedInvariants;
    observed.coverage.add(outcome.marks);
    if (outcome.observed !== undefined) situations.add(outcome.observed);
    traits.addBlocks(observed.code.add(outcome.code ?? [], outcome.observed?.firstDisruption));
    observed.code.add(outcome.sources ?? []);
    variationCoverage.add(plan, outcome.faults ?? [], candidate.space.variants);
    traits.add(candidate, outcome, counted);
  }

  const earlierSignatures = new Set(earlier?.corpus.findings.map(signatureOf));

  /** A finding that is expected, known or from an earlier campaign stays, or it would be reported as gone. */
  async function runSeed({ plan, space: own }: Candidate, signal: AbortSignal): Promise<SeedOutcome> {
    const outcome = await runner.run(plan, signal);
    if (outcome.kind === 'judged') cost = addCost(cost, outcome.cost);
    if (outcome.kind !== 'judged' || plan.onViolation === 'stop' || plan.expect !== 'valid') return outcome;
    const { failures } = triage(outcome, knownSignatures, own.documentedFindings);
    return withoutConsequences(
      outcome,
      (finding) => failures.includes(finding) && !matchesAnySignature(finding, earlierSignatures),
    );
  }

  const { steeringLag = MAX_SEEDS_IN_FLIGHT } = options;
  // The lag of a simulation suits any number of jobs. It starts small, so that a short campaign is steered too.
  const lagAt = (index: number): number =>
    space.isProgram && !isSimulator(space.base.host)
      ? steeringLag
      : Math.min(steeringLag, 4 + Math.floor(index / 2));

  const results = await runCampaign<Candidate, JudgedSeed>({
    ...options,
    knownSignatures,
    subject: { run: runSeed },
    strategy: {
      caseAt: candidateAt,
      required: reruns.length,
      learning: steer ? { lagAt, learn: strategy.learn.bind(strategy) } : undefined,
    },
    documentedFindings: (candidate) => candidate.space.documentedFindings,
    describe({ testCase, outcome }) {
      const { seed, scenarios } =
        outcome.kind === 'judged' ? roundOf(testCase, outcome.observed?.roundCount).plan : testCase.plan;
      const { variants } = testCase.space;
      return { seed, ...(variants && { variants }), ...(scenarios && { scenarios }) };
    },
    savePlan: ({ testCase: { plan }, outcome }) =>
      options.save(outcome.kind === 'judged' ? planToSave(plan, outcome, keepGoing) : plan),
    restartOf: (outcome) => outcome.observed?.restart,
    endsAt: (triaged) => !keepGoing && endsSearch(triaged, space.base),
    isOver: ({ tally, failures }) =>
      whyExplorationStops({ tally, signatures: failures.groups.length, isShard: shard.of > 1 }) !== undefined,
    onCase(counted, soFar) {
      observe(counted);
      options.onSeed?.({ ...soFar, ...observed, areRerunsDone: counted.index >= reruns.length - 1 });
    },
  });
  return {
    ...results,
    ...observed,
    mutators: search.results,
    uncheckedInvariants: unchecked?.length ? unchecked : undefined,
    exposure,
    cost,
    pace: search.pace.reportFor(space),
    situations: situations.items,
    earlier: earlier && { findings: carryOver.earlierFindings, parents: search.earlierParents },
    corpus: {
      isShard: shard.of > 1,
      nextSeed: seedAt(firstSeed, seedCount),
      findings: carryOver.findings,
      // A campaign that ends early must not lose the parents that it had no time for.
      parents: [
        ...search.corpus.parents,
        ...parents.filter((_, nth) => allReruns.length + nth >= seedCount && shard.index === 1),
      ].map(saveCandidate),
      features: search.corpus.shares,
    },
  };
}

/**
 * A timeout proves nothing, so another seed may reveal its cause, unless it names the user's code. A search for an expected
 * finding ends only at one.
 */
function endsSearch({ status, failures }: Triage, plan: Plan): boolean {
  if (status === 'hung') return failures[0]?.place !== undefined;
  if (status !== 'invalid') return status === 'crashed';
  const { expect, expectedFindings } = plan;
  return (
    expect === 'valid' || expectedFindings !== undefined || failures.some((one) => isExpected(one, plan))
  );
}

/**
 * A simulated seed is judged at its end, and one in real time may run on while it is judged. A plan that stops at the first
 * violation would not reach their later findings. Other deterministic seeds have stopped just as their plan will.
 */
function planToSave(plan: Plan, outcome: JudgedSeed, keepGoing: boolean): Plan {
  const executed = planAsExecuted(plan, outcome);
  const stopsAlike = resolveExecutionMode(executed).isDeterministic && !isSimulator(executed.host);
  return keepGoing && outcome.findings.length > 1 && !stopsAlike
    ? { ...executed, onViolation: 'continue' }
    : executed;
}

function planAsExecuted(plan: Plan, { fallback, omitted, fromCopy }: JudgedSeed): Plan {
  const started = fromCopy === false ? { ...plan, fromCopy: undefined } : plan;
  const hosted = fallback === undefined ? started : planOnFallbackHost(started, fallback.host);
  return omitted === undefined ? hosted : omitPlanPart(hosted, omitted.part);
}
