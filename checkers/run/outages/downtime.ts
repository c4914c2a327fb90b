/**
 * Counts the outcomes of procedures, and measures their *downtime*: the longest time without a successful write, from the start of a
 * run until the first write that succeeds after it. Unlike an outage, it includes the time for which the procedure keeps nodes away.
 */
import { plural } from '../../../history/wording.ts';
import { hasCompleted, refusalOf } from '../procedures.ts';
import type { MeasuredRun } from './meter.ts';
import { formatOutageLength } from './report.ts';

/** The runs of one procedure, in one history or in a campaign. Times are in ms. */
export type ProcedureOutcomes = {
  readonly name: string;
  readonly completed: number;
  readonly gaveUp: number;
  /** After how many runs with each outcome the system served no write. */
  readonly unservedAfterCompleting: number;
  readonly unservedAfterGivingUp: number;
  /** Why it first gave up, or null. */
  readonly refusal: string | null;
  readonly downtime: number;
  readonly downtimeWithFaults: number;
};

export function outcomesOf(runs: readonly MeasuredRun[]): readonly ProcedureOutcomes[] {
  return sumOutcomes(
    runs.map(({ run, downtime, msWithFaults, isUnserved }) => {
      const refusal = refusalOf(run) ?? null;
      return {
        name: run.description ?? '',
        completed: Number(hasCompleted(run)),
        gaveUp: Number(refusal !== null),
        unservedAfterCompleting: Number(isUnserved && hasCompleted(run)),
        unservedAfterGivingUp: Number(isUnserved && refusal !== null),
        refusal,
        downtime: Math.round(downtime?.ms ?? 0),
        downtimeWithFaults: Math.round(msWithFaults),
      };
    }),
  );
}

export function sumOutcomes(all: readonly ProcedureOutcomes[]): readonly ProcedureOutcomes[] {
  return [...Map.groupBy(all, ({ name }) => name).values()].map((same) =>
    same.reduce((sum, one) => ({
      name: sum.name,
      completed: sum.completed + one.completed,
      gaveUp: sum.gaveUp + one.gaveUp,
      unservedAfterCompleting: sum.unservedAfterCompleting + one.unservedAfterCompleting,
      unservedAfterGivingUp: sum.unservedAfterGivingUp + one.unservedAfterGivingUp,
      refusal: sum.refusal ?? one.refusal,
      downtime: Math.max(sum.downtime, one.downtime),
      downtimeWithFaults: Math.max(sum.downtimeWithFaults, one.downtimeWithFaults),
    })),
  );
}

/** Returns a line such as `failover.sh: completed 3 times, gave up once (then no write was served: 1); longest downtime: 1.2 s`. */
export function describeOutcomes(outcomes: ProcedureOutcomes): string {
  const { name, completed, gaveUp, downtime, downtimeWithFaults } = outcomes;
  const count = (verb: string, times: number, unserved: number, isWorthSaying: boolean): string[] => {
    const then =
      unserved > 0 ? ` (then no write was served: ${unserved})` : isWorthSaying ? ' (writes went on)' : '';
    return times === 0 ? [] : [`${verb} ${times === 1 ? 'once' : plural(times, 'time')}${then}`];
  };
  const counts = [
    ...count('completed', completed, outcomes.unservedAfterCompleting, false),
    ...count('gave up', gaveUp, outcomes.unservedAfterGivingUp, true),
  ];
  const withFaults =
    downtimeWithFaults > downtime
      ? `, or ${formatOutageLength(downtimeWithFaults)} with the time of faults`
      : '';
  return `${name}: ${counts.join(', ') || 'did not finish'}; longest downtime: ${downtime === 0 ? 'none' : formatOutageLength(downtime)}${withFaults}`;
}
