/**
 * One test case of a fault: a plan entry, and what the probe (a test system that reports what it sees) must observe.
 */
import { expect } from 'vitest';
import type { FaultName } from '../../../../nemesis/faults/index.ts';
import { NODES, type Observation } from './probe-run.ts';
import type { ProbeObservations } from './seen.ts';

export type FaultEntry = { readonly fault: FaultName; readonly [field: string]: unknown };
type ObservationCheck = (probeObservations: ProbeObservations) => void;

export interface FaultTestRow {
  readonly name: string;
  readonly entry: FaultEntry;
  /** A fault that runs before each round of `entry`. */
  readonly prepare?: FaultEntry;
  /** The node that the fault keeps from reporting. All others must keep running. */
  readonly silencedNode?: string;
  /** A check that must pass while the fault is active, and must fail without the fault. */
  readonly checkDuring: ObservationCheck;
  readonly checkAfter?: ObservationCheck;
  /** For faults with a random effect: a check that must pass after some round. The fault is repeated until then. */
  readonly checkAfterSomeRound?: ObservationCheck;
}

/**
 * The heartbeats that every node must report during a fault. With fewer, a check that nothing happened proves little.
 */
const MIN_HEARTBEATS = 8;

export function checkDuring(
  { silencedNode, checkDuring: during }: Pick<FaultTestRow, 'silencedNode' | 'checkDuring'>,
  probeObservations: ProbeObservations,
): void {
  for (const node of NODES.filter((node) => node !== silencedNode))
    expect(probeObservations.during(node, 'beat').length, `beats of ${node}`).toBeGreaterThanOrEqual(
      MIN_HEARTBEATS,
    );
  during(probeObservations);
}

/** Also checks that every link works again, so that the next row starts on a healthy system. */
export function checkAfter({ checkAfter: after }: FaultTestRow, probeObservations: ProbeObservations): void {
  for (const to of NODES)
    for (const from of NODES.filter((node) => node !== to))
      expect(
        receivedMessages(probeObservations, 'after', from, to),
        `${from} reaches ${to} again`,
      ).not.toEqual([]);
  expect(probeObservations.after('n1', 'put'), 'clients reach n1 again').not.toEqual([]);
  after?.(probeObservations);
}

/** Returns what `to` received from `from`: lines on a TCP stream for programs, and messages for other systems. */
export function receivedMessages(
  probeObservations: ProbeObservations,
  phase: 'during' | 'since' | 'after',
  from: string,
  to: string,
): readonly Observation[] {
  return probeObservations[phase](to, probeObservations.host.runs === 'programs' ? 'line' : 'message', from);
}

export const distinctResults = (observations: readonly Observation[]): unknown[] => [
  ...new Set(observations.map(({ result }) => result)),
];
export const observedValues = (observations: readonly Observation[]): number[] =>
  observations.map(({ value }) => value!);
export const observedDurations = (observations: readonly Observation[]): number[] =>
  observations.map(({ began, ended }) => ended - began);

export function expectAtLeast(numbers: readonly number[], minimum: number): void {
  expect(numbers).not.toEqual([]);
  expect(Math.min(...numbers)).toBeGreaterThanOrEqual(minimum);
}
