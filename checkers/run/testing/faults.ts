/** Builds the faults that a `FaultLog` would collect. */
import type { Fault } from '../faults.ts';

/** Returns a fault that took effect on n1 and was healed. */
export function healedFault(name: string, fields: Partial<Fault> = {}): Fault {
  return {
    lane: 'nemesis-0',
    name,
    parameters: null,
    index: 0,
    from: 0,
    endTime: 1,
    outcome: 'stopped',
    targets: ['n1'],
    tookEffect: true,
    isIdle: false,
    mayHalt: [],
    isUndone: true,
    evidence: null,
    problem: undefined,
    ...fields,
  };
}
