/** Outcome of one seed. Kept small, so that it is cheap to send between threads and to store by the thousand. */
import type { BreachDetails } from '../../checkers/breaches.ts';
import { failureText, type AssertionsDetails } from '../../checkers/run/assertions.ts';
import type { Verdict } from '../../checkers/types.ts';
import { failureIn } from '../judge/failed-check.ts';
import type { Plan } from '../plan/index.ts';
import type { TrialRun } from '../trial/trial.ts';
import { faultsIn } from './met.ts';
import { observedIn, type Observed } from './observed.ts';
import { kindOfCheck } from './signature.ts';

export type SeedOutcome =
  | JudgedSeed
  /** The run threw or its thread died, so there is no verdict. `isUsers`: the user's own code caused the error. */
  | { readonly kind: 'crashed'; readonly error: string; readonly isUsers?: true; readonly folder?: string }
  /** The run exceeded `limit` ms of wall time, and was ended. */
  | { readonly kind: 'hung'; readonly limit: number }
  /** The run was aborted and is not counted. */
  | { readonly kind: 'aborted' };

export interface JudgedSeed {
  readonly kind: 'judged';
  readonly verdict: Verdict;
  /** The checks that are not valid. */
  readonly problems: readonly Problem[];
  readonly ops: number;
  readonly marks: { readonly [mark: string]: number };
  /** Faults and overlapping pairs, as returned by `faultsIn`. */
  readonly faults?: readonly string[];
  /** Virtual time in ms, and the number of simulated events. */
  readonly virtual: number;
  readonly events: number;
  /** The folder of a run on processes that was not valid. Such a run is kept, since it is slow or impossible to repeat. */
  readonly folder?: string;
  readonly observed?: Observed;
  /** The host on which the seed ran instead of its plan's host, and the reason. */
  readonly fallback?: { readonly host: Plan['host']; readonly why: string };
}

export interface Problem {
  readonly checker: string;
  readonly verdict: Verdict;
  readonly summary: string;
  /** What the problem is grouped by. Defaults to the normalized summary. */
  readonly kind?: string;
}

export function outcomeOf(run: TrialRun): SeedOutcome {
  const { verdict, checks, ops, marks, virtual, events, recording } = run;
  const failure = verdict === 'unknown' ? failureIn(checks) : undefined;
  if (failure !== undefined) return { kind: 'crashed', error: failure.message };
  // The run's explanation describes only the first violated check.
  const explained = checks.find((check) => check.verdict === 'invalid');
  const pattern = recording?.verdict.explanation?.pattern;
  const problems = checks
    .filter((check) => check.verdict !== 'valid')
    .flatMap(eachAssertion)
    .flatMap((check) => [
      {
        checker: check.checker,
        verdict: check.verdict,
        summary: check.summary,
        ...(recording && { kind: kindOfCheck(check, check === explained ? pattern : undefined) }),
      },
      ...otherAnomalies(check),
    ]);
  return {
    kind: 'judged',
    verdict,
    problems,
    ops,
    marks,
    virtual,
    events,
    faults: faultsIn(run.schedule),
    ...(recording && { observed: observedIn(recording.folder, run) }),
  };
}

/** Splits the check of a program's assertions, so that a known assertion does not hide a new one in the same run. */
function eachAssertion(check: TrialRun['checks'][number]): TrialRun['checks'] {
  if (check.checker !== 'assertions' || check.verdict !== 'invalid') return [check];
  const { failed } = check.details as unknown as AssertionsDetails;
  return failed.map((failure) => ({ ...check, summary: failureText(failure) }));
}

/** Lists further kinds of anomaly separately, so that a known kind does not hide a new one in the same run. */
function otherAnomalies({ checker, verdict, details }: TrialRun['checks'][number]): readonly Problem[] {
  if (!['watch', 'lease'].includes(checker) || verdict !== 'invalid') return [];
  const { otherKinds } = details as unknown as BreachDetails;
  return otherKinds.map(({ kind, what }) => ({ checker, verdict, summary: `${kind}: ${what}`, kind }));
}

/** Returns the run folder that was kept for a seed, if any. */
export function folderOf(outcome: SeedOutcome): string | undefined {
  return 'folder' in outcome ? outcome.folder : undefined;
}
