/**
 * Runs the `check` function of a user's workload module on the whole history. A failed assertion is a violation.
 * Any other exception, or a return value that is no result, makes the verdict `unknown`.
 *
 * `details`: `{ conflict, found }`, the operations that the function cites and its own details.
 */
import { inspect } from 'node:util';
import type { Json, Op, ProcessId } from '../history/op.ts';
import { DEFECT, INVALID, TOO_FEW_OPERATIONS, valid } from './conclusion.ts';
import { describeFailedAssertion } from './failed-assertion.ts';
import { Pairing } from './pairing.ts';
import type { Checker, CheckResult, Verdict } from './types.ts';

const VERDICTS: readonly unknown[] = ['valid', 'invalid', 'unknown'] satisfies Verdict[];
const MAX_CITED_OPS = 20;

/** A client operation with its outcome. */
export interface CheckedOperation {
  readonly process: ProcessId;
  readonly f: string;
  readonly key: string | undefined;
  /** The argument of the operation. */
  readonly value: Json | undefined;
  /** `info` if the operation may or may not have taken effect, which includes one that never completed. */
  readonly type: 'ok' | 'fail' | 'info';
  /** The value of the completion. */
  readonly result: Json | undefined;
  readonly node: string | undefined;
  /** Positions in the history. `a` precedes `b` in real time if `a.completed < b.invoked`. Infinity for `info`. */
  readonly invoked: number;
  readonly completed: number;
}

export interface HistoryCheckResult {
  readonly verdict: Verdict;
  /** One line that says what was found. */
  readonly summary: string;
  /** The operations that show a violation. The explanation lists them with the faults around them. */
  readonly operations?: readonly Pick<CheckedOperation, 'invoked'>[];
  /** Arbitrary data that is saved in the verdict. */
  readonly details?: Json;
}

/** `operations` are in the order of invocation. `history` has every entry, including faults, with its time. */
export type HistoryCheck = (
  operations: readonly CheckedOperation[],
  context: { readonly history: readonly Op[] },
) => HistoryCheckResult | Promise<HistoryCheckResult>;

export class WorkloadCheck implements Checker {
  readonly #check: HistoryCheck | undefined;
  readonly #history: Op[] = [];

  constructor(check: HistoryCheck | undefined) {
    this.#check = check;
  }

  push(op: Op): void {
    if (this.#check !== undefined) this.#history.push(op);
  }

  async finish(): Promise<CheckResult> {
    if (this.#check === undefined)
      return unknownResult('this check is the `check` function of a workload module, and none is loaded');
    try {
      const operations = pairOperations(this.#history);
      return parseCheckResult(await this.#check(operations, { history: this.#history }), operations.length);
    } catch (error) {
      const summary = describeFailedAssertion(error);
      if (summary !== undefined) return parseCheckResult({ verdict: 'invalid', summary }, 0);
      return unknownResult(
        `the workload's check() threw ${error instanceof Error ? `${error.name}: ${error.message}` : inspect(error)}`,
      );
    }
  }
}

function pairOperations(history: readonly Op[]): readonly CheckedOperation[] {
  const pairing = new Pairing();
  const operations = new Map<number, CheckedOperation>();
  for (const op of history) {
    const paired = pairing.push(op);
    if (paired === undefined) continue;
    const { process, f, key, value, index } = paired.invocation;
    const type = op.type === 'invoke' ? 'info' : op.type;
    const result = op.type === 'invoke' ? undefined : op.value;
    const completed = type === 'info' ? Infinity : op.index;
    operations.set(index, { process, f, key, value, type, result, node: op.node, invoked: index, completed });
  }
  return [...operations.values()];
}

function parseCheckResult(returned: unknown, count: number): CheckResult {
  const {
    verdict,
    summary,
    operations = [],
    details = null,
  } = (returned ?? {}) as Partial<HistoryCheckResult>;
  if (verdict === undefined || !VERDICTS.includes(verdict) || typeof summary !== 'string') {
    const resultText = inspect(returned, {
      depth: 0,
      breakLength: Infinity,
      maxArrayLength: 3,
      maxStringLength: 80,
    });
    return unknownResult(
      `the workload's check() returned ${resultText}; expected { verdict: 'valid' | 'invalid' | 'unknown', summary }`,
    );
  }
  const cited = Array.isArray(operations) ? (operations as readonly (CheckedOperation | undefined)[]) : [];
  const conflict = cited
    .slice(0, MAX_CITED_OPS)
    .flatMap((one) => (typeof one?.invoked === 'number' ? [{ invoke: one.invoked }] : []));
  return {
    checker: 'workload',
    ...{ valid: valid(count), invalid: INVALID, unknown: TOO_FEW_OPERATIONS }[verdict],
    summary,
    details: { conflict, found: coerceDetailsToJson(details) },
  };
}

/** Details that cannot be saved must not hide the verdict. */
function coerceDetailsToJson(details: unknown): Json {
  try {
    return JSON.parse(JSON.stringify(details) ?? 'null') as Json;
  } catch {
    return inspect(details, { depth: 2 });
  }
}

function unknownResult(summary: string): CheckResult {
  return { checker: 'workload', ...DEFECT, summary, details: null };
}
