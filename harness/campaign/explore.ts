/**
 * Runs many seeds of one plan concurrently, each with its own variation, until the seed or time limit is reached, a
 * seed fails or the user interrupts.
 *
 * Results do not depend on thread timing. The strategy that chooses variations (*steering*) learns from outcomes in
 * seed order: seed n is generated from the outcomes of exactly the seeds up to n - `lag`, a distance that keeps the
 * threads busy. After a failure, earlier seeds still run to completion, and only the earliest failing seed is reported.
 */
import { MAX_SEEDS_IN_FLIGHT } from './seeds-in-flight.ts';
import { WHOLE_CAMPAIGN, type Shard } from './shards/shard.ts';
import { ReachedCode } from '../store/coverage/reached-code.ts';
import { isExpected } from '../judge/findings/expectation.ts';
import type { Finding } from '../judge/findings/finding.ts';
import type { KnownSignatures } from '../judge/findings/known.ts';
import type { Plan } from '../plan/index.ts';
import { Coverage } from './report/coverage.ts';
import { Failures } from './report/failures.ts';
import { planOnFallbackHost } from './workers/fallback.ts';
import { VariationCoverage } from './report/variation-coverage.ts';
import { omitPlanPart } from './workers/omissions.ts';
import { folderOf, type JudgedSeed, type SeedOutcome } from './outcome.ts';
import { Search, type MutatorResult } from './search/search.ts';
import type { SearchSpace } from './space/space.ts';
import { freshCandidate, type Candidate, type Strategy } from './strategy.ts';
import { addToTally, EMPTY_TALLY, type Tally } from './report/tally.ts';
import { TraitCounts } from './report/traits/trait-counts.ts';
import { createTraitExtractor } from './report/traits/traits-of.ts';
import { triage, type FinishedSeed, type Triage } from './triage.ts';

const SEED_RANGE = 2 ** 32;
/** The exploration stops after this many failures, since more add no information. */
const MAX_FAILURES = 10_000;
/** It also stops if this many first seeds all end in the same error, such as a missing client library. */
const MAX_INITIAL_CRASHES = 5;

/** Maximum number of seeds listed per reason for an `unknown` verdict. */
const MAX_UNKNOWN_SEEDS_PER_REASON = 10;

const UNKNOWN_VERDICT_FINDING: Finding = { checker: 'verdict', kind: 'unknown', summary: 'unknown' };

/** Runs the plan of one seed, locally or remotely. Never rejects. */
export interface SeedRunner {
  run(plan: Plan, signal: AbortSignal): Promise<SeedOutcome>;
}

export interface ExploreOptions {
  readonly runner: SeedRunner;
  /** The first of the consecutive seeds. */
  readonly firstSeed: number;
  /** Maximum number of seeds across all shards. */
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
  readonly steeringLag?: number;
  /** Signatures of the findings that do not fail the exploration. */
  readonly knownSignatures?: KnownSignatures;
  /** Removes a run folder that the results do not refer to. */
  readonly discard?: (folder: string) => void;
  /** Continue after a failure. */
  readonly keepGoing: boolean;
  readonly signal: AbortSignal;
  /** Marks that the system declares, with their descriptions. */
  readonly marks: { readonly [mark: string]: string };
  /** Called after each finished seed. */
  readonly onSeed?: (progress: ExplorationResult) => void;
  /** Called for each seed that ran on another host than its plan's. */
  readonly onFallback?: (fallback: NonNullable<JudgedSeed['fallback']>) => void;
  /** Called for each seed that ran without its `startup` faults, because its nodes did not become ready with them. */
  readonly onFailedStart?: (seed: number, reason: string) => void;
  /** Saves the plan of a failing seed and returns the file's path. */
  readonly save: (plan: Plan) => string;
  /** Returns the current time in ms. */
  readonly now?: () => number;
}

