/** What the faults of a run did, in the same form for simulations and programs. */
import { detailsOf } from '../../../../checkers/details.ts';
import { parseNodeSample } from '../../../../checkers/invariants/samples.ts';
import { sumOutcomes, type ProcedureOutcomes } from '../../../../checkers/run/outages/downtime.ts';
import { maskNumbers } from '../../../../nemesis/moments/file-pattern.ts';
import { isFileMoment } from '../../../../nemesis/moments/moment.ts';
import { getOwnProperty } from '../../../../history/json.ts';
import type { TrialRun } from '../../../run/plan/trial/trial.ts';
import { findDisruptions, harshestRestart } from './disruptions.ts';
import { findTakeovers } from './leaders.ts';
import { longestOfEachFault, longestOutagesOf, type LongestOutage } from './outages.ts';
import { measureReactions, type ReactionTimes } from './reaction-times.ts';
import { mergeSteps, stepExposuresOf, type StepExposure } from './steps.ts';

/** Measuring a reaction takes time in proportion to the history, so only the start of a long one is used. */
const MEASURED_RECORDS = 5000;
const MAX_KINDS = 200;

/** The sums of these say what a campaign without findings is worth. */
export interface Exposure {
  /** Undefined if no status showed a leader. */
  readonly leaderChanges?: number | undefined;
  readonly restarts: number;
  /** The kinds at which a fault started. */
  readonly requests: readonly string[];
  readonly fileOperations: readonly string[];
  /** The power losses that kept only a part of a write. Undefined unless a simulated program wrote files. */
  readonly tornWrites?: number | undefined;
  readonly outages?: readonly LongestOutage[] | undefined;
  /** With `require.outage`: the rounds in which a tolerated fault outlasted that limit. */
  readonly lastingRounds?: number | undefined;
  /** Absent without procedures. */
  readonly steps?: readonly StepExposure[] | undefined;
  readonly procedures?: readonly ProcedureOutcomes[] | undefined;
}

export interface Course extends Exposure {
  readonly reactions: ReactionTimes;
  /** When a status first showed a leader, in ms. */
  readonly firstElection?: number | undefined;
}

export function courseOf({ history, schedule, traces, checks }: TrialRun): Course {
  const takeovers = findTakeovers(history.flatMap((op) => parseNodeSample(op) ?? []));
  const start = history.slice(0, MEASURED_RECORDS);
  const restarts = findDisruptions(history).filter((one) => harshestRestart([one]) !== 'none');
  const moments = schedule.flatMap(({ on }) => on ?? []);
  // The history names the file that matched, as in `before sync wal/0.wal on n1`.
  const reached = moments.some(isFileMoment)
    ? history.map(({ value }) => String(getOwnProperty(value, 'moment')).split(' ').slice(1, -2))
    : [];
  const steps = stepExposuresOf({ history, schedule });
  const procedures = detailsOf(checks, 'availability')?.procedures;
  return {
    ...(steps.length > 0 && { steps }),
    ...(procedures && { procedures }),
    reactions: measureReactions(start, findDisruptions(start), takeovers),
    firstElection: takeovers[0]?.at,
    leaderChanges: takeovers.length === 0 ? undefined : takeovers.length - 1,
    tornWrites: traces?.tornWrites,
    outages: longestOutagesOf({ checks }),
    lastingRounds: detailsOf(checks, 'availability')?.writes?.lastingRounds,
    restarts: restarts.flatMap(({ targets }) => targets).length,
    requests: distinct(
      moments
        .filter(({ operation }) => operation === 'send')
        .map(({ request, replyTo }) => request ?? replyTo ?? '*'),
    ),
    fileOperations: distinct(
      reached
        .filter(([operation]) => isFileMoment({ operation }))
        .map(([operation, ...names]) => `${operation} ${maskNumbers(names.join(' '))}`),
    ),
  };
}

export const withSeed = (exposure: Exposure, seed: number): Exposure => ({
  ...exposure,
  outages: exposure.outages?.map((outage) => ({ ...outage, seed })),
});

export function addExposure(sum: Exposure | undefined, more: Exposure | undefined): Exposure | undefined {
  if (more === undefined) return sum;
  const steps = mergeSteps([...(sum?.steps ?? []), ...(more.steps ?? [])]);
  const procedures = sumOutcomes([...(sum?.procedures ?? []), ...(more.procedures ?? [])]);
  return {
    ...(steps.length > 0 && { steps }),
    ...(procedures.length > 0 && { procedures }),
    leaderChanges:
      more.leaderChanges === undefined ? sum?.leaderChanges : more.leaderChanges + (sum?.leaderChanges ?? 0),
    tornWrites: more.tornWrites === undefined ? sum?.tornWrites : more.tornWrites + (sum?.tornWrites ?? 0),
    outages: longestOfEachFault([...(sum?.outages ?? []), ...(more.outages ?? [])]),
    lastingRounds:
      more.lastingRounds === undefined ? sum?.lastingRounds : more.lastingRounds + (sum?.lastingRounds ?? 0),
    restarts: more.restarts + (sum?.restarts ?? 0),
    requests: distinct([...(sum?.requests ?? []), ...more.requests]),
    fileOperations: distinct([...(sum?.fileOperations ?? []), ...more.fileOperations]),
  };
}

const distinct = (kinds: readonly string[]): readonly string[] => [...new Set(kinds)].slice(0, MAX_KINDS);
