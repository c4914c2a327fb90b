/** Reports the failed operations that no fault explains. The checks of data ignore failures, so a bug that only causes errors would pass in silence. */
import { isList } from '../../history/json.ts';
import {
  CAS_MISMATCH_ERROR,
  isClientOp,
  type Json,
  type Op,
  type OpAttempt,
  type ProcessId,
} from '../../history/op.ts';
import { plural } from '../../history/wording.ts';
import type { OwnCaveat } from '../caveats.ts';
import { formatLogLine } from './crashes/log-lines.ts';
import { errorKind, reportsAbsence } from './error-kind.ts';
import { ErrorCounts } from './function-outcomes.ts';

const READ_FUNCTION =
  /^(?:(?:final|strong)[-_])?(?:r|read|get|fetch|lookup|query|range|scan|select|contains|peek|poll|receive|dequeue|drain)(?:$|[-_])/i;
/** These fail in the normal course of things, if a queue is empty or a stream has ended. */
const MAY_FIND_NOTHING = /^(peek|poll|receive|dequeue|txn)/;
const SERVER_ERROR = /^(status |HTTP )?5\d\d\b/;
/** `defineSystem` names the class of a read's exception, unless it is a refusal. */
const THROWN_ERROR = /^\w*Error: /;
/** `fetch` reports a broken connection as a `TypeError` too. */
export const PROGRAMMING_ERROR =
  /\b(?:Type|Range|Reference|Assertion|Syntax|URI)Error: (?!fetch failed|terminated).*/s;
/** Fewer failures in a row can be chance. */
const MIN_FAILURES = 10;
const MIN_DUPLICATES = 5;

const stepsOf = ({ f, value }: Op): readonly string[] =>
  f === 'txn' && isList(value) ? value.map((step) => String(isList(step) && step[0])) : [f];

/** Returns whether an error reports a failure of the node itself, as opposed to a refusal. */
export const isInternalError = (error: string): boolean =>
  SERVER_ERROR.test(error) || THROWN_ERROR.test(error);

export const isReadOp = (op: Op): boolean => stepsOf(op).some((f) => READ_FUNCTION.test(f));
const isWriteOp = (op: Op): boolean => stepsOf(op).some((f) => !READ_FUNCTION.test(f));

export interface FailureContext {
  /** Whether the system is a JavaScript module of the user, which words its refusals freely. */
  readonly isUsersModule?: boolean | undefined;
  /** Whether only a fault can delay an answer: the time is virtual, and the network loses nothing by itself. */
  readonly isUndisturbed?: boolean | undefined;
}

export class FailedOperations {
  readonly #context: FailureContext;
  readonly #unjudgedReads = new ErrorCounts();
  readonly #thrownWrites = new ErrorCounts();
  /** The processes that have invoked an operation since the first success. Before that, the system may still be starting. */
  readonly #served = new Set<ProcessId>();
  readonly #failedDuplicates = new ErrorCounts();
  #hasAcceptedDuplicate = false;
  #hasSucceeded = false;
  #hasFault = false;
  #programmingError: string | undefined;
  #hung: { readonly first: Op; count: number } | undefined;

  constructor(context: FailureContext) {
    this.#context = context;
  }

