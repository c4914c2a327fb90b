/**
 * Finds the factors that a failure needs. One failing run without a factor shows that it is unnecessary. One passing run
 * shows nothing, because any change gives another schedule. So the factors that remain after a reduction are tested with
 * new seeds, in pairs of runs that differ only in the factor.
 */
import { addBranch } from '../../../nemesis/branching.ts';
import type { FailureTally, WhyFactor } from '../../store/why.ts';
import type { Experiments } from './experiments.ts';
import { addToTally, failsMoreOften, NO_RUNS } from './significance.ts';
import type { CandidateRunner, Factor, Failure, Observation } from './target.ts';
import { mapConcurrently } from '../recording/concurrently.ts';
import type { BranchableCase } from '../recording/recording.ts';

/** The runs of a candidate in a reduction, the failures on which "necessary" should rest, and the most pairs of a test. */
const RUN_COUNTS = {
  cheap: { tries: 4, failures: 20, pairs: 400 },
  costly: { tries: 2, failures: 5, pairs: 40 },
} as const;
/** If more factors of a kind remain, the reduction was cut short, and tests would not finish either. */
const MAX_TESTED_FACTORS = 8;
/** A fault that waits for a moment holds its node for a few ms before it starts. */
const TRIGGER_LEAD_TIME_MS = 10;
const SINGLE_FAILURE_TALLY: FailureTally = { runs: 1, failed: 1 };

interface FactorTest<Case> {
  readonly factor: Factor<Case>;
  readonly context: Case;
  /** Set if the context may not fail with other seeds at all. The test is then given up early. */
  readonly isRetest?: boolean;
  /** The times at which the pairs may branch, the best first. Both runs must be the same until then. */
  times: readonly number[];
  pairs: number;
  /** See `WhyFactor.leadsTo`. */
  leadsTo?: string;
  with: FailureTally;
  without: FailureTally;
}

export async function necessaryFactors<Case extends BranchableCase>(
  experiments: Experiments<Case>,
  original: Failure<Case>,
): Promise<WhyFactor[]> {
  const { reducers, settings, isDeterministic } = experiments.target;
  const results: WhyFactor[] = [];
  const testedFactors: Factor<Case>[] = [];
  let failure = original;
  experiments.beginPhase('removing what the failure does not need', 0.6);
  for (const reduce of reducers) {
    const {
      keptFactors,
      removedFactors,
      failure: reduced,
    } = await reduce(failure, createAttempt(experiments));
    failure = reduced;
    results.push(...removedFactors.map((factor) => factorResult(factor, NO_RUNS, SINGLE_FAILURE_TALLY)));
    if (keptFactors.length <= MAX_TESTED_FACTORS) testedFactors.push(...keptFactors);
    else results.push(...keptFactors.map((factor) => factorResult(factor, NO_RUNS, NO_RUNS)));
  }
  const testOf = (factor: Factor<Case>, context: Case): FactorTest<Case> => {
    const { at = 0 } = factor;
    const times = isDeterministic ? [...new Set([at, Math.max(0, at - TRIGGER_LEAD_TIME_MS), 0])] : [0];
    return { factor, context, times, pairs: 0, with: NO_RUNS, without: NO_RUNS };
  };
  const remaining = testedFactors.map((factor) => testOf(factor, failure.case));
  // A setting changes the run from its start, so listed faults would no longer meet the same roles.
  const ofSettings = settings.map((factor) => testOf(factor, isDeterministic ? original.case : failure.case));
  experiments.beginPhase('testing what remains', isDeterministic && settings.length > 0 ? 0.7 : 1);
  await runTests(experiments, remaining);
  experiments.beginPhase('testing the settings', 1);
  await runTests(experiments, ofSettings);
  // A setting looks unnecessary if another fault causes the same finding without it, so test it again with only the needed faults.
  const isReduced = isDeterministic && results.some(({ conclusion }) => conclusion === 'unnecessary');
  const retests = ofSettings
    .filter(({ without }) => isReduced && without.failed > 0)
    .map(({ factor }) => ({ ...testOf(factor, failure.case), isRetest: true }));
  await runTests(experiments, retests);
  const contradicting = retests.filter((test) => test.with.failed > 0 && test.without.failed === 0);
  const finalOfSettings = ofSettings.map(
    (test) => contradicting.find(({ factor }) => factor === test.factor) ?? test,
  );
  await runTests(experiments, remaining);
  return [
    ...[...remaining, ...finalOfSettings].map((test) =>
      factorResult(test.factor, test.with, test.without, test.leadsTo),
    ),
    ...results,
  ];
}

