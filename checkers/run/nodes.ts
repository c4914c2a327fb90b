/**
 * Checks that no node exited unexpectedly.
 *
 * - A node that cannot restart on its own data is a violation (`restarts.ts`).
 * - A node may halt while its disk fails, if the fault restarts it afterwards, and at any time after its data was
 *   corrupted. The fault lists such nodes in `mayHalt`.
 * - Any other exit is not a consistency violation, but the run had fewer nodes than planned, so it is `unknown`.
 */
import { isClientOp, type Op } from '../../history/op.ts';
import type { Checker, CheckResult } from '../types.ts';
import { lossesOf, summarizeLosses, type TimedLoss } from './data-losses.ts';
import { FaultLog, isOurs, type Fault } from './faults.ts';
import { Restarts, type FailedRestart } from './restarts.ts';

export type NodeEnd = {
  readonly node: string;
  /** `halted` or `exited`. */
  readonly how: string;
  readonly time: number;
  readonly reason: string;
  readonly failedRestart?: FailedRestart;
};

export type NodesDetails = {
  /** The nodes that exited on their own. `because` names the fault that justifies the exit, or is null. */
  readonly ended: readonly (NodeEnd & { readonly because: string | null })[];
  /** What crashes and power losses undid. Absent if the host does not record it. */
  readonly losses?: readonly TimedLoss[];
};

/** Faults whose effect is never undone. */
const PERMANENT = ['flip'];

export class Nodes implements Checker {
  readonly #faults = new FaultLog();
  readonly #restarts = new Restarts();
  readonly #ended: NodeEnd[] = [];
  /** Whether Faultline recorded the history. Histories of other tools do not record node exits. */
  #isOurs = false;
  #isAttached = false;

  push(op: Op): void {
    if (isClientOp(op)) return this.#restarts.push(op, undefined);
    this.#restarts.push(op, this.#faults.push(op));
    this.#isOurs ||= isOurs(op);
    this.#isAttached ||= op.process === 'host' && op.f === 'attached';
    if (op.process !== 'host' || (op.f !== 'node.halted' && op.f !== 'node.exited')) return;
    const failedRestart = this.#restarts.failedRestart(op, this.#faults.faults);
    this.#ended.push({
      node: op.node ?? '',
      how: op.f.slice('node.'.length),
      time: op.time,
      reason: op.error ?? '',
      ...(failedRestart && { failedRestart }),
    });
  }

  finish(): CheckResult {
    const ended = this.#ended.map((end) => ({ ...end, because: this.#excuse(end) }));
    const losses = lossesOf(this.#faults.faults);
    const details: NodesDetails = { ended, ...(losses.length > 0 && { losses }) };
    const result = (verdict: CheckResult['verdict'], summary: string): CheckResult => ({
      checker: 'nodes',
      verdict,
      summary,
      details,
    });
    const unexcused = ended.filter(({ because }) => because === null);
    const first = unexcused.find(({ failedRestart }) => failedRestart !== undefined) ?? unexcused[0];
    if (first === undefined) {
      if (this.#isAttached) return result('valid', 'exits of nodes are not visible on a running system');
      if (!this.#isOurs) return result('valid', 'the history does not record node exits');
      return result(
        'valid',
        [`no node exited unexpectedly${describeExcused(ended)}`, ...summarizeLosses(losses)].join('; '),
      );
    }
    const { node, how, time, reason, failedRestart } = first;
    const log = how === 'exited' ? `; see nodes/${node}/node.log` : '';
    const more = unexcused.length > 1 ? `, and ${unexcused.length - 1} more` : '';
    const rest = `at ${(time / 1e9).toFixed(1)} s: ${reasonLine(reason)}${log}${more}`;
    return failedRestart === undefined
      ? result('unknown', `${node} ${how} unexpectedly ${rest}`)
      : result('invalid', `${node} could not restart on its own data ${rest}`);
  }

  #excuse(end: NodeEnd): string | null {
    if (end.how !== 'halted' || end.failedRestart !== undefined) return null;
    return this.#faults.faults.find((fault) => excuses(fault, end))?.name ?? null;
  }
}

/** Returns `reason` as one line: without an exception's stack, but with the output that older histories append. */
export function reasonLine(reason: string): string {
  const [first = '', ...rest] = reason.split('\n');
  return first.endsWith(':') ? `${first} ${rest.map((line) => line.trim()).join(' | ')}` : first;
}

function excuses({ name, mayHalt, from, until, outcome, undone }: Fault, { node, time }: NodeEnd): boolean {
  if (!mayHalt.includes(node) || time < from) return false;
  if (PERMANENT.includes(name)) return true;
  return outcome === 'on' || (undone && until !== undefined && time <= until);
}

function describeExcused(ended: NodesDetails['ended']): string {
  if (ended.length === 0) return '';
  const nodes = new Set(ended.map(({ node, because }) => `${node} (${because})`));
  return `; ${ended.length} halted as expected after a fault: ${[...nodes].join(', ')}`;
}
