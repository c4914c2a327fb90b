/** What became of one seed: small, so that a thread hands it over and ten thousand of them weigh nothing. */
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
  /** Not over after this much wall time, ms; its thread was ended. */
  | { readonly kind: 'hung'; readonly limit: number }
  /** Ended from outside: it does not count. */
  | { readonly kind: 'aborted' };

export interface Judged {
  readonly kind: 'judged';
  readonly verdict: Verdict;
  /** The checks that are not valid. */
  readonly problems: readonly Problem[];
  readonly ops: number;
  readonly marks: { readonly [mark: string]: number };
  /** As `faultsIn` has them. */
  readonly faults?: readonly string[];
  /** Virtual ms, and events in it. */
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
  // As in a run that is recorded: one of two checkers is wrong, so nothing is proven.
  const summary = `op ${seen.index} was taken for a violation while the run went on, and the whole history does not confirm it: a fault of Faultline's, please report it`;
  return {
    ...judged,
    verdict: 'unknown',
    problems: [{ checker: 'online', verdict: 'unknown', summary }, ...problems],
  };
}

/** Of a run on real processes, which took `elapsed` ms. Nodes tell of their marks in simulation only. */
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

/** What failed, without what differs from seed to seed: values, ids, counts, times. */
export function kindOf(summary: string): string {
  return summary
    .replaceAll(/"(?:[^"\\]|\\.)*"/g, '…')
    .replaceAll(/, and \d+ more.*$/gs, '')
    .replaceAll(/\d+(?:[.,]\d+)*/g, '#')
    .slice(0, 160);
}
