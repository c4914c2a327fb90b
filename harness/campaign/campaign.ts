/**
 * A campaign runs the cases that a strategy chooses on a subject, and counts and groups their outcomes. `explore`, `exec`
 * and `go-test` differ in their subjects, their strategies and their rules for stopping. README.md has the policy and a scenario.
 *
 * Results do not depend on timing: outcomes are counted in order, and the strategy chooses case n after it has learned
 * from exactly the cases up to n - `lagAt(n)`. A killed campaign therefore resumes by replaying its journal.
 */
import type { Expectation } from '../judge/findings/expectation.ts';
import type { Finding } from '../judge/findings/finding.ts';
import type { KnownSignatures } from '../judge/findings/known.ts';
import { folderOf, type Judged, type Outcome, type Subject } from '../run/subject.ts';
import type { Journal } from './folder/journal.ts';
import { runInOrder, type LoopOptions } from './loop.ts';
import { addCaveatsOfSeed, type CountedCaveat } from './report/caveats.ts';
import { Failures, type Failure, type GroupLimits } from './report/failures.ts';
import type { RestartKind } from './report/history/disruptions.ts';
import { addToTally, EMPTY_TALLY, type Tally } from './report/tally.ts';
import { triage, type Finished, type Triage } from './triage.ts';
import { hasUnstored, unlessDiskFull } from '../store/storage-error.ts';

/** Without learning, this many finished cases may wait for an earlier one. */
const MAX_WAITING_CASES = 4096;
/** Further seeds with the same finding are only counted, so that a long campaign does not fill the disk. */
const FAILURE_GROUPS: GroupLimits = { seeds: 100 };
/** The limits for the groups of known findings and of unknown seeds. */
const BRIEF_GROUPS: GroupLimits = { seeds: 10 };
const UNKNOWN_VERDICT_FINDING: Finding = { checker: 'verdict', kind: 'unknown', summary: 'unknown' };

export interface CaseStrategy<Case, Result extends Judged> {
  /** Returns the case with this zero-based index, or undefined if there are no more. */
  caseAt(index: number): Case | undefined;
  /** Returns whether the next case depends on the outcomes of all earlier ones, which `onCase` then gets first. */
  awaitsOutcomes?(): boolean;
  readonly learning?:
    | { readonly lagAt: (index: number) => number; learn(testCase: Case, outcome: Result): void }
    | undefined;
  /** The number of cases at the start that run whatever they show and however long they take. */
  readonly required?: number;
}

export interface CountedCase<Case, Result extends Judged> extends Triage {
  readonly index: number;
  readonly testCase: Case;
  readonly outcome: Finished<Result>;
}

export interface CampaignResults {
  tally: Tally;
  caveats?: readonly CountedCaveat[];
  /** New findings, and seeds without a verdict. */
  readonly failures: Failures;
  /** Seeds with a finding that is known, or that the seed's variant expects. */
  readonly knownFailures: Failures;
  /** Seeds with an `unknown` verdict, grouped by reason. */
  readonly unknownSeeds: Failures;
}

export interface CampaignOptions<Case, Result extends Judged> {
  readonly subject: Subject<Case, Result>;
  readonly strategy: CaseStrategy<Case, Result>;
  /** The number of cases that run concurrently. */
  readonly jobs: number;
  /** Wall time in ms after which no new case starts. */
  readonly duration: number;
  /** Returns how much of `duration` is kept for `closingCases`. They get at most half. */
  readonly closingMs?: () => number;
  readonly signal: AbortSignal;
  readonly knownSignatures: KnownSignatures;
  readonly journal?: Journal | undefined;
  /** Replaces the default limits of all groups. */
  readonly groupLimits?: GroupLimits;
  /** Returns the findings that count as known for one case. */
  readonly documentedFindings?: (testCase: Case) => Expectation | undefined;
  /** Returns what the groups list about a case. */
  readonly describe: (counted: CountedCase<Case, Result>) => Failure & { readonly test?: string };
  /** Saves the plan of a failing case that a group lists, and returns its path. */
  readonly savePlan?: (counted: CountedCase<Case, Result>) => string;
  /** Returns how nodes restarted in a run; see `Failure.withoutRestart`. */
  readonly restartOf?: (outcome: Result) => RestartKind | undefined;
  /** Returns whether the campaign ends at a case with these findings. */
  readonly endsAt?: (triaged: Triage) => boolean;
  /** Returns whether the campaign ends with these results. */
  readonly isOver?: (results: CampaignResults) => boolean;
  /**
   * Returns cases that run one by one after the others, even if the time is up. They have no place in the journal, because a
   * resumed campaign may run further cases before them.
   */
  readonly closingCases?: (
    results: CampaignResults,
  ) => Iterator<Case, undefined> | Promise<Iterator<Case, undefined>> | undefined;
  /** Returns whether earlier outcomes have made a case pointless. */
  readonly omits?: (testCase: Case) => boolean;
  /** Called in order, after a case has been counted. */
  readonly onCase?: (counted: CountedCase<Case, Result>, results: CampaignResults) => void;
  /** Removes a folder that the results do not refer to. */
  readonly discard?: ((folder: string) => void) | undefined;
  /** Returns the current time in ms. */
  readonly now?: (() => number) | undefined;
}

