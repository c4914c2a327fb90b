/** The part of the check `non-vacuity` that concerns faults: whether those of the plan were injected, took effect and were healed. */
import { getOwnProperty } from '../../history/json.ts';
import type { Op } from '../../history/op.ts';
import { diagnosisCaveat, type OwnCaveat } from '../caveats.ts';
import { bystanderCaveats, mayAffect } from './bystanders.ts';
import {
  FaultLog,
  countedFaults,
  isImportedFault,
  displayedStartTime,
  wasActive,
  type Fault,
} from './faults.ts';
import {
  listShutdownKills,
  whyNeverActive,
  describeObservedTriggers,
  explainIneffectiveFault,
} from './vacuity-advice.ts';
import { hasCompleted, isOutsideFault, isProcedure, refusalOf } from './procedures.ts';
import { actionOf } from './membership.ts';
import { WorkloadPauses } from './workload-pauses.ts';

const ACTION_REMEDY = 'correct it in `system.actions`, or remove the step';
const NEVER_STARTED_ADVICE = 'the run ended first; lower `after` or raise `time`';

export interface FaultRequirements {
  /** Number of nemesis entries in the plan; their lanes are `nemesis-0` to `nemesis-<faults - 1>`. */
  readonly faults: number;
  /** Whether each lane must have had an active fault (the default), or one is enough. */
  readonly lanes?: 'each' | 'some';
}

export type FaultCounts = {
  readonly on: number;
  readonly observed: number;
  readonly skipped: number;
  readonly idle: number;
  readonly failed: number;
  /** The active faults that reached a node on which clients depend. Absent if clients depend on all nodes. */
  readonly relevant?: number;
};

interface FaultReport {
  readonly active: readonly Fault[];
  readonly counts: FaultCounts;
  /** Describes the faults that may have left their nodes unusable, and so may be why operations failed. */
  readonly unhealed: readonly string[];
  /** The other reasons why the faults prove too little. */
  readonly lacks: readonly string[];
  readonly caveats: readonly OwnCaveat[];
  /** A suffix for the summary of a valid result. */
  readonly summary: string;
}

export class FaultEffects {
  readonly pauses = new WorkloadPauses();
  readonly #requirements: FaultRequirements;
  readonly #faultLog = new FaultLog();
  /** The nodes that clients depend on, if the run has others. */
  #neededNodes: readonly string[] | undefined;

  constructor(requirements: FaultRequirements) {
    this.#requirements = requirements;
  }

  /** Takes the ops that are not those of clients. */
  push(op: Op): void {
    this.#faultLog.push(op);
    this.pauses.push(op);
    if (op.process === 'host' && op.f === 'needed' && Array.isArray(op.value))
      this.#neededNodes = op.value.map(String);
  }

  finish(): FaultReport {
    const { faults } = this.#faultLog;
    const needed = this.#neededNodes;
    const counted = faults.filter((fault) => !this.#isIneffectiveFaultAllowed(fault));
    const effective = counted.filter((fault) => wasActive(fault) && !fault.isIdle);
    // A procedure that has given up is judged by its outcomes.
    const idleLanes = this.#idleLanes([
      ...effective,
      ...faults.filter((one) => refusalOf(one) !== undefined),
    ]);
    // A procedure counts by its steps.
    const active = effective.filter((fault) => !isProcedure(fault));

    const counts: FaultCounts = {
      on: active.length,
      observed: active.filter(({ tookEffect }) => tookEffect === true).length,
      skipped: faults.filter(({ outcome }) => outcome === 'skipped').length,
      idle: faults.filter(({ isIdle }) => isIdle).length,
      failed: faults.filter(({ outcome }) => outcome === 'failed').length,
      ...(needed && { relevant: active.filter((fault) => mayAffect(fault, needed)).length }),
    };
    const caveats: OwnCaveat[] = [
      ...(idleLanes.length > 0 ? faults.flatMap(describeObservedTriggers) : []).map((reason) =>
        diagnosisCaveat(reason),
      ),
      ...faults
        .filter((fault) => fault.name === 'shutdown' && this.#isIneffectiveFaultAllowed(fault))
        .flatMap(missingEffectProblems)
        .map((reason): OwnCaveat => ({ stance: 'scope', cause: 'tolerated', part: 'shutdown', reason })),
      ...procedureCaveats(faults),
      ...(needed ? bystanderCaveats(active, needed) : []),
    ];

    return {
      active,
      counts,
      unhealed: counted.filter(isUnhealed).flatMap(missingEffectProblems),
      lacks: [...idleLanes, ...counted.filter((fault) => !isUnhealed(fault)).flatMap(missingEffectProblems)],
      caveats,
      summary: active.length === 0 ? '' : faultsText(countedFaults(faults)),
    };
  }

