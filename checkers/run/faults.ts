/**
 * The faults of a history, as the nemesis recorded them: each lane (`nemesis-0`, `nemesis-1`, …, and
 * `nemesis-hand` for what a person started) writes `<fault>.start` and `<fault>.stop`, each an invoke and
 * a completion.
 *
 * A start that ended `ok` and was not skipped is a fault that was on, from the invoke of its start to the
 * completion of its stop, or to the end of the history. Those of Jepsen's nemesis count as well.
 */
import type { Json, Op } from '../../history/op.ts';
import { JepsenNemesis } from './jepsen-faults.ts';

export interface Fault {
  readonly lane: string;
  /** `partition`, `pause`, … */
  readonly name: string;
  /** What was asked for: the value of the start's invoke. */
  readonly parameters: Json;
  /** Index and time of the start's invoke. */
  readonly index: number;
  readonly from: number;
  /** Time of the stop's completion. */
  until: number | undefined;
  outcome: FaultOutcome;
  targets: Json;
  /** Did it take effect? Undefined until that is recorded. */
  observed: boolean | undefined;
  /** It had nothing to take effect on: it shows nothing either way. */
  idle: boolean;
  /** Nodes that may rightly halt because of it. */
  mayHalt: readonly Json[];
  /** Its stop went as it should: whatever it had done is undone. */
  undone: boolean;
  /** What shows that it took effect, or that it did not; null where nothing was said. */
  evidence: Json;
  /** What went wrong, or why it was skipped. */
  problem: string | undefined;
}

/** `starting` until the start completed; `skipped` and `failed` were never on. */
export type FaultOutcome = 'starting' | 'on' | 'stopped' | 'skipped' | 'failed';

const LANE = /^nemesis-(\d+|hand)$/;
/** Of Jepsen's nemesis, which has no lanes: see `jepsen-faults.ts`. */
const FOREIGN = /^nemesis-(?!\d+$|hand$)/;
const PHASE = /^(.+)\.(start|stop)$/;

/** Takes all ops of a history in order; knows the faults so far. */
export class FaultLog {
  readonly faults: Fault[] = [];
  readonly #current = new Map<string, Fault>();
  readonly #jepsen = new JepsenNemesis();
  /** Actions of Jepsen's nemesis that are not among `faults`. */
  readonly unrecognized: ReadonlySet<string> = this.#jepsen.unrecognized;

  /** The fault that the op says something of, if any. */
  push(op: Op): Fault | undefined {
    if (typeof op.process !== 'string') return undefined;
    const foreign = this.#jepsen.read(op);
    if (foreign !== undefined) return this.#take(foreign, foreign.process as string);
    return LANE.test(op.process) ? this.#take(op, op.process) : undefined;
  }

  #take(op: Op, lane: string): Fault | undefined {
    const phase = PHASE.exec(op.f);
    if (!phase) return undefined;
    if (phase[2] === 'start' && op.type === 'invoke') return this.#begin(op, lane, phase[1]!);
    const fault = this.#current.get(lane);
    if (!fault || op.type === 'invoke') return fault;
    if (phase[2] === 'start') this.#started(fault, op);
    else this.#stopped(fault, op);
    return fault;
  }

  #begin(op: Op, lane: string, name: string): Fault {
    const fault: Fault = {
      lane,
      name,
      parameters: op.value ?? null,
      index: op.index,
      from: op.time,
      until: undefined,
      outcome: 'starting',
      targets: null,
      observed: undefined,
      idle: false,
      mayHalt: [],
      undone: false,
      evidence: null,
      problem: undefined,
    };
    this.faults.push(fault);
    this.#current.set(lane, fault);
    return fault;
  }

  #started(fault: Fault, op: Op): void {
    const skipped = field(op.value, 'skipped');
    fault.targets = field(op.value, 'targets') ?? null;
    const mayHalt = field(op.value, 'mayHalt');
    if (Array.isArray(mayHalt)) fault.mayHalt = mayHalt;
    fault.problem = op.error ?? (typeof skipped === 'string' ? skipped : undefined);
    if (op.type !== 'ok') fault.outcome = 'failed';
    else fault.outcome = skipped === undefined ? 'on' : 'skipped';
    this.#observe(fault, op);
  }

  #stopped(fault: Fault, op: Op): void {
    fault.outcome = 'stopped';
    fault.until = op.time;
    fault.undone = op.type === 'ok';
    fault.problem = op.error;
    fault.targets = field(op.value, 'targets') ?? fault.targets;
    this.#observe(fault, op);
    this.#current.delete(fault.lane);
  }

  #observe(fault: Fault, op: Op): void {
    const observed = field(op.value, 'observed');
    if (observed !== undefined) fault.observed = observed === true;
    fault.evidence = field(op.value, 'evidence') ?? fault.evidence;
    if (field(op.value, 'idle') === true) fault.idle = true;
  }
}

/** Written by our harness, which says of nodes and faults what there is to say. */
export function isOurs({ process }: Op): boolean {
  return process === 'host' || process === 'runner' || (typeof process === 'string' && LANE.test(process));
}

/** A history of others does not say whether its faults took effect, nor which were asked for. */
export function isForeign({ lane }: Fault): boolean {
  return FOREIGN.test(lane);
}

/** Was it on at all? */
export function wasOn({ outcome }: Fault): boolean {
  return outcome === 'on' || outcome === 'stopped';
}

function field(value: Json | undefined, name: string): Json | undefined {
  if (typeof value !== 'object' || value === null || !(name in value)) return undefined;
  return (value as { readonly [key: string]: Json })[name];
}