/** Intermediate or final results of an exploration. */
export interface ExplorationResult {
  readonly tally: Tally;
  readonly coverage: Coverage;
  readonly code: ReachedCode;
  readonly variationCoverage: VariationCoverage;
  /** Covers the seeds that steering has learned from. */
  readonly mutators: readonly MutatorResult[];
  readonly failures: Failures;
  /** Seeds with an `unknown` verdict, grouped by reason. */
  readonly unknownSeeds: Failures;
  /** Seeds with a finding that is known, or that the seed's variant expects. */
  readonly knownFailures: Failures;
  readonly traits: TraitCounts;
}

/** A failing seed that ends the exploration. */
interface FinalFailure {
  readonly place: number;
  readonly candidate: Candidate;
  readonly outcome: FinishedSeed;
  readonly triage: Triage;
}

interface StartedSeed {
  readonly candidate: Candidate;
  /** Undefined while the seed is running. */
  outcome: SeedOutcome | undefined;
}

/** Rejects with `UnexplorableError` if a seed has no valid plan. */
export async function explore(space: SearchSpace, options: ExploreOptions): Promise<ExplorationResult> {
  const {
    runner,
    firstSeed,
    seeds,
    duration,
    jobs,
    steer,
    keepGoing,
    now = () => performance.now(),
  } = options;
  const { index, of } = options.shard ?? WHOLE_CAMPAIGN;
  const coverage = new Coverage(options.marks);
  const code = new ReachedCode();
  const variationCoverage = new VariationCoverage(space);
  const failures = new Failures();
  const unknownSeeds = new Failures(MAX_UNKNOWN_SEEDS_PER_REASON);
  const knownFailures = new Failures(MAX_UNKNOWN_SEEDS_PER_REASON);
  const traits = new TraitCounts(await createTraitExtractor(space, variationCoverage), firstSeed, of);
  const { steeringLag = MAX_SEEDS_IN_FLIGHT, knownSignatures: signatures = new Set() } = options;
  const search = new Search(space, signatures);
  const strategy = options.strategy ?? search;
  const stop = new AbortController();
  const signal = AbortSignal.any([options.signal, stop.signal]);
  /** Running seeds, keyed by their index among all seeds. */
  const running = new Map<number, AbortController>();
  const endings: FinalFailure[] = [];
  const deadline = now() + duration;
  let tally: Tally = EMPTY_TALLY;
  /** Index of the next seed among all seeds. */
  let next = index - 1;
  /** Started seeds that steering has not learned from yet, in seed order. */
  const begun: StartedSeed[] = [];
  let waiting: (() => void)[] = [];
  const wake = (): void => {
    const woken = waiting;
    waiting = [];
    for (const resume of woken) resume();
  };
  signal.addEventListener('abort', wake, { once: true });
  // Avoid `AbortSignal.any` per seed: in Node 20 a signal keeps an entry for each derived signal, up to 2^24.
  const abortRunning = (): void => running.forEach((seedController) => seedController.abort());
  options.signal.addEventListener('abort', abortRunning, { once: true });

  const runSeedLoop = async (): Promise<void> => {
    for (;;) {
      while (begun.length === steeringLag && begun[0]!.outcome === undefined && !signal.aborted)
        await new Promise<void>((resume) => waiting.push(resume));
      if (signal.aborted || next >= seeds || now() >= deadline) return;
      if (begun.length === steeringLag) learn(begun.shift()!);
      const place = next;
      const seed = (firstSeed + place) % SEED_RANGE;
      next += of;
      const candidate = steer ? strategy.candidateFor(seed) : freshCandidate(space, seed);
      const entry: StartedSeed = { candidate, outcome: undefined };
      if (steer) begun.push(entry);
      const seedController = new AbortController();
      running.set(place, seedController);
      const outcome = await runner.run(candidate.plan, seedController.signal);
      running.delete(place);
      entry.outcome = outcome;
      if (outcome.kind !== 'aborted') take(place, candidate, outcome);
      wake();
    }
  };
  await Promise.all(Array.from({ length: Math.min(steeringLag, Math.max(1, jobs)) }, runSeedLoop));
  signal.removeEventListener('abort', wake);
  options.signal.removeEventListener('abort', abortRunning);
  const [ending, ...later] = endings.sort((a, b) => a.place - b.place);
  for (const { outcome } of later) discard(outcome);
  // Which seeds after a failure have finished depends on timing.
  const last =
    ending === undefined ? Infinity : begun.findIndex(({ candidate }) => candidate === ending.candidate);
  begun.slice(0, last + 1).forEach(learn);
  if (ending !== undefined) {
    record(ending.candidate, ending.outcome, ending.triage);
    options.onSeed?.(results());
  }
  return results();

  function take(place: number, candidate: Candidate, outcome: FinishedSeed): void {
    const triaged = triage(outcome, signatures, candidate.space.documentedFindings);
    if (!keepGoing && endsSearch(triaged)) {
      endings.push({ place, candidate, outcome, triage: triaged });
      return end(place);
    }
    record(candidate, outcome, triaged);
    const onlyCrashes = tally.crashed === tally.seeds && tally.seeds >= MAX_INITIAL_CRASHES;
    if (failures.count >= MAX_FAILURES || (onlyCrashes && failures.groups.length === 1)) end(place);
    options.onSeed?.(results());
  }

  /** A timeout proves nothing, so another seed may reveal its cause. A search for an expected finding ends only at one. */
  function endsSearch({ status, failures: found }: Triage): boolean {
    if (status !== 'invalid') return status === 'crashed';
    const { expect, expectedFindings } = space.base;
    return (
      expect === 'valid' || expectedFindings !== undefined || found.some((one) => isExpected(one, space.base))
    );
  }

  /** Stops starting seeds and aborts the running seeds after `place`. */
  function end(place: number): void {
    stop.abort();
    for (const [other, seedController] of running) if (other > place) seedController.abort();
  }

  function record(candidate: Candidate, outcome: FinishedSeed, triaged: Triage): void {
    const {
      plan,
      space: { variants },
    } = candidate;
    const judgedSeed = outcome.kind === 'judged' ? outcome : undefined;
    tally = addToTally(tally, outcome, triaged.status);
    if (judgedSeed !== undefined) {
      if (judgedSeed.fallback !== undefined) options.onFallback?.(judgedSeed.fallback);
      if (judgedSeed.omitted?.part === 'startup') options.onFailedStart?.(plan.seed, judgedSeed.omitted.why);
      coverage.add(judgedSeed.marks);
      traits.addBlocks(code.add(judgedSeed.code ?? []));
      variationCoverage.add(plan, judgedSeed.faults ?? [], variants);
      traits.add(candidate, judgedSeed, triaged);
    }
    const seed = { seed: plan.seed, folder: folderOf(outcome), ...(variants && { variants }) };
    const isRestarted = judgedSeed?.observed?.hasRestart === true;
    const add = (groups: Failures, causes: readonly Finding[], saved?: string): boolean =>
      causes.length > 0 && groups.add(causes, { ...seed, plan: saved }, groups === failures && isRestarted);
    const hosted =
      judgedSeed?.fallback === undefined ? plan : planOnFallbackHost(plan, judgedSeed.fallback.host);
    const executedPlan =
      judgedSeed?.omitted === undefined ? hosted : omitPlanPart(hosted, judgedSeed.omitted.part);
    const isKept = [
      add(failures, triaged.failures, triaged.failures.length > 0 ? options.save(executedPlan) : undefined),
      add(knownFailures, triaged.knownFindings),
      add(
        unknownSeeds,
        triaged.status === 'unknown' ? [judgedSeed?.undecided[0] ?? UNKNOWN_VERDICT_FINDING] : [],
      ),
    ];
    if (!isKept.includes(true)) discard(outcome);
  }

  function discard(outcome: SeedOutcome): void {
    const folder = folderOf(outcome);
    if (folder !== undefined) options.discard?.(folder);
  }

  function learn({ candidate, outcome }: StartedSeed): void {
    if (outcome?.kind === 'judged') strategy.learn(candidate, outcome);
  }

  function results(): ExplorationResult {
    return {
      tally,
      coverage,
      code,
      variationCoverage,
      mutators: search.results,
      failures,
      unknownSeeds,
      knownFailures,
      traits,
    };
  }
}
