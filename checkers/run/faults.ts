/**
 * Collects the faults of a history, including those of Jepsen's nemesis. Each lane (`nemesis-0`, `nemesis-1`, …, and
 * `nemesis-hand` for manual faults) records `<fault>.start` and `<fault>.stop`, each as an invocation and a completion.
 *
 * A fault may be active from `from` to `endTime`. It is certainly active from `started` to `stopInvocation`. Every view that
 * shows a start time uses `displayedStartTime`.
 */
import { getOwnProperty } from '../../history/json.ts';
import type { Json, Op } from '../../history/op.ts';
import { JepsenNemesis } from './jepsen-faults.ts';
import type { Skipped } from '../../history/skipped.ts';

/** An op's position in the history: its index, and its time in nanoseconds. */
export interface OpPosition {
  readonly index: number;
  readonly time: number;
}

export interface Fault {
  readonly lane: string;
  /** The fault's name, such as `partition` or `pause`. */
  readonly name: string;
  /** The run of the procedure that this fault or action is a part of. */
  readonly procedure?: Fault;
  /** The value of the start's invocation. */
  readonly parameters: Json;
  /** Index and time of the start's invocation. */
  readonly index: number;
  readonly from: number;
  /** The start's completion, or the earlier point (`since`) at which the host saw the fault take effect. */
  started?: OpPosition;
  /** The stop's invocation. */
  stopInvocation?: OpPosition;
  /** Whether its procedure asked for the stop. */
  isEndedByStep?: true;
  /** The nemesis's short description, such as `n1 | n2 n3`. */
  description?: string;
  /** Time of the stop's completion. */
  endTime: number | undefined;
  outcome: FaultOutcome;
  targets: Json;
  /** The links that a partition cut, each from one end to the other. Undefined if they were not recorded. */
  links?: readonly (readonly [from: string, to: string])[];
  /** The links that `delay` or `packet` affected, if it spared others between nodes. */
  impaired?: readonly (readonly [from: string, to: string])[];
  /** How much longer each sync of a slow disk took, in ms. */
  syncDelay?: number;
  /** Whether the fault took effect. Undefined until that is recorded. */
  tookEffect: boolean | undefined;
  /** True if the fault had nothing to act on. */
  isIdle: boolean;
  /** Nodes that are allowed to halt because of the fault. */
  mayHalt: readonly Json[];
  /** True if the stop succeeded. */
  isUndone: boolean;
  /** The measurements behind `tookEffect`; null if none were recorded. */
  evidence: Json;
  /** The error, or the reason for skipping the fault. */
  problem: string | undefined;
  /** Set if the fault was skipped. */
  skipped?: Skipped;
}

/** `starting` lasts until the start completes. `skipped` and `failed` faults were never active. */
export type FaultOutcome = 'starting' | 'on' | 'stopped' | 'skipped' | 'failed';

const LANE_PATTERN = /^nemesis-(\d+|hand\d?)(\.\d+)?$/;
/** Matches the lanes that `jepsen-faults.ts` creates for Jepsen's nemesis. */
const IMPORTED_LANE_PATTERN = /^nemesis-(?!(\d+|hand\d?)(\.\d+)?$)/;
const PHASE_PATTERN = /^(.+)\.(start|stop)$/;

/** Takes all ops of a history in order. */
export class FaultLog {
  readonly faults: Fault[] = [];
  readonly #activeFaults = new Map<string, Fault>();
  readonly #jepsenNemesis = new JepsenNemesis();
  /** Actions of Jepsen's nemesis that are not among `faults`. */
  readonly unrecognizedActions: ReadonlySet<string> = this.#jepsenNemesis.unrecognizedActions;

  /** Returns the fault that the op belongs to, if any. */
  push(op: Op): Fault | undefined {
    if (typeof op.process !== 'string') return undefined;
    if (LANE_PATTERN.test(op.process)) return this.#recordOp(op, op.process);
    return this.#jepsenNemesis.convertOp(op).map((one) => this.#recordOp(one, one.process as string))[0];
  }

