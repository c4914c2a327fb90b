/** Running totals of an exploration. */
import type { JudgedSeed, SeedOutcome } from './outcome.ts';

export interface Tally {
  /** Number of finished seeds, with any outcome. */
  readonly seeds: number;
  readonly valid: number;
  readonly invalid: number;
  readonly unknown: number;
  readonly crashed: number;
  readonly hung: number;
  /** Seeds with only known or expected violations. They are not counted in `invalid`. Absent if there are none. */
  readonly known?: number | undefined;
  /** The totals of client operations, virtual time in ms, and simulated events. */
  readonly ops: number;
  readonly virtual: number;
  readonly events: number;
}

export const NOTHING: Tally = {
  seeds: 0,
  valid: 0,
  invalid: 0,
  unknown: 0,
  crashed: 0,
  hung: 0,
  ops: 0,
  virtual: 0,
  events: 0,
};

export function countedAsKnown(tally: Tally, outcome: JudgedSeed): Tally {
  return { ...counted(tally, outcome), invalid: tally.invalid, known: (tally.known ?? 0) + 1 };
}

export function counted(tally: Tally, outcome: Exclude<SeedOutcome, { kind: 'aborted' }>): Tally {
  const { seeds } = tally;
  if (outcome.kind !== 'judged') {
    return { ...tally, seeds: seeds + 1, [outcome.kind]: tally[outcome.kind] + 1 };
  }
  const { verdict, ops, virtual, events } = outcome;
  return {
    ...tally,
    seeds: seeds + 1,
    [verdict]: tally[verdict] + 1,
    ops: tally.ops + ops,
    virtual: tally.virtual + virtual,
    events: tally.events + events,
  };
}
