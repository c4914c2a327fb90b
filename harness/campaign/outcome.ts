/** The outcome of one seed of a plan. Kept small, so that it is cheap to send between threads and to store by the thousand. */
import { detailsOf } from '../../checkers/details.ts';
import { deriveFindingKind } from '../judge/findings/finding.ts';
import type { RunCoverage } from '../../tracer/index.ts';
import { findingsOf } from '../judge/findings.ts';
import { firstCheckCrash } from '../judge/failed-check.ts';
import type { Plan } from '../plan/index.ts';
import type { TrialRun } from '../run/plan/trial/trial.ts';
import type { Judged, Outcome, Subject } from '../run/subject.ts';
import { courseOf, type Course } from './report/history/course.ts';
import { faultsAndOverlaps } from './report/variation-coverage.ts';
import { observeRun, type RunObservations } from './report/observed.ts';
import { findDivergence } from './search/consequences.ts';
import { undecidedChecks } from '../judge/findings/undecided.ts';
import type { Divergence } from '../judge/findings/decision.ts';

export type SeedOutcome = Outcome<JudgedSeed>;

/** Runs the plan of one seed, locally or remotely. Never rejects. */
export type PlanSubject = Subject<Plan, JudgedSeed>;

export interface JudgedSeed extends Judged {
  readonly ops: number;
  readonly events: number;
  readonly marks: { readonly [mark: string]: number };
  readonly course?: Course;
  readonly observed?: RunObservations;
  readonly divergence?: Divergence;
  /** The program's blocks that earlier seeds had not reached, and its functions that fewer than `COMMON_SEEDS` had. */
  readonly code?: RunCoverage;
  /** The host on which the seed ran instead of its plan's host, and the reason. */
  readonly fallback?: { readonly host: Plan['host']; readonly why: string };
  /** If a second simulation of the seed had another history: the first event that differs. */
  readonly unrepeated?: string;
  /** The faults without which the seed ran, because it did not start with them, and the error. */
  readonly omitted?: { readonly part: 'startup' | 'functions'; readonly why: string };
}

export function outcomeOf(run: TrialRun, time = Infinity): SeedOutcome {
  const { verdict, checks, ops, marks, virtual, events, recording } = run;
  const failure = verdict === 'unknown' ? firstCheckCrash(checks) : undefined;
  if (failure !== undefined) return { kind: 'crashed', error: failure.message };
  const load = detailsOf(checks, 'non-vacuity');
  const undecided = undecidedChecks(checks).map(({ checker, summary, lacksOperations }) => ({
    checker,
    ...(lacksOperations && { lacksOperations }),
    kind: deriveFindingKind(summary),
    summary: [summary, ...(checker === 'non-vacuity' ? (load?.diagnosis ?? []) : [])].join('; '),
  }));
  const findings = findingsOf({ checks, explanation: recording?.verdict.explanation });
  const divergence = findDivergence(run, findings);
  const leftOut = checks.flatMap((check) => check.leftOut ?? []);
  return {
    kind: 'judged',
    verdict,
    findings,
    ...(divergence && { divergence }),
    undecided,
    ops,
    marks,
    course: courseOf(run),
    virtual,
    events,
    faults: faultsAndOverlaps(run.schedule),
    ...(load?.faults.relevant === 0 && load.faults.on > 0 && { hitOnlyBystanders: true }),
    ...(leftOut.length > 0 && { leftOut }),
    ...(run.code && { code: run.code }),
    ...(recording && { observed: observeRun(recording.folder, run, time) }),
  };
}