function createAttempt<Case extends BranchableCase>(experiments: Experiments<Case>): CandidateRunner<Case> {
  const { isCheap, isDeterministic } = experiments.target;
  const tries = isDeterministic ? (isCheap ? RUN_COUNTS.cheap : RUN_COUNTS.costly).tries : 1;
  return async (candidate, branchTime) => {
    for (let nth = 0; nth < (branchTime === undefined ? 1 : tries) && !experiments.shouldStop; nth++) {
      const triedCase =
        nth === 0 ? candidate : addBranch(candidate, { at: branchTime!, seed: experiments.newSeed() });
      const observation = await experiments.run(triedCase);
      if (observation?.outcome === 'failed') return { case: triedCase, observation };
    }
    return undefined;
  };
}

/** Gives each open test one pair of runs in turn. Tests of one context that branch at the same time share a run. */
async function runTests<Case extends BranchableCase>(
  experiments: Experiments<Case>,
  tests: readonly FactorTest<Case>[],
): Promise<void> {
  const { tries, failures, pairs } = experiments.target.isCheap ? RUN_COUNTS.cheap : RUN_COUNTS.costly;
  const isOpen = (test: FactorTest<Case>): boolean =>
    test.without.failed === 0 &&
    !(test.leadsTo !== undefined && test.without.runs === 0 && test.pairs >= failures) &&
    test.pairs < (test.isRetest === true && test.with.failed === 0 ? tries : pairs) &&
    !(test.with.failed >= failures && failsMoreOften(test.with, test.without));
  async function runRound(seed: number): Promise<void> {
    const shared = new Map<number, Observation | undefined>();
    for (const test of tests.filter(isOpen)) {
      if (experiments.shouldStop) return;
      const branch = { at: test.times[0]!, seed };
      const runWithoutFactor = await experiments.run(addBranch(test.factor.remove(test.context), branch));
      if (runWithoutFactor?.outcome !== 'failed' && !shared.has(branch.at))
        shared.set(branch.at, await experiments.run(addBranch(test.context, branch)));
      // Another round may have moved the test to an earlier time meanwhile.
      if (branch.at === test.times[0]) recordPairedRuns(test, shared.get(branch.at), runWithoutFactor);
    }
  }
  while (tests.some(isOpen) && !experiments.shouldStop) {
    const seeds = Array.from({ length: Math.min(experiments.jobs, failures) }, () => experiments.newSeed());
    await mapConcurrently(seeds, seeds.length, runRound);
  }
}

function recordPairedRuns<Case>(
  test: FactorTest<Case>,
  withIt: Observation | undefined,
  without: Observation | undefined,
): void {
  const at = test.times[0]!;
  test.pairs++;
  if (without?.outcome === 'failed') return void (test.without = addToTally(test.without, true));
  const [missed] = test.factor.kind === 'fault' ? (without?.missedFaults ?? []) : [];
  if (missed !== undefined && without!.missedFaults!.length > (withIt?.missedFaults?.length ?? 0))
    return void (test.leadsTo = missed);
  // Runs without a common prefix are independent, so one counts even if the other decided nothing.
  if (at > 0 && (withIt === undefined || without === undefined)) return;
  // Only the run with the factor would have the prefix that is known to lead to the failure.
  if (at > 0 && withIt!.prefixUntil(at) !== without!.prefixUntil(at))
    return void Object.assign(test, { times: test.times.slice(1), with: NO_RUNS, without: NO_RUNS });
  if (withIt !== undefined) test.with = addToTally(test.with, withIt.outcome === 'failed');
  if (without !== undefined) test.without = addToTally(test.without, false);
}

function factorResult(
  { kind, id, name, at }: Omit<Factor<never>, 'remove'>,
  withIt: FailureTally,
  without: FailureTally,
  leadsTo?: string,
): WhyFactor {
  const conclusion =
    without.failed > 0 ? 'unnecessary' : failsMoreOften(withIt, without) ? 'necessary' : 'undecided';
  return {
    kind,
    id,
    name,
    ...(at !== undefined && { at }),
    conclusion,
    ...(conclusion === 'undecided' && leadsTo !== undefined && { leadsTo }),
    with: withIt,
    without,
  };
}
