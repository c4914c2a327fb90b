/** Counts the outcomes of each function in a run, to find functions that never succeeded and their usual error. */
import { CAS_MISMATCH_ERROR, type Json, type Op } from '../../history/op.ts';
import { isReadName, isReadOp } from './reads.ts';

const NO_ERROR_TEXT = 'no error was recorded';

/** Distinct errors counted for each function; further ones are ignored. */
const MAX_ERRORS = 100;
const MAX_ERROR_LENGTH = 200;
const TRANSACTION_FUNCTIONS = new Set(['txn', 'transaction']);
const STEP_NAMES: ReadonlyMap<string, string> = new Map([
  ['r', 'a read'],
  ['w', 'a write'],
  ['append', 'an append'],
]);

export interface CommonError {
  readonly error: string;
  readonly count: number;
}

export interface FailedFunction {
  /** The function, or for one kind of step in transactions a phrase such as `txn with an append`. */
  readonly name: string;
  readonly invoked: number;
  readonly error: CommonError | undefined;
  /** The last completion. */
  readonly last: Op | undefined;
  readonly isRead: boolean;
  /** Time of the first completion that was not a compare-and-set mismatch, in nanoseconds. */
  readonly firstFailure: number | undefined;
}

/** Groups errors that differ only in numbers, such as ports or request ids. */
export class ErrorCounts {
  readonly #groups = new Map<string, { readonly error: string; count: number }>();
  /** Caches the group of the last error, because errors usually repeat and grouping is expensive. */
  #lastError: { readonly text: string; readonly group: { count: number } | undefined } | undefined;
  total = 0;

  add(text = NO_ERROR_TEXT): void {
    this.total++;
    if (this.#lastError?.text !== text) this.#lastError = { text, group: this.#groupOf(text) };
    if (this.#lastError.group) this.#lastError.group.count++;
  }

  mostCommon(): CommonError | undefined {
    return this.byFrequency()[0];
  }

  byFrequency(): readonly CommonError[] {
    return [...this.#groups.values()].sort((a, b) => b.count - a.count);
  }

  #groupOf(text: string): { count: number } | undefined {
    const error = text.length > MAX_ERROR_LENGTH ? `${text.slice(0, MAX_ERROR_LENGTH)}…` : text;
    // Mask all numbers except those with three digits, which are usually HTTP status codes.
    const key = error.replaceAll(/\d+/g, (digits) => (digits.length === 3 ? digits : '#'));
    if (!this.#groups.has(key) && this.#groups.size < MAX_ERRORS) this.#groups.set(key, { error, count: 0 });
    return this.#groups.get(key);
  }
}

class OutcomeTally {
  invokedCount = 0;
  hasSucceeded = false;
  firstFailure: number | undefined;
  last: Op | undefined;
  isRead = false;
  readonly errors = new ErrorCounts();

  add(op: Op, isRead: (op: Op) => boolean): void {
    if (this.hasSucceeded) return;
    const { type, error, time } = op;
    this.isRead ||= isRead(op);
    if (type === 'invoke') this.invokedCount++;
    else if (type === 'ok') this.hasSucceeded = true;
    else {
      this.errors.add(error);
      this.last = op;
      if (error !== CAS_MISMATCH_ERROR) this.firstFailure ??= time;
    }
  }
}

export class FunctionOutcomes {
  readonly #functions = new Map<string, OutcomeTally>();
  /**
   * Outcome counts by kind of transaction step. Read-only transactions may commit while every writing transaction
   * fails.
   */
  readonly #talliesByStepKind = new Map<string, OutcomeTally>();
  /** The steps of each open transaction, because a failure need not repeat them. */
  readonly #pendingTransactions = new Map<Op['process'], Json | undefined>();

  /** Counts a client op. Must not be called with other ops. */
  push(op: Op): void {
    getOrCreateTally(this.#functions, op.f).add(op, isReadOp);
    if (!TRANSACTION_FUNCTIONS.has(op.f)) return;
    const steps = op.type === 'invoke' ? op.value : this.#pendingTransactions.get(op.process);
    if (op.type === 'invoke') this.#pendingTransactions.set(op.process, steps);
    else this.#pendingTransactions.delete(op.process);
    for (const kind of listStepKinds(steps))
      getOrCreateTally(this.#talliesByStepKind, kind).add(op, () => isReadName(kind));
  }

  /** The functions that were invoked and never succeeded, the most often invoked first. */
  neverSucceeded(): readonly FailedFunction[] {
    const hasCommitted = [...TRANSACTION_FUNCTIONS].some((f) => this.#functions.get(f)?.hasSucceeded);
    const steps = [...(hasCommitted ? this.#talliesByStepKind : [])].map(
      ([kind, tally]) => [`txn with ${STEP_NAMES.get(kind) ?? `a step ${kind}`}`, tally] as const,
    );
    return [...this.#functions, ...steps]
      .filter(([, { hasSucceeded, invokedCount }]) => !hasSucceeded && invokedCount > 0)
      .map(([name, { invokedCount, errors, firstFailure, last, isRead }]) => ({
        name,
        invoked: invokedCount,
        error: errors.mostCommon(),
        firstFailure,
        last,
        isRead,
      }))
      .sort((a, b) => b.invoked - a.invoked);
  }
}

function getOrCreateTally(tallies: Map<string, OutcomeTally>, name: string): OutcomeTally {
  const tally = tallies.getOrInsertComputed(name, () => new OutcomeTally());
  return tally;
}

function listStepKinds(steps: Json | undefined): readonly string[] {
  const kinds: string[] = [];
  for (const step of Array.isArray(steps) ? (steps as Json[]) : []) {
    const kind = Array.isArray(step) ? (step[0] as Json) : undefined;
    if (typeof kind === 'string' && !kinds.includes(kind)) kinds.push(kind);
  }
  return kinds;
}
