/** Finds the operations that a violation names, if their clients sent them more than once. */
import { readFileSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { isRunHistory } from '../../../history/long.ts';
import { isClientOp, type Op } from '../../../history/op.ts';
import { isSafeFile } from '../../store/run-files.ts';
import { RunFolder } from '../../store/run-folder.ts';
import type { Fact, ProofPeriod } from '../story/facts.ts';

const MAX_OPERATIONS = 2;

export function mayResend(history: string): boolean {
  const { path, plan } = new RunFolder(dirname(history));
  return (
    isRunHistory(basename(history)) &&
    isSafeFile(path, plan) &&
    readFileSync(plan, 'utf8').includes('resend: true')
  );
}

/** Takes all ops of the history in order. */
export class ResentOperations {
  readonly #invocations = new Map<Op['process'], Op>();
  readonly #resent: Fact<'resent'>[] = [];
  /** By index, with null for an op that is not a client's. Which ops a violation names is known only after the last one. */
  readonly #keys: (string | undefined | null)[] = [];

  push(op: Op): void {
    this.#keys[op.index] = isClientOp(op) ? op.key : null;
    if (!isClientOp(op)) return;
    if (op.type === 'invoke') this.#invocations.set(op.process, op);
    if (op.attempts)
      this.#resent.push({ kind: 'resent', invocation: this.#invocations.get(op.process)!, completion: op });
  }

  /**
   * Returns the resent operations that the violation cites, by index (`named`) or by period (`suspects`). If it cites
   * none, as when a sum is wrong, returns the last earlier operation on the same key that was resent.
   */
  facts(named: readonly number[], suspects: readonly ProofPeriod[]): readonly Fact[] {
    const periods = new Set(suspects.map(({ from, endTime }) => `${from} ${endTime}`));
    const cited = this.#resent.filter(
      ({ invocation, completion: { index, time, attempts } }) =>
        named.includes(invocation.index) ||
        named.includes(index) ||
        periods.has(`${attempts?.[0]?.time} ${time}`),
    );
    if (cited.length > 0) return cited.slice(0, MAX_OPERATIONS);

    const first = Math.min(...named.filter((index) => index in this.#keys && this.#keys[index] !== null));
    const earlier = this.#resent.filter(
      ({ invocation: { key, index } }) => key === this.#keys[first] && index < first,
    );
    if (first === Infinity || earlier.length === 0) return [];
    return [{ ...earlier.at(-1)!, among: earlier.length }];
  }
}