export async function runCampaign<Case, Result extends Judged>(
  options: CampaignOptions<Case, Result>,
): Promise<CampaignResults> {
  const { subject, strategy, journal, groupLimits, endsAt, omits, now = () => performance.now() } = options;
  const { learning, required = 0 } = strategy;
  const results: CampaignResults = {
    tally: EMPTY_TALLY,
    failures: new Failures(groupLimits ?? FAILURE_GROUPS),
    knownFailures: new Failures(groupLimits ?? BRIEF_GROUPS),
    unknownSeeds: new Failures(BRIEF_GROUPS),
  };
  let deadline = now() + options.duration;
  const isTimeUp = (): boolean => {
    const left = deadline - now();
    return left <= 0 || (left < options.duration / 2 && left <= (options.closingMs?.() ?? 0));
  };
  const untimed = Math.max(required, journal?.caseCount ?? 0);
  /** The cases that have been taken, and from which the strategy has not learned. */
  const unlearned: (readonly [Case, Outcome<Result>])[] = [];
  const learnNext = (): void => {
    const [testCase, outcome] = unlearned.shift()!;
    if (outcome.kind === 'judged') learning?.learn(testCase, outcome);
  };
  const triageOf = (testCase: Case, outcome: Finished<Result>): Triage =>
    triage(outcome, options.knownSignatures, options.documentedFindings?.(testCase));
  const discard = (outcome: Outcome<Result>): void => {
    const folder = folderOf(outcome);
    if (folder !== undefined) options.discard?.(folder);
  };

  function count(counted: CountedCase<Case, Result>): void {
    const { outcome, status, failures, knownFindings, doubt, caveats = [] } = counted;
    const judged = outcome.kind === 'judged' ? outcome : undefined;
    results.tally = addToTally(results.tally, outcome, counted);
    if (caveats.length > 0) results.caveats = addCaveatsOfSeed(results.caveats ?? [], caveats);
    const savePlan = (): string | undefined => unlessDiskFull(() => options.savePlan?.(counted));
    const seed = { ...options.describe(counted), folder: folderOf(outcome) };
    const reasons = status === 'unknown' ? [doubt ?? UNKNOWN_VERDICT_FINDING] : [];
    const isKept = [
      results.failures.add(failures, seed, judged && options.restartOf?.(judged), savePlan),
      results.knownFailures.add(knownFindings, seed),
      results.unknownSeeds.add(reasons, seed),
    ];
    if (!isKept.includes(true)) discard(outcome);
    options.onCase?.(counted, results);
  }

  const isOver = (): boolean => options.isOver?.(results) === true || hasUnstored();
  let taken = 0;
  const loop: LoopOptions<Case, Outcome<Result>> = {
    jobs: options.jobs,
    signal: options.signal,
    window: learning?.lagAt ?? MAX_WAITING_CASES,
    awaitsResults: () => strategy.awaitsOutcomes?.() === true,
    required,
    caseAt(index) {
      // Replaying a journal does not use up the time for new cases.
      if (index > 0 && index === journal?.size) deadline = now() + options.duration;
      if (index >= untimed && isTimeUp()) return undefined;
      if (learning !== undefined && taken - unlearned.length <= index - learning.lagAt(index)) learnNext();
      return strategy.caseAt(index);
    },
    async run(testCase, signal, index) {
      if (omits?.(testCase) === true) return { kind: 'aborted' };
      const run = (): Promise<Outcome<Result>> => subject.run(testCase, signal);
      return journal === undefined ? run() : journal.outcomeAt(index, run, signal);
    },
    isLast: (testCase, outcome) =>
      endsAt !== undefined && outcome.kind !== 'aborted' && endsAt(triageOf(testCase, outcome)),
    take(testCase, outcome) {
      const index = taken++;
      if (learning !== undefined) unlearned.push([testCase, outcome]);
      // The case may have started before the outcome that omits it was counted.
      if (omits?.(testCase) === true)
        results.tally = { ...results.tally, omitted: (results.tally.omitted ?? 0) + 1 };
      else if (outcome.kind !== 'aborted')
        count({ index, testCase, outcome, ...triageOf(testCase, outcome) });
      return isOver();
    },
    drop: discard,
  };
  await runInOrder(loop);
  const closing = isOver() ? undefined : await options.closingCases?.(results);
  if (closing !== undefined)
    await runInOrder({
      ...loop,
      jobs: 1,
      required: 0,
      caseAt: () => closing.next().value,
      run: (testCase, signal) => subject.run(testCase, signal),
    });
  while (unlearned.length > 0) learnNext();
  return results;
}
