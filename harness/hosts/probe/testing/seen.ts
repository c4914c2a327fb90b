/**
 * Sorts the observations of the probe nodes (a test system that reports what it sees) by when they happened relative to
 * one fault.
 */
import type { Op } from '../../../../history/op.ts';
import type { HostDefinition } from '../../definition.ts';
import type { Observation } from './probe-run.ts';

/** The times of one fault on the probe's clock, in ms. A time that has not come yet is `Infinity`. */
export interface FaultWindow {
  readonly requestedAt: number;
  /** The fault is certainly active from `startedAt` to `stoppingAt`. */
  readonly startedAt: number;
  readonly stoppingAt: number;
  readonly stoppedAt: number;
  /** When the next fault is requested. */
  readonly nextRequestedAt: number;
  /** `startedAt` and `stoppingAt` as indexes in the history. */
  readonly ops: readonly [number, number];
}

type SelectObservations = (node: string, kind: string, peer?: string) => readonly Observation[];

export interface ProbeObservations {
  readonly host: HostDefinition;
  /** Observations that ended before the fault was requested. */
  readonly before: SelectObservations;
  /** Observations that began and ended while the fault was certainly active. */
  readonly during: SelectObservations;
  /** Observations that ended after the fault was requested. */
  readonly since: SelectObservations;
  /** Observations that began after the fault was undone. */
  readonly after: SelectObservations;
  /** Completions of the puts to n1 that began and ended while the fault was active. */
  readonly completions: readonly Op[];
}

export function observationsInWindow(
  { requestedAt, startedAt, stoppingAt, stoppedAt, nextRequestedAt, ops: [first, last] }: FaultWindow,
  host: HostDefinition,
  observations: readonly Observation[],
  history: readonly Op[],
): ProbeObservations {
  const select =
    (isInTime: (observation: Observation) => boolean): SelectObservations =>
    (node, kind, peer) =>
      observations.filter(
        (seen) => seen.node === node && seen.kind === kind && seen.peer === peer && isInTime(seen),
      );
  // A message to a node whose clock is set back seems to end before it began.
  const selectBetween = (from: number, to: number): SelectObservations =>
    select(({ began, ended }) => Math.min(began, ended) > from && Math.max(began, ended) < to);
  const puts = history.filter(({ f, index }) => f === 'put' && index > first && index < last);
  const completions = puts
    .filter(({ type }) => type === 'invoke')
    .flatMap((op) => puts.find(({ process, index }) => process === op.process && index > op.index) ?? []);
  return {
    host,
    before: select(({ ended }) => ended < requestedAt),
    during: selectBetween(startedAt, stoppingAt),
    since: select(({ ended }) => ended >= requestedAt && ended < nextRequestedAt),
    after: selectBetween(stoppedAt, nextRequestedAt),
    completions: completions.filter(({ node = 'n1' }) => node === 'n1'),
  };
}
