/** The check `everywhere` for a history with several sets: each key is checked by itself, and the worst result counts. */
import { isClientOp, type Op, type ProcessId } from '../../history/op.ts';
import { plural } from '../../history/wording.ts';
import { isFaultlineFault } from '../run/faults.ts';
import type { Checker, CheckResult } from '../types.ts';
import { ConvergenceChecker, type ConvergenceDetails } from './convergence.ts';

const WORST_FIRST = ['invalid', 'unknown', 'valid'];

export class KeyedConvergenceChecker implements Checker {
  readonly #sets = new Map<string, { readonly checker: ConvergenceChecker; hasAdd: boolean }>();
  readonly #keyByProcess = new Map<ProcessId, string>();
  /** The earlier ops that tell the checker of a new key which reads are final. */
  readonly #context: Op[] = [];

  push(op: Op): void {
    if (!isClientOp(op)) {
      if (isFaultlineFault(op) || op.f === 'final-reads') this.#context.push(op);
      for (const { checker } of this.#sets.values()) checker.push(op);
      return;
    }

    if (op.type === 'invoke') this.#keyByProcess.set(op.process, op.key ?? '');
    const key = this.#keyByProcess.get(op.process) ?? '';
    if (!this.#sets.has(key)) {
      const checker = new ConvergenceChecker();
      for (const earlier of this.#context) checker.push(earlier);
      this.#sets.set(key, { checker, hasAdd: false });
    }

    const set = this.#sets.get(key)!;
    set.hasAdd ||= op.f === 'add' && op.type === 'ok';
    set.checker.push(op);
  }

  finish(): CheckResult<ConvergenceDetails | null> {
    const all = [...this.#sets].map(([key, { checker, hasAdd }]) => ({
      key,
      hasAdd,
      result: checker.finish(),
    }));
    if (all.length < 2) return all[0]?.result ?? new ConvergenceChecker().finish();

    // A set to which nothing was added says nothing about the others.
    const telling = all.filter(({ hasAdd, result }) => hasAdd || result.lacksOperations !== true);
    const { key, result } = (telling.length > 0 ? telling : all).toSorted(
      (a, b) => WORST_FIRST.indexOf(a.result.verdict) - WORST_FIRST.indexOf(b.result.verdict),
    )[0]!;
    const others = telling.filter((one) => one.result.verdict === result.verdict).length - 1;
    const suffix = others > 0 ? `; and ${plural(others, `more ${result.verdict} key`)}` : '';
    return {
      ...result,
      summary: `${JSON.stringify(key)}: ${result.summary}${suffix}`,
      details: result.details && { ...result.details, key },
    };
  }
}
