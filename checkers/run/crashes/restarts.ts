/**
 * Decides whether a node that exited on its own failed to restart on its own data. That is a violation only if nothing
 * else can explain it: the disk was healthy, no bit was flipped, and no other fault made the node's peers unreachable.
 */
import { getOwnProperty } from '../../../history/json.ts';
import { isClientOp, type Op } from '../../../history/op.ts';
import { exitOf } from './ending.ts';
import { hasExternalCause, type CallErrors } from './excuses.ts';
import { wasActive, type Fault } from '../faults.ts';
import { mayChangeMembers } from '../membership.ts';
import { isPlainRestart, traitsOfFault } from '../../../history/fault-traits.ts';

export type FailedRestart = {
  /** The fault that brought the node down. */
  readonly fault: string;
  /** The index of the op that started that fault. */
  readonly faultIndex: number;
  /** The times at which the fault and the restart were requested, in ns. */
  readonly faultTime: number;
  readonly restartTime: number;
  /** Set if the node had already exited during a restart, and was started once more after all faults were healed. */
  readonly isSecond?: true;
  /** Set if the restart had completed, so that clients could reach the node. */
  readonly wasUp?: true;
};

interface Restart {
  readonly fault: Fault;
  readonly time: number;
  readonly isSecond?: true;
}

export class RestartTracker {
  /** The latest restart of each node that has not answered a client since. */
  readonly #latestRestarts = new Map<string, Restart>();
  /** The restart that preceded each node's latest exit. */
  readonly #restartsBeforeExit = new Map<string, Restart>();
  readonly #lastHalt = new Map<string, number>();

  /** Processes the next op of the history. `fault` is the fault that `op` belongs to, if any. */
  push(op: Op, fault: Fault | undefined): void {
    if (isClientOp(op)) {
      if (op.type === 'ok' && op.node !== undefined && this.#latestRestarts.size > 0)
        this.#latestRestarts.delete(op.node);
    } else if (op.process === 'runner' && op.f === 'second-restart' && op.node !== undefined) {
      const first = this.#restartsBeforeExit.get(op.node);
      if (first !== undefined) this.#latestRestarts.set(op.node, { ...first, time: op.time, isSecond: true });
    } else if (op.process === 'host' && op.f === 'node.restarted' && op.node !== undefined) {
      const first = this.#latestRestarts.get(op.node);
      if (first !== undefined) this.#latestRestarts.set(op.node, { ...first, time: op.time });
    } else if (fault !== undefined && op.type === 'invoke' && op.f.endsWith('.stop')) {
      for (const node of targetsOf(fault)) {
        const hasHalted = fault.mayHalt.includes(node) && (this.#lastHalt.get(node) ?? -1) >= fault.from;
        if (isPlainRestart(fault.name) || hasHalted) this.#latestRestarts.set(node, { fault, time: op.time });
      }
    }
  }

  /**
   * Returns whether the node of the entry `end` exited before it had come up from a restart that another fault may have disturbed.
   * The host stops waiting for a restart after some seconds, and marks a node that has not become ready since as `unready`.
   */
  isRestartDisturbed(end: Op, faults: readonly Fault[]): boolean {
    const { node = '', value } = end;
    const restart = this.#latestRestarts.get(node);
    return (
      restart !== undefined &&
      (isInRestart(end, restart) || getOwnProperty(value, 'unready') === true) &&
      faults.some((other) => mayExplainFailure(other, node, restart))
    );
  }

  /** Returns whether the node has not answered a client since the runner started it a second time. */
  isSecondRestart(node: string): boolean {
    return this.#latestRestarts.get(node)?.isSecond === true;
  }

  /** Returns the failed restart that a `node.halted` or `node.exited` entry shows, if any, given all faults so far. */
  failedRestart(end: Op, faults: readonly Fault[], callErrors: CallErrors): FailedRestart | undefined {
    const node = end.node ?? '';
    const restart = this.#latestRestarts.get(node);
    this.#latestRestarts.delete(node);
    if (restart !== undefined) this.#restartsBeforeExit.set(node, restart);
    if (end.f === 'node.halted') this.#lastHalt.set(node, end.time);
    if (restart === undefined || hasExternalCause(exitOf(end), callErrors)) return undefined;
    const { fault, time, isSecond } = restart;
    if (!isInRestart(end, restart)) return undefined;
    if (faults.some((other) => mayExplainFailure(other, node, restart))) return undefined;
    const wasUp = isSecond !== true && fault.isUndone && (fault.endTime ?? Infinity) < end.time;
    return {
      fault: fault.name,
      faultIndex: fault.index,
      faultTime: fault.from,
      restartTime: time,
      ...(isSecond && { isSecond }),
      ...(wasUp && { wasUp }),
    };
  }
}

/** Program hosts record `restarting`. On other hosts a restart lasts until the fault's stop completes. */
function isInRestart({ value, time }: Op, { fault }: Restart): boolean {
  return (getOwnProperty(value, 'restarting') ?? time <= (fault.endTime ?? Infinity)) === true;
}

function mayExplainFailure(other: Fault, node: string, restart: Restart): boolean {
  if (!wasActive(other) && other.outcome !== 'starting') return false;
  const isHit = other.outcome === 'starting' || targetsOf(other).includes(node);
  const { leaves, hinders } = traitsOfFault(other.name);
  if (leaves === 'damaged-data') return isHit;
  if (other === restart.fault) return false;
  // An action may have removed the node from its cluster while it was down.
  const mayRemove = leaves === 'action' && mayChangeMembers(other);
  const startTime = mayRemove ? restart.fault.from : restart.time;
  const { endTime = Infinity } = other;
  // In virtual time, a second restart can follow the last heal at the same instant.
  const isOver = restart.isSecond ? endTime <= startTime : endTime < startTime;
  if (isOver || hinders === 'none') return false;
  if (leaves === 'disk-error') return other.outcome === 'starting' || other.mayHalt.includes(node);
  return hinders === 'any' || isHit;
}

function targetsOf({ targets }: Fault): readonly string[] {
  return Array.isArray(targets) ? targets.filter((node) => typeof node === 'string') : [];
}