  #recordOp(op: Op, lane: string): Fault | undefined {
    const phase = PHASE_PATTERN.exec(op.f);
    if (!phase) return undefined;
    if (phase[2] === 'start' && op.type === 'invoke') return this.#beginFault(op, lane, phase[1]!);
    const fault = this.#activeFaults.get(lane);
    if (!fault) return undefined;
    if (op.type === 'invoke') {
      fault.stopInvocation = { index: op.index, time: op.time };
      if (getProperty(op.value, 'step') === true) fault.isEndedByStep = true;
      return fault;
    }
    if (phase[2] === 'start') this.#onStarted(fault, op);
    else this.#onStopped(fault, op);
    return fault;
  }

  #beginFault(op: Op, lane: string, name: string): Fault {
    const procedure = lane.includes('.') ? this.#activeFaults.get(lane.split('.', 1)[0]!) : undefined;
    const fault: Fault = {
      lane,
      name,
      ...(procedure?.name === 'procedure' && { procedure }),
      parameters: op.value ?? null,
      index: op.index,
      from: op.time,
      endTime: undefined,
      outcome: 'starting',
      targets: null,
      tookEffect: undefined,
      isIdle: false,
      mayHalt: [],
      isUndone: false,
      evidence: null,
      problem: undefined,
    };
    this.faults.push(fault);
    this.#activeFaults.set(lane, fault);
    return fault;
  }

  #onStarted(fault: Fault, op: Op): void {
    const skipped = getProperty(op.value, 'skipped');
    fault.targets = getProperty(op.value, 'targets') ?? null;
    const [index, time] = ['index', 'time'].map((name) => getProperty(getProperty(op.value, 'since'), name));
    const isBackdated = typeof index === 'number' && typeof time === 'number';
    fault.started = isBackdated ? { index, time } : { index: op.index, time: op.time };
    const description = getProperty(op.value, 'about');
    if (typeof description === 'string') fault.description = description;
    for (const field of ['links', 'impaired'] as const) {
      const links = getProperty(op.value, field);
      if (Array.isArray(links))
        fault[field] = links.map((link) => String(link).split('→')).map(([from = '', to = '']) => [from, to]);
    }
    const syncDelay = getProperty(op.value, 'syncDelay');
    if (typeof syncDelay === 'number') fault.syncDelay = syncDelay;
    const mayHalt = getProperty(op.value, 'mayHalt');
    if (Array.isArray(mayHalt)) fault.mayHalt = mayHalt;
    fault.problem = op.error ?? (typeof skipped === 'string' ? skipped : undefined);
    if (typeof skipped === 'string') fault.skipped = op.value as Skipped;
    if (op.type !== 'ok') fault.outcome = 'failed';
    else fault.outcome = skipped === undefined ? 'on' : 'skipped';
    this.#recordObservation(fault, op);
  }

  #onStopped(fault: Fault, op: Op): void {
    fault.outcome = 'stopped';
    fault.endTime = op.time;
    fault.isUndone = op.type === 'ok';
    fault.problem = op.error;
    fault.targets = getProperty(op.value, 'targets') ?? fault.targets;
    this.#recordObservation(fault, op);
    this.#activeFaults.delete(fault.lane);
  }

  #recordObservation(fault: Fault, op: Op): void {
    const observed = getProperty(op.value, 'observed');
    if (observed !== undefined) fault.tookEffect = observed === true;
    fault.evidence = getProperty(op.value, 'evidence') ?? fault.evidence;
    if (getProperty(op.value, 'idle') === true) fault.isIdle = true;
  }
}

/** Returns the start time that people see: the start's completion, or its invocation while it is pending. */
export function displayedStartTime({ started, from }: Fault): number {
  return started?.time ?? from;
}

/** Returns whether Faultline's harness wrote the op. */
export function isFaultlineFault({ process }: Op): boolean {
  return (
    process === 'host' || process === 'runner' || (typeof process === 'string' && LANE_PATTERN.test(process))
  );
}

/**
 * Returns whether a fault comes from another tool's history. Such histories do not record whether a fault took effect,
 * nor which faults were planned.
 */
export function isImportedFault({ lane }: Fault): boolean {
  return IMPORTED_LANE_PATTERN.test(lane);
}

/** Returns whether the fault was ever active. */
export function wasActive({ outcome }: Fault): boolean {
  return outcome === 'on' || outcome === 'stopped';
}

/** Such connections stay silent after their partition has healed. */
export const hasForgottenConnections = (fault: Fault | undefined): boolean =>
  fault !== undefined && wasActive(fault) && getOwnProperty(fault.parameters, 'mode') === 'forget';

/** Returns the faults that every view counts: those that were active. A procedure is one fault, whatever its steps. */
export function countedFaults(faults: readonly Fault[]): readonly Fault[] {
  return faults.filter((fault) => wasActive(fault) && fault.procedure === undefined);
}

function getProperty(value: Json | undefined, name: string): Json | undefined {
  if (typeof value !== 'object' || value === null || !(name in value)) return undefined;
  return (value as { readonly [key: string]: Json })[name];
}
