/** The outcome of one seed of a plan. Kept small, so that it is cheap to send between threads and to store by the thousand. */
import { caveatsOf } from '../../checkers/caveats.ts';
import { detailsOf } from '../../checkers/details.ts';
import type { InvariantsDetails } from '../../checkers/invariants/invariants.ts';
import type { CheckResult } from '../../checkers/types.ts';
import { failingRoundOf } from '../diagnose/recording/proof.ts';
import { deriveFindingKind } from '../judge/findings/finding.ts';
import type { RunCoverage } from '../../tracer/index.ts';
import { findingsOf } from '../judge/findings.ts';
import { firstCheckCrash } from '../judge/failed-check.ts';
import type { Plan } from '../plan/index.ts';
import type { TrialRun } from '../run/plan/trial/trial.ts';
import type { Judged, Outcome, Subject } from '../run/subject.ts';
import type { SavedCode } from '../store/coverage/reached-code.ts';
import type { PhaseClock, PhaseCosts } from '../run/plan/phases.ts';
import { countEffectiveFaults, type SeedCost } from './report/cost.ts';
import { courseOf, type Course } from './report/history/course.ts';
import { faultsAndOverlaps } from './report/variation-coverage.ts';
import { observeRun, observeTraces, type RunObservations } from './report/observed.ts';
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
  readonly cost?: SeedCost & PhaseCosts;
  /** The types of message that simulated nodes have sent to each other. */
  readonly messages?: readonly string[] | undefined;
  /** The size of all data that simulated nodes have sent to each other. */
  readonly sentBytes?: number | undefined;
  readonly uncheckedInvariants?: InvariantsDetails['unapplied'];
  /** The broken rules that a correct system may break too. They steer the search. */
  readonly hints?: readonly string[];
  readonly observed?: RunObservations;
  /** The round of each finding, if the plan has `rounds`. */
  readonly failingRounds?: readonly number[];
  readonly divergence?: Divergence;
  /** The program's blocks that earlier seeds had not reached, and its functions that fewer than `COMMON_SEEDS` had. */
  readonly code?: RunCoverage;
  /** What ran of a simulated system's own files, if the plan asks. It does not steer. */
  readonly sources?: SavedCode;
  /** For a seed that the search wanted to start from a copy: whether it did. */
  readonly fromCopy?: boolean;
  /** The host on which the seed ran instead of its plan's host, and the reason. */
  readonly fallback?: { readonly host: Plan['host']; readonly why: string };

  /** The faults without which the seed ran, because it did not start with them, and the error. */
  readonly omitted?: { readonly part: 'startup' | 'functions'; readonly why: string };
}

export function outcomeOf(run: TrialRun, time = Infinity, phases?: PhaseClock): SeedOutcome {
  const { verdict, checks, ops, marks, virtual, events, recording } = run;
  const failure = verdict === 'unknown' ? firstCheckCrash(checks) : undefined;
  if (failure !== undefined) return { kind: 'crashed', error: failure.message };
  const load = detailsOf(checks, 'non-vacuity');
  const undecided = undecidedChecks(checks as readonly CheckResult[]).map(
    ({ checker, summary, lacksOperations, unknownClass }) => ({
      checker,
      unknownClass,
      ...(lacksOperations && { lacksOperations }),
      kind: deriveFindingKind(summary),
      summary: [summary, ...(checker === 'non-vacuity' ? (load?.diagnosis ?? []) : [])].join('; '),
    }),
  );
  const findings = findingsOf({ checks, explanation: recording?.verdict.explanation });
  const divergence = findDivergence(run, findings);
  const caveats = caveatsOf(checks);
  const rules = detailsOf(checks, 'invariants');
  const uncheckedInvariants = rules && (rules.unapplied ?? []);
  const observed = recording
    ? observeRun(recording.folder, run, time)
    : run.traces && observeTraces(run.traces, run, time);
  return {
    kind: 'judged',
    ...(observed?.roundCount && { failingRounds: findings.map((one) => failingRoundOf(run, one)) }),
    verdict,
    findings,
    ...(divergence && { divergence }),
    undecided,
    ops,
    ...(load?.operations && { operations: load.operations }),
    marks,
    course: courseOf(run),
    ...(run.messages && { messages: run.messages }),
    ...(run.sentBytes !== undefined && { sentBytes: run.sentBytes }),
    ...(uncheckedInvariants && { uncheckedInvariants }),
    ...(rules?.hints && { hints: rules.hints.map((hint) => hint.split(' ', 1)[0]!) }),
    virtual,
    events,
    faults: faultsAndOverlaps(run.schedule),
    ...(caveats.length > 0 && { caveats }),
    ...(run.code && { code: run.code }),
    ...(observed && { observed }),
    ...(phases && { cost: { faults: countEffectiveFaults(run.history), ...phases.finish(observed?.steps) } }),
  };
}

/** Adds a caveat about the way in which the seed had to be run. */
export function withHostLimit<Seed extends JudgedSeed>(
  seed: Seed,
  part: string,
  reason: string,
  remedy?: string,
): Seed {
  return {
    ...seed,
    caveats: [
      ...(seed.caveats ?? []),
      { check: 'host', stance: 'scope', cause: 'host-limit', part, reason, remedy },
    ],
  };
}
