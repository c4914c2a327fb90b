/** Outcome of one seed. Kept small, so that it is cheap to send between threads and to store by the thousand. */
import type { RecordedFault } from '../../nemesis/index.ts';
import type { Verdict } from '../../checkers/types.ts';
import { faultsIn } from './met.ts';
import { failureIn } from '../judge/failed-check.ts';
import type { Simulated } from '../runner/run-in-memory.ts';
import type { RunVerdict } from '../store/verdict.ts';

export type SeedOutcome =
  | Judged
  /** The run threw or its thread died, so there is no verdict. `isUsers`: the user's own code caused the error. */
  | { readonly kind: 'crashed'; readonly error: string; readonly isUsers?: true }
  /** The run exceeded `limit` ms of wall time, and its thread was terminated. */
  | { readonly kind: 'hung'; readonly limit: number }
  /** The run was aborted and is not counted. */
  | { readonly kind: 'aborted' };

export interface Judged {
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
}

export interface Problem {
  readonly checker: string;
  readonly verdict: Verdict;
  readonly summary: string;
}

export function outcomeOf(run: Simulated): SeedOutcome {
  const { verdict, checks, ops, marks, virtual, events, seen } = run;
  const failure = verdict === 'unknown' ? failureIn(checks) : undefined;
  if (failure !== undefined) return { kind: 'crashed', error: failure.message };
  const problems = checks
    .filter((check) => check.verdict !== 'valid')
    .map(({ checker, verdict, summary }) => ({ checker, verdict, summary }));
  const judged = { kind: 'judged', ops, marks, virtual, events, faults: faultsIn(run.schedule) } as const;
  if (seen === undefined || verdict === 'invalid') return { ...judged, verdict, problems };
  // As in a recorded run: the online and full checks disagree, so nothing is proven.
  const summary = `op ${seen.index} was reported as a violation during the run, but the full check does not confirm it; this is a bug in Faultline, please report it`;
  return {
    ...judged,
    verdict: 'unknown',
    problems: [{ checker: 'online', verdict: 'unknown', summary }, ...problems],
  };
}

/** Returns the outcome of a run on real processes that took `elapsed` ms. Only simulated nodes report marks. */
export function outcomeOfRun(
  { verdict, checks, ops }: RunVerdict,
  schedule: readonly RecordedFault[],
  elapsed: number,
): SeedOutcome {
  const failure = verdict === 'unknown' ? failureIn(checks) : undefined;
  if (failure !== undefined) return { kind: 'crashed', error: failure.message };
  const problems = checks
    .filter((check) => check.verdict !== 'valid')
    .map(({ checker, verdict, summary }) => ({ checker, verdict, summary }));
  const faults = faultsIn(schedule);
  return { kind: 'judged', verdict, problems, ops, marks: {}, faults, virtual: elapsed, events: 0 };
}

/** Normalizes a failure summary by removing what varies between seeds: values, ids, counts and times. */
export function kindOf(summary: string): string {
  return summary
    .replaceAll(/"(?:[^"\\]|\\.)*"/g, '…')
    .replaceAll(/, and \d+ more.*$/gs, '')
    .replaceAll(/\d+(?:[.,]\d+)*/g, '#')
    .slice(0, 160);
}
