/**
 * Decides what the faults of a run excuse after they are healed. The runner asks which nodes it must wait for, and the
 * checks ask what they must not count. Both derive the answer from the history.
 */
import { traitsOfFault } from '../../history/fault-traits.ts';
import { getOwnProperty, isList, isObject } from '../../history/json.ts';
import type { Json } from '../../history/op.ts';
import type { Excuse } from '../caveats.ts';
import { wasActive, type Fault } from './faults.ts';
import { changesMembers, memberChangeExcuse } from './membership.ts';
import { isProcedure, refusalOf } from './procedures.ts';

/** Default time allowed for answering all final reads after the last heal, and again for the final write, in ms. */
export const SETTLE_MS = 15_000;
/** A clock jump can postpone a timer by its size, which is harmless if the run waits this many times as long. */
const SETTLE_PER_JUMP = 3;

/** Returns one excuse for each reason. */
export function excusesOf(faults: readonly Fault[], settle = SETTLE_MS): readonly Excuse[] {
  const byReason = new Map<string, Excuse>();
  const ofFaults = faults.filter(wasActive).flatMap((fault) => excuseOf(fault, settle) ?? []);
  for (const excuse of [...excusesOfProcedures(faults), ...ofFaults]) {
    const nodes = excuse.nodes && [
      ...new Set([...(byReason.get(excuse.reason)?.nodes ?? []), ...excuse.nodes]),
    ];
    if (nodes?.length !== 0) byReason.set(excuse.reason, { ...excuse, ...(nodes && { nodes }) });
  }
  return [...byReason.values()];
}

export const coversNode = ({ nodes }: Excuse, node: string): boolean => nodes?.includes(node) !== false;

/** Returns whether the excuse lets its nodes halt or refuse requests. */
export const isDiskExcuse = ({ cause }: Excuse): boolean =>
  cause === 'damaged-data' || cause === 'disk-error';

/** A cluster must serve its clients after a change of members, but need not after the other causes. */
export const excusesStall = ({ cause }: Excuse): boolean => cause !== 'member-change';

/** Only the latest run counts, because it may have repaired what an earlier one left. */
function excusesOfProcedures(faults: readonly Fault[]): readonly Excuse[] {
  const run = faults.findLast((fault) => isProcedure(fault) && fault.tookEffect === true);
  if (run === undefined) return [];
  const stopped = getOwnProperty(run.evidence, 'stopped');
  const subject = `the procedure ${run.description}`;
  if (refusalOf(run) !== undefined)
    return [
      {
        stance: 'scope',
        cause: 'gave-up',
        reason: `${subject} gave up`,
        remedy: 'make it retry or roll back',
      },
    ];
  if (!isList(stopped)) return [];
  const reason = `${subject} left a server stopped`;
  return [
    {
      stance: 'scope',
      cause: 'node-down',
      nodes: stopped.map(String),
      reason,
      remedy: 'make it start that again',
    },
  ];
}

function excuseOf(fault: Fault, settle: number): Excuse | null {
  const { name, mayHalt, isIdle } = fault;
  const cause = traitsOfFault(name).leaves;
  const halting = { stance: 'scope', nodes: mayHalt.map(String), remedy: `run without \`${name}\`` } as const;
  switch (cause) {
    case 'damaged-data':
      return { cause, ...halting, reason: 'stored data was damaged' };
    case 'disk-error':
      return { cause, ...halting, reason: 'a disk failed' };
    case 'clock-jump':
      return {
        stance: 'scope',
        cause,
        nodes: [...clockJumpsOf(fault)]
          .filter(([, ms]) => ms > settle / SETTLE_PER_JUMP)
          .map(([node]) => node),
        reason: 'a clock may have jumped by more than a third of `settle`',
        remedy: 'lower the `offset` or raise `settle`',
      };
    case 'action':
      // An action can remove any node, not only its target.
      return !isIdle && changesMembers(fault) ? memberChangeExcuse(fault) : null;
    case 'new-member':
    case 'new-release':
    case 'nothing':
      return null;
  }
}

/** Returns by how many ms the clock of each target was wrong: as measured, or else as planned, or else Infinity. */
export function clockJumpsOf({ targets, evidence, parameters }: Fault): ReadonlyMap<string, number> {
  const sizeOf = (offset: Json | undefined): number => {
    if (isObject(offset)) return Math.max(...Object.values(offset).map(sizeOf));
    return typeof offset === 'number' ? Math.round(Math.abs(offset)) : Infinity;
  };
  const measured = getOwnProperty(evidence, 'skewed');
  return new Map(
    (isList(targets) ? targets.map(String) : []).map((node) => [
      node,
      sizeOf(getOwnProperty(measured, node) ?? getOwnProperty(parameters, 'offset')),
    ]),
  );
}
