/**
 * Typed access to the `details` of check results, by the checker's name. Results cross threads and are stored as JSON,
 * which loses their types, so this is the one place that asserts them.
 */
import { getOwnProperty, isObject } from '../history/json.ts';
import type { BreachDetails } from './breaches.ts';
import type { InvariantsDetails } from './invariants/invariants.ts';
import type { LinearizableDetails } from './linearizable/details.ts';
import type { BankDetails } from './objects/bank.ts';
import type { ConvergenceDetails } from './objects/convergence.ts';
import type { CounterDetails } from './objects/counter-bounds.ts';
import type { EchoDetails } from './objects/echo.ts';
import type { FinalSumDetails } from './objects/final-sum.ts';
import type { ObjectsDetails } from './objects/objects.ts';
import type { SetFullDetails } from './objects/set-full.ts';
import type { SetDetails } from './objects/set.ts';
import type { TicksDetails } from './objects/ticks.ts';
import type { TotalQueueDetails } from './objects/total-queue.ts';
import type { UniqueIdsDetails } from './objects/unique-ids.ts';
import type { AssertionsDetails } from './run/assertions.ts';
import type { AvailabilityDetails } from './run/availability.ts';
import type { LogPatternDetails } from './run/crashes/log-pattern.ts';
import type { NodesDetails } from './run/crashes/nodes.ts';
import type { NonVacuityDetails } from './run/non-vacuity.ts';
import type { RecoveryDetails } from './run/recovery.ts';
import type { ReplicaReport } from './run/replicas.ts';
import type { StatsDetails } from './run/stats.ts';
import type { SequentialDetails } from './sequential/sequential.ts';
import type { DurabilityDetails } from './transactions/durability.ts';
import type { TransactionsDetails } from './transactions/transactions.ts';
import type { CheckResult } from './types.ts';
import type { SettledState } from './run/settled-state.ts';
import type { SessionDetails } from './sessions/sessions.ts';
import type { RacesDetails } from './races/races.ts';

/** The details of one object, for the checkers that judge each key separately. */
export interface ObjectDetailsByChecker {
  'acked-queue': BreachDetails;
  'acked-queue-strict': BreachDetails;
  'regular-register': BreachDetails;
  'regular-set': BreachDetails;
  bank: BankDetails;
  counter: CounterDetails;
  echo: EchoDetails;
  set: SetDetails;
  'set-full': SetFullDetails;
  ticks: TicksDetails;
  'total-queue': TotalQueueDetails;
  'unique-ids': UniqueIdsDetails;
}

/** The checkers whose details other code reads. */
export type DetailsByChecker = {
  [Name in keyof ObjectDetailsByChecker]: ObjectsDetails<ObjectDetailsByChecker[Name]>;
} & {
  assertions: AssertionsDetails;
  causal: SessionDetails;
  'monotonic-reads': SessionDetails;
  'read-your-writes': SessionDetails;
  availability: AvailabilityDetails;
  draws: LinearizableDetails;
  durability: DurabilityDetails;
  everywhere: ConvergenceDetails;
  'final-sum': FinalSumDetails;
  invariants: InvariantsDetails;
  lease: BreachDetails;
  linearizable: LinearizableDetails;
  'log-pattern': LogPatternDetails;
  nodes: NodesDetails;
  'non-vacuity': NonVacuityDetails;
  races: RacesDetails;
  recovery: RecoveryDetails;
  replicas: ReplicaReport;
  sequential: SequentialDetails;
  'settled-state': SettledState;
  stats: StatsDetails;
  transactions: TransactionsDetails;
  watch: BreachDetails;
};

/** A fresh result, or one that was read from a file. */
interface NamedDetails {
  readonly checker: string;
  readonly details: unknown;
}

/** Returns undefined if the checker did not run, crashed, or gave up before it had details. */
export function detailsOf<Name extends keyof DetailsByChecker>(
  checks: readonly NamedDetails[],
  name: Name,
): DetailsByChecker[Name] | undefined {
  const check = checks.find(({ checker }) => checker === name);
  if (check === undefined || !isObject(check.details) || thrownErrorOf(check) !== undefined) return undefined;
  return check.details as DetailsByChecker[Name];
}

/** Like `detailsOf`, but also returns undefined unless the check is invalid. */
export function violationDetailsOf<Name extends keyof DetailsByChecker>(
  checks: readonly (NamedDetails & Pick<CheckResult, 'verdict'>)[],
  name: Name,
): DetailsByChecker[Name] | undefined {
  return detailsOf(
    checks.filter(({ verdict }) => verdict === 'invalid'),
    name,
  );
}

/** Returns the key with the worst verdict, for a checker that judges each key separately. */
export function worstObjectOf<Name extends keyof ObjectDetailsByChecker>(
  checks: readonly NamedDetails[],
  name: Name,
): { readonly key: string; readonly details: ObjectDetailsByChecker[Name] } | undefined {
  const [first] =
    (detailsOf(checks, name) as ObjectsDetails<ObjectDetailsByChecker[Name]> | undefined)?.objects ?? [];
  return first?.details == null ? undefined : { key: first.key, details: first.details };
}

/** Returns what a checker threw, which `CheckerSet` stores in place of its details. */
export function thrownErrorOf({
  details,
}: NamedDetails): { readonly error: string; readonly stack: string } | undefined {
  const error = getOwnProperty(details, 'error');
  const stack = getOwnProperty(details, 'stack');
  if (typeof error !== 'string' || stack === undefined) return undefined;
  return { error, stack: typeof stack === 'string' ? stack : '' };
}
