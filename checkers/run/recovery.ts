/**
 * Did the system serve again once everything was healed? Looks at the final reads: the reads that the
 * runner invokes, each until it is answered, after its `final-reads` mark.
 *
 * A read that is never answered leaves open what the system ended with (an acknowledged write may be
 * gone unseen), so the run proves less than it promised: `unknown`. In virtual time it proves
 * more: nothing is broken any more and no machine can be slow, so the system is stuck, which breaks its
 * promise as a wrong answer does: `invalid`. The runner says so (`stuck`), after what every node says of
 * itself (`node.status`).
 *
 * A plan that expects a violation is meant to find a wrong answer. Where no client was ever answered there is
 * none, and the likelier cause is a system that never started to serve, or was asked in a way that it doesn't
 * understand: `unknown`.
 *
 * `details`: `RecoveryDetails`.
 */
import { isClientOp, type Json, type Op } from '../../history/op.ts';
import type { Checker, CheckResult } from '../types.ts';

export type RecoveryDetails = {
  readonly finalReads: number;
  /** Keys whose final read was never answered. */
  readonly unanswered: readonly string[];
  /** From the last heal until each had been answered once. */
  readonly seconds: number | null;
  /** Where the system is stuck: ms it had, and each node with what it says of itself. */
  readonly stuck: { readonly within: Json; readonly nodes: { readonly [node: string]: Json } } | null;
};

export class Recovery implements Checker {
  readonly #isViolationExpected: boolean;
  #isServing = false;
  #since: number | undefined;
  #lastOk: number | undefined;
  /** Final reads by function, key and, where it was asked for, node: whether it was answered. */
  readonly #reads = new Map<string, { readonly key: string; answered: boolean }>();
  /** Which of them each process is at. */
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
    // One that is done again, to see more, was answered already.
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
        'no client was ever answered, which is not the violation that the plan expects: look in nodes/*/node.log for why the nodes do not serve, and run the plan without faults and bugs first',
      );
    }
    if (this.#stuck !== undefined) {
      return result(
        'invalid',
        `stuck: ${unanswered.length} of ${this.#reads.size} final reads were not answered within ${Number(within) / 1000} s of virtual time, with nothing broken any more`,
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
      `${this.#reads.size === 1 ? 'the final read' : `all ${this.#reads.size} final reads`} answered within ${seconds!.toFixed(2)} s of the last heal`,
    );
  }
}

/** Of a transaction, which has its keys in its steps, answered or not. */
function keysOf({ f, value }: Op): string {
  if (f !== 'txn' || !Array.isArray(value)) return '';
  return value.map((step: Json) => (Array.isArray(step) ? String(step[1]) : '')).join(' ');
}

function fieldOf(value: Json | undefined, name: string): Json {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return null;
  return (value as { readonly [name: string]: Json })[name] ?? null;
}
