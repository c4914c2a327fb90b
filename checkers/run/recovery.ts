/**
 * Checks that the system served requests again after all faults were healed. Examines the final reads, which the runner
 * retries until they succeed after its `final-reads` marker.
 *
 * If a read never succeeds, the final state is unknown (an acknowledged write may have been lost unnoticed), so the
 * verdict is `unknown`. In virtual time, no fault remains and no machine can be slow, so the system is stuck and the
 * verdict is `invalid`. The runner then records each node's `node.status`, followed by `stuck`.
 *
 * Exception: if the plan expects a violation and no client operation ever succeeded, the verdict is `unknown`. Such a
 * plan is meant to find a wrong result, and the system more likely never started or did not understand the requests.
 *
 * `details`: `RecoveryDetails`.
 */
import { isClientOp, type Json, type Op } from '../../history/op.ts';
import type { Checker, CheckResult } from '../types.ts';

export type RecoveryDetails = {
  readonly finalReads: number;
  /** Keys whose final read was never answered. */
  readonly unanswered: readonly string[];
  /** The time from the last heal until every answered read had succeeded once. */
  readonly seconds: number | null;
  /** Set if the system is stuck: the time limit in ms, and the status of each node. */
  readonly stuck: { readonly within: Json; readonly nodes: { readonly [node: string]: Json } } | null;
};

export class Recovery implements Checker {
  readonly #isViolationExpected: boolean;
  #isServing = false;
  #since: number | undefined;
  #lastOk: number | undefined;
  /** Whether each final read succeeded, keyed by function, key and requested node. */
  readonly #reads = new Map<string, { readonly key: string; answered: boolean }>();
  /** The final read that each process is running. */
  readonly #open = new Map<number, string>();
  readonly #nodes: { [node: string]: Json } = {};
  #stuck: Op | undefined;

  constructor({ isViolationExpected = false } = {}) {
    this.#isViolationExpected = isViolationExpected;
  }

  push(op: Op): void {
    if (op.type === 'ok' && isClientOp(op)) this.#isServing = true;
    if (op.process === 'host' && op.f === 'node.status') this.#nodes[op.node ?? ''] = op.value ?? null;
    if (op.process === 'runner' && op.f === 'stuck') this.#stuck = op;
    if (op.process === 'runner' && op.f === 'final-reads') this.#since = op.time;
    if (this.#since === undefined || typeof op.process !== 'number') return;
    if (op.type === 'invoke') {
      const key = op.key ?? keysOf(op);
      const name = `${op.f} ${key} ${op.node ?? ''}`;
      this.#open.set(op.process, name);
      if (!this.#reads.has(name)) this.#reads.set(name, { key, answered: false });
      return;
    }
    const read = this.#reads.get(this.#open.get(op.process) ?? '');
    // Count only the first success of a repeated read.
    if (op.type !== 'ok' || read === undefined || read.answered) return;
    read.answered = true;
    this.#lastOk = op.time;
  }

  finish(): CheckResult {
    const unanswered = [...this.#reads.values()].filter(({ answered }) => !answered).map(({ key }) => key);
    const seconds =
      this.#since === undefined || this.#lastOk === undefined ? null : (this.#lastOk - this.#since) / 1e9;
    const within = fieldOf(this.#stuck?.value, 'within');
    const details: RecoveryDetails = {
      finalReads: this.#reads.size,
      unanswered,
      seconds,
      stuck: this.#stuck === undefined ? null : { within, nodes: this.#nodes },
    };
    const result = (verdict: CheckResult['verdict'], summary: string): CheckResult => ({
      checker: 'recovery',
      verdict,
      summary,
      details,
    });
    if (this.#since === undefined) return result('unknown', 'the run ended before its final reads');
    if (this.#reads.size === 0) return result('unknown', 'there were no final reads');
    if (this.#stuck !== undefined && !this.#isServing && this.#isViolationExpected) {
      return result(
        'unknown',
        'no client request was ever answered, which is not the violation that the plan expects; check nodes/*/node.log for the cause, and run the plan without faults and bugs first',
      );
    }
    if (this.#stuck !== undefined) {
      return result(
        'invalid',
        `stuck: ${unanswered.length} of ${this.#reads.size} final reads were not answered within ${Number(within) / 1000} s of virtual time after all faults were healed`,
      );
    }
    if (unanswered.length > 0) {
      return result(
        'unknown',
        `${unanswered.length} of ${this.#reads.size} final reads were never answered after everything was healed`,
      );
    }
    return result(
      'valid',
      `${this.#reads.size === 1 ? 'the final read' : `all ${this.#reads.size} final reads`} answered within ${Math.max(0.01, seconds!).toFixed(2)} s of the last heal`,
    );
  }
}

/** Returns the keys in a transaction's steps, separated by spaces. */
function keysOf({ f, value }: Op): string {
  if (f !== 'txn' || !Array.isArray(value)) return '';
  return value.map((step: Json) => (Array.isArray(step) ? String(step[1]) : '')).join(' ');
}

function fieldOf(value: Json | undefined, name: string): Json {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return null;
  return (value as { readonly [name: string]: Json })[name] ?? null;
}