  /**
   * Returns whether a randomly generated fault without effect leaves the run conclusive. An action may fail because
   * another fault made its node unavailable, a program may need more than the time limit to shut down, and a short
   * delay may meet no message.
   */
  #isIneffectiveFaultAllowed(fault: Fault): boolean {
    // The procedure learns that its action has failed, and throws unless it expects that.
    if (fault.procedure !== undefined && fault.name === 'do') return fault.tookEffect === false;
    if (this.#requirements.lanes !== 'some' || fault.tookEffect !== false) return false;
    if (fault.name === 'delay') return true;
    if (fault.name !== 'do') return listShutdownKills(fault).length > 0;
    if (this.#faultLog.faults.some(({ lane, tookEffect }) => lane === fault.lane && tookEffect === true))
      return true;
    const overlaps = ({ from, endTime = Infinity }: Fault): boolean =>
      from <= fault.endTime! && endTime >= fault.from;
    return this.#faultLog.faults.some((other) => other.name !== 'do' && wasActive(other) && overlaps(other));
  }

  #idleLanes(faults: readonly Fault[]): string[] {
    const lanes = new Set(faults.filter((fault) => !this.#wasPaused(fault)).map(({ lane }) => lane));
    if (this.#requirements.lanes === 'some' && lanes.size > 0) return [];
    // A procedure that was started by hand stands for its entry, whose time may not have come.
    const hasManualRun = faults.some((fault) => isProcedure(fault) && fault.lane.includes('hand'));
    const idle: string[] = [];
    for (let i = 0; i < this.#requirements.faults; i++) {
      const lane = `nemesis-${i}`;
      if (lanes.has(lane) || (hasManualRun && !this.#faultLog.faults.some((one) => one.lane === lane)))
        continue;
      idle.push(this.#explainIdleLane(lane));
    }
    return idle;
  }

  #explainIdleLane(lane: string): string {
    const faults = this.#faultLog.faults.filter((fault) => fault.lane === lane);
    const ineffective = faults.findLast(
      (fault) => wasActive(fault) && !fault.isIdle && !this.#wasPaused(fault),
    );
    if (ineffective !== undefined)
      return `no ${ineffective.name} of ${lane} was observed to take effect${explainIneffectiveFault(ineffective)}`;
    const lastFault = faults.at(-1);
    const reason = lastFault === undefined ? NEVER_STARTED_ADVICE : this.#whyNoEffect(lastFault);
    return `${lane} never injected a fault: ${reason}`;
  }

  #whyNoEffect(fault: Fault): string {
    if (isProcedure(fault) && fault.isIdle)
      return `the procedure ${fault.description} always ended before its first step`;
    return this.#wasPaused(fault) ? 'the workload was paused for the whole fault' : whyNeverActive(fault);
  }

  /** Whether the workload was paused for the whole duration of the fault. */
  #wasPaused({ from, endTime }: Fault): boolean {
    return (
      endTime !== undefined && endTime > from && this.pauses.pausedBetween(from, endTime) >= endTime - from
    );
  }
}

/** Names the procedures that never completed although no fault was in their way, and the actions of modules that never succeeded. */
function procedureCaveats(faults: readonly Fault[]): readonly OwnCaveat[] {
  const runs = Map.groupBy(faults.filter(isProcedure), ({ description = '' }) => description);
  const incomplete = [...runs].flatMap(([name, own]) => {
    const refused = own.findLast((run) => refusalOf(run) !== undefined);
    if (refused === undefined || own.some(hasCompleted)) return [];
    const wasDisturbed = faults.some((fault) => isOutsideFault(fault) && fault.from <= refused.endTime!);
    return wasDisturbed ? [] : neverCompletedCaveat(name, own.map(refusalOf).find(Boolean) ?? '');
  });

  // A script may test a condition with a command that fails.
  const actions = Map.groupBy(
    faults.filter(
      ({ procedure, name, parameters }) =>
        procedure !== undefined && name === 'do' && getOwnProperty(parameters, 'script') !== true,
    ),
    ({ parameters, procedure }) =>
      `the action ${actionOf(parameters)} of the procedure ${procedure!.description} never succeeded`,
  );
  const failed = [...actions].filter(
    ([, tries]) =>
      !tries.some(({ tookEffect }) => tookEffect === true) &&
      tries.some(({ procedure }) => refusalOf(procedure!) === undefined),
  );
  return [
    ...incomplete,
    ...failed.map(([reason]): OwnCaveat => ({
      stance: 'unchecked',
      remedy: ACTION_REMEDY,
      cause: 'not-exercised',
      part: reason,
      reason,
    })),
  ];
}

export function neverCompletedCaveat(name: string, refusal: string): OwnCaveat {
  return {
    stance: 'unchecked',
    cause: 'not-exercised',
    part: `completion of ${name}`,
    reason: `the procedure ${name} always gave up: ${refusal}`,
    remedy: 'correct it or its entry, so that it can finish',
  };
}

/** Whether a fault has failed while it started or ended, which may have left its nodes unusable. */
function isUnhealed({ outcome, isUndone, problem }: Fault): boolean {
  return (
    outcome === 'failed' ||
    (outcome !== 'on' && outcome !== 'starting' && (!isUndone || problem !== undefined))
  );
}

function faultsText(faults: readonly Fault[]): string {
  const count = `${faults.length} ${faults.length === 1 ? 'fault' : 'faults'}`;
  if (faults.some(isImportedFault)) return `, ${count} recorded`;
  const observed = faults.filter(({ tookEffect }) => tookEffect === true).length;
  return `, ${observed < faults.length ? `${observed} of ` : ''}${count} observed`;
}

function missingEffectProblems(fault: Fault): string[] {
  if (isImportedFault(fault)) return [];
  if (isProcedure(fault) && fault.outcome === 'stopped') return fault.isUndone ? [] : [fault.problem!];
  const { name, lane, outcome, tookEffect, isIdle, isUndone, problem } = fault;
  const faultText = `${name} of ${lane} at ${(displayedStartTime(fault) / 1e9).toFixed(1)} s`;
  if (outcome === 'failed') return [`${faultText} failed${problem === undefined ? '' : `: ${problem}`}`];
  if (outcome === 'starting') return [`${faultText} never became active`];
  if (outcome === 'skipped' || isIdle || tookEffect === true) return [];
  if (outcome === 'on') return [`${faultText} was not observed to take effect before the history ended`];
  if (!isUndone) return [`${faultText} could not be healed${explainIneffectiveFault(fault)}`];
  return [`${faultText} was not observed to take effect${explainIneffectiveFault(fault)}`];
}
