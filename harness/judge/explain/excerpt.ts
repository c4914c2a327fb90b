/**
 * Selects the ops that an explanation needs from a history that is too long to hold: the operations on the
 * violated key around the violation, earlier operations that could have written a value in the counterexample,
 * and what the harness recorded.
 */
import { detailsOf } from '../../../checkers/details.ts';
import type { CounterexampleDetails } from '../../../checkers/linearizable/linearizable.ts';
import type { CheckResult } from '../../../checkers/types.ts';
import { isList } from '../../../history/json.ts';
import { isClientOp, type Json, type Op, type ProcessId } from '../../../history/op.ts';

interface RetainedOperation {
  readonly invocation: Op;
  completion?: Op;
}

/** Operations kept on each side of the violation. */
const NEARBY_OPERATIONS = 20_000;
/** Earlier operations kept of each kind: possible writers, and operations of unknown outcome. */
const EARLIER_OPERATIONS = 10_000;
/** A node's status is kept if it was recorded at most this long before the violation; nanoseconds. */
const MAX_STATUS_AGE_NS = 2e9;

export class Excerpt {
  readonly #key: string;
  readonly #blockedIndex: number;
  readonly #violationTime: number;
  readonly #requiredIndexes: ReadonlySet<number>;
  /** The values that the counterexample's operations observed. */
  readonly #values: readonly Json[];
  readonly #contextSize: number;
  readonly #otherOps: Op[] = [];
  readonly #openOperations = new Map<ProcessId, RetainedOperation>();
  readonly #requiredOperations: RetainedOperation[] = [];
  #writers: RetainedOperation[] = [];
  #unknownOperations: RetainedOperation[] = [];
  #recentOperations: RetainedOperation[] = [];
  #laterOperationCount = 0;
  #otherKeyWriteCount = 0;

  constructor(key: string, { operations, blocked }: CounterexampleDetails, contextSize: number) {
    const last = operations.find(({ invoke }) => invoke === blocked)!;
    this.#key = key;
    this.#blockedIndex = last.complete ?? blocked;
    this.#violationTime = last.completed ?? last.invoked;
    this.#requiredIndexes = new Set(operations.map(({ invoke }) => invoke));
    this.#values = operations.map(({ f, value, result }) =>
      f === 'cas' && isList(value) ? value[0]! : result,
    );
    this.#contextSize = contextSize;
  }

  /** Returns undefined unless a segmented check found a counterexample. */
  static forChecks(checks: readonly CheckResult[], contextSize = NEARBY_OPERATIONS): Excerpt | undefined {
    const details = detailsOf(checks, 'linearizable');
    const first = details?.segmented && details.keys[0];
    return first?.counterexample && new Excerpt(first.key, first.counterexample, contextSize);
  }

  push(op: Op): void {
    if (!isClientOp(op)) {
      if (op.f !== 'node.status' || Math.abs(op.time - this.#violationTime) <= MAX_STATUS_AGE_NS)
        this.#otherOps.push(op);
    } else if (op.type !== 'invoke') {
      const retained = this.#openOperations.get(op.process);
      if (retained === undefined) return;
      retained.completion = op;
      this.#openOperations.delete(op.process);
    } else if ((op.key ?? '') === this.#key) this.#onInvocation(op);
    else if (
      this.#otherKeyWriteCount < EARLIER_OPERATIONS &&
      this.#values.includes(valueWrittenBy(op) ?? NaN)
    ) {
      this.#otherKeyWriteCount++;
      this.#otherOps.push(op);
    }
  }

  /** The selected ops, in history order. */
  ops(): readonly Op[] {
    return [this.#requiredOperations, this.#writers, this.#unknownOperations, this.#recentOperations]
      .flat()
      .flatMap(({ invocation, completion }) => (completion ? [invocation, completion] : [invocation]))
      .concat(this.#otherOps)
      .sort((a, b) => a.index - b.index);
  }

  #onInvocation(invocation: Op): void {
    const retained = { invocation };
    if (invocation.index < this.#blockedIndex) {
      if (this.#recentOperations.length >= 2 * this.#contextSize) this.#dropOldOperations();
    } else if (this.#laterOperationCount++ >= this.#contextSize) {
      // Far from the violation, keep only possible writers. Keeping some reads but not others could hide a read that
      // contradicts the explanation.
      if (!this.#mayHaveWritten(invocation) || this.#requiredOperations.length >= EARLIER_OPERATIONS) return;
      this.#requiredOperations.push(retained);
      this.#openOperations.set(invocation.process, retained);
      return;
    }
    this.#recentOperations.push(retained);
    this.#openOperations.set(invocation.process, retained);
  }

  #dropOldOperations(): void {
    for (const retained of this.#recentOperations.splice(0, this.#contextSize)) {
      if (this.#requiredIndexes.has(retained.invocation.index)) this.#requiredOperations.push(retained);
      else if (this.#mayHaveWritten(retained.invocation)) this.#writers.push(retained);
      else if ((retained.completion?.type ?? 'info') === 'info') this.#unknownOperations.push(retained);
    }
    this.#writers = this.#writers.slice(-EARLIER_OPERATIONS);
    this.#unknownOperations = this.#unknownOperations.slice(-EARLIER_OPERATIONS);
  }

  /** Matches substrings too, because a string built by appends contains the argument of each append. */
  #mayHaveWritten(invocation: Op): boolean {
    const written = invocation.f === 'delete' ? null : valueWrittenBy(invocation);
    if (written === undefined) return false;
    return this.#values.some((value) =>
      typeof value === 'string' && typeof written === 'string'
        ? value.includes(written)
        : value === written ||
          (typeof value === 'object' && JSON.stringify(value) === JSON.stringify(written)),
    );
  }
}

function valueWrittenBy({ f, value }: Op): Json | undefined {
  if (f === 'read' || f === 'get') return undefined;
  return f === 'cas' && isList(value) ? value[1] : value;
}