  push(op: Op): void {
    if (Array.isArray(op.attempts)) this.#addDuplicate(op.attempts);
    if (!isClientOp(op)) this.#hasFault ||= String(op.process).startsWith('nemesis') && op.f !== 'heal';
    else if (op.type === 'ok') this.#hasSucceeded = true;
    else if (op.type !== 'invoke') this.#addFailure(op);
    else if (this.#context.isUndisturbed && this.#hasSucceeded && !this.#hasFault)
      this.#served.add(op.process);
  }

  get caveats(): readonly OwnCaveat[] {
    const caveats: OwnCaveat[] = [];

    if (this.#programmingError !== undefined)
      caveats.push({
        check: 'some operations',
        cause: 'type-error',
        reason: `they threw ${formatLogLine(this.#programmingError)}`,
        remedy: "fix that error, whose stack is in the node's log",
      });

    const answer = this.#unjudgedReads.mostCommon();
    if (answer !== undefined)
      caveats.push({
        cause: 'not-judged',
        part: 'failed reads',
        reason: `${plural(this.#unjudgedReads.total, 'read')} got an answer that no check judged: ${formatLogLine(answer.error)}`,
        remedy: reportsAbsence(answer.error)
          ? 'if it means that there is no value, let the read succeed with null'
          : undefined,
      });

    const duplicates = this.#failedDuplicates;
    if (duplicates.total >= MIN_DUPLICATES && !this.#hasAcceptedDuplicate)
      caveats.push({
        cause: 'not-exercised',
        part: 'duplicates',
        reason: `none of ${duplicates.total} repetitions of a successful write was acknowledged: ${formatLogLine(duplicates.mostCommon()!.error)}`,
      });

    const thrown = this.#thrownWrites.mostCommon();
    if (thrown !== undefined)
      caveats.push({
        cause: 'tolerated',
        part: 'errors',
        reason: `${plural(this.#thrownWrites.total, 'write')} threw without any fault: ${formatLogLine(thrown.error)}`,
      });

    if (this.#hung !== undefined) {
      const { first, count } = this.#hung;
      caveats.push({
        cause: 'tolerated',
        part: 'timeouts',
        reason: `${plural(count, 'operation')} timed out without any fault, first a ${first.f} (op ${first.index})`,
        remedy: 'look for a request that is never answered, or raise `workload.opTimeout`',
      });
    }
    return caveats;
  }

  #addDuplicate(attempts: readonly OpAttempt[]): void {
    if (attempts.at(-2)?.type !== 'ok') return;
    const { type, error } = attempts.at(-1)!;
    if (type === 'ok') this.#hasAcceptedDuplicate = true;
    else this.#failedDuplicates.add(error);
  }

  #addFailure(op: Op): void {
    const { f, process, error } = op;
    if (error === undefined) return;
    const mistake = this.#context.isUsersModule ? PROGRAMMING_ERROR.exec(error)?.[0] : undefined;
    this.#programmingError ??= mistake;
    if (mistake !== undefined || !this.#hasSucceeded) return;

    const isUnprovoked = !this.#hasFault && this.#served.has(process);
    if (isUnprovoked && /^(timeout|no.answer)\b/.test(error))
      (this.#hung ??= { first: op, count: 0 }).count++;
    else if (isUnprovoked && op.type === 'info' && this.#context.isUsersModule && error !== 'closed')
      this.#thrownWrites.add(error);

    if (MAY_FIND_NOTHING.test(f) || !isReadOp(op) || errorKind(error) !== 'definite') return;
    const mayBeRefusal = this.#context.isUsersModule ? !THROWN_ERROR.test(error) : SERVER_ERROR.test(error);
    if (!this.#hasFault || !mayBeRefusal || reportsAbsence(error)) this.#unjudgedReads.add(error);
  }
}

/** Notices a history in which every write failed, so that its reads had nothing to get wrong. */
export class FailedWrites {
  readonly #errors = new ErrorCounts();
  readonly #writers = new Set<ProcessId>();
  #hasWritten = false;
  #mayHaveWritten = false;

  /** Takes only client ops. */
  push(op: Op): void {
    if (this.#hasWritten) return;
    if (op.type === 'invoke') return void (isWriteOp(op) && this.#writers.add(op.process));

    if (!this.#writers.delete(op.process)) {
      // A read may show that a write with an unknown outcome took effect.
      const results =
        op.f === 'txn' && isList(op.value)
          ? op.value.map((step) => (isList(step) ? step[2] : null))
          : [op.value];
      this.#hasWritten = this.#mayHaveWritten && op.type === 'ok' && results.some(hasData);
    } else if (op.type === 'ok') this.#hasWritten = true;
    else if (op.error !== CAS_MISMATCH_ERROR) {
      this.#errors.add(op.error);
      this.#mayHaveWritten ||= op.type === 'info';
    }
  }

  get problems(): readonly string[] {
    const { total } = this.#errors;
    return this.#hasWritten || total < MIN_FAILURES
      ? []
      : [`none of ${total} writes succeeded; most common error: ${this.#errors.mostCommon()!.error}`];
  }
}

/** Notices a history that ends while a node still fails. A run has its final operations to show that instead. */
export class TrailingFailures {
  /** The failures since each node's last success. Operations without a node count as those of one node. */
  readonly #failures = new Map<string | undefined, { count: number; error?: string | undefined }>();

  push(op: Op): void {
    const { type, node, error } = op;
    if (type === 'invoke' || !isClientOp(op) || error === CAS_MISMATCH_ERROR) return;

    const failures = this.#failures.get(node);
    if (failures === undefined) return void (type === 'ok' && this.#failures.set(node, { count: 0 }));
    failures.count = type === 'ok' ? 0 : failures.count + 1;
    failures.error = error;
  }

  get caveats(): readonly OwnCaveat[] {
    return [...this.#failures]
      .filter(([, { count }]) => count >= MIN_FAILURES)
      .map(([node, { count, error }]) => ({
        cause: 'tolerated',
        reason: `the last ${count} operations${node === undefined ? '' : ` on ${node}`} did not succeed, so the history does not show a recovery${error === undefined ? '' : `: ${formatLogLine(error)}`}`,
      }));
  }
}

/** Returns false for what a read of an empty store returns. */
export function hasData(value: Json | undefined): boolean {
  return typeof value === 'object' && value !== null ? Object.keys(value).length > 0 : Boolean(value);
}
