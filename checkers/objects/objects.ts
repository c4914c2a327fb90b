/**
 * A checker for independent objects of one kind, such as one set, queue or counter per key. Pairs the ops, passes them
 * to one `ObjectJudge` per key, and combines the results. Sound only for properties that can be checked per object,
 * which excludes sequential consistency.
 *
 * An unsupported op could have any effect, so it makes the verdict `unknown`, as a malformed history does.
 *
 * `details`: `ObjectsDetails` with each object's details, or null if the history could not be read.
 */
import { getOwnProperty } from '../../history/json.ts';
import { excerpt } from '../../history/notation.ts';
import type { Json, Op } from '../../history/op.ts';
import { firstOfEachKind, type Anomaly } from '../anomalies.ts';
import { combineConclusions, DEFECT, TOO_FEW_OPERATIONS, type Conclusion } from '../conclusion.ts';
import { MalformedHistoryError, Pairing } from '../pairing.ts';
import type { Checker, CheckResult, Verdict } from '../types.ts';
import { withCaveats, type Caveat } from '../caveats.ts';

export type Judgement<Details extends Json = Json> = Conclusion & {
  readonly summary: string;
  readonly caveats?: readonly Caveat[];
  readonly anomalies?: readonly Anomaly[];
  readonly details: Details;
};

/** Checks one object. Receives the invocation and the completion of each of its operations, in history order. */
export interface ObjectJudge<Details extends Json = Json> {
  onInvocation(invocation: Op): void;
  /** Not called for an operation that never completes, which is equivalent to `info`. */
  onCompletion(invocation: Op, completion: Op): void;
  /** Called with the value of the final write if it never took effect. `recovery` reports that, so it is not also a loss. */
  onUnappliedWrite?(value: Json): void;
  /** Called once, at the end. `finalReads` is the index of the final-reads marker, if the history has one. */
  finish(finalReads: number | undefined): Judgement<Details>;
}

export type ObjectsDetails<Details extends Json = Json> = {
  /** Sorted with the worst verdicts first. */
  readonly objects: readonly (Conclusion & {
    /** '' for ops without a key. */
    readonly key: string;
    readonly summary: string;
    /** Null if an op of this object was not understood. */
    readonly details: Details | null;
  })[];
};

/** An op that the checker cannot interpret, such as a sum that is not a number. */
export class MalformedOpError extends Error {
  readonly conclusion: Conclusion;

  constructor({ index, f, type, value }: Op, expectation: string) {
    const found = type === 'ok' ? `, but found ${excerpt(value)}` : '';
    super(`op ${index} (line ${index + 1} of the history), ${f}: ${expectation}${found}`);
    this.name = 'MalformedOpError';
    this.conclusion = type === 'ok' ? { ...DEFECT, malformedResult: index } : DEFECT;
  }
}

export interface ObjectKind {
  /** The checker's name. */
  readonly name: string;
  readonly functions: readonly string[];
  judge(): ObjectJudge;
}

interface ObjectCheck {
  readonly judge: ObjectJudge;
  malformedError: MalformedOpError | undefined;
  /** Whether an operation other than `read` has succeeded. */
  wasWritten?: boolean;
}

export class PerObjectChecker implements Checker {
  readonly #kind: ObjectKind;
  readonly #functions: ReadonlySet<string>;
  readonly #pairing = new Pairing();
  readonly #objects = new Map<string, ObjectCheck>();
  #finalReads: number | undefined;
  /** The reason why the history cannot be checked. */
  #malformedReason: string | undefined;

  constructor(kind: ObjectKind) {
    this.#kind = kind;
    this.#functions = new Set(kind.functions);
  }

  push(op: Op): void {
    if (this.#malformedReason !== undefined) return;
    try {
      this.#addOp(op);
    } catch (error) {
      if (error instanceof MalformedHistoryError)
        this.#malformedReason = `malformed history: ${error.message}`;
      else if (error instanceof MalformedOpError) this.#malformedReason = error.message;
      else throw error;
    }
  }

  finish(): CheckResult {
    if (this.#malformedReason !== undefined) return this.#buildResult(DEFECT, this.#malformedReason, null);
    if (this.#objects.size === 0) return this.#buildResult(TOO_FEW_OPERATIONS, 'no operation to check', null);
    const found: Anomaly[] = [];
    const gaps: Caveat[] = [];
    const judged = [...this.#objects].map(([key, { judge, malformedError }]) => {
      const {
        anomalies = [],
        caveats = [],
        ...result
      } = malformedError ? malformedJudgement(malformedError) : judge.finish(this.#finalReads);
      for (const { kind, summary } of anomalies)
        found.push({ kind, ...(key !== '' && { key }), summary: prefixSummaryWithKey(key, summary) });
      gaps.push(...caveats);
      return { key, ...result };
    });
    // A workload may use a key only at its very end, or only while the system is down. That says nothing about the other keys.
    const telling = judged.filter(({ key, verdict }) => verdict !== 'unknown' || !this.#isUnused(key));
    const objects = telling.length > 0 ? telling : judged;
    objects.sort((a, b) => VERDICTS_WORST_FIRST.indexOf(a.verdict) - VERDICTS_WORST_FIRST.indexOf(b.verdict));
    const result = withCaveats(
      this.#buildResult(combineConclusions(objects), summaryOf(objects), { objects }),
      gaps.slice(0, 1),
    );
    return found.length > 0 ? { ...result, anomalies: firstOfEachKind(found) } : result;
  }

  #isUnused(key: string): boolean {
    const { wasWritten, malformedError } = this.#objects.get(key)!;
    return this.#functions.has('add') && wasWritten !== true && malformedError === undefined;
  }

  #addOp(op: Op): void {
    if (op.process === 'runner' && op.f === 'final-reads') this.#finalReads = op.index;
    else if (op.final) this.#finalReads ??= op.index - 1;
    if (op.process === 'runner' && op.f === 'write-not-applied')
      this.#objects.get(op.key ?? '')?.judge.onUnappliedWrite?.(getOwnProperty(op.value, 'element') ?? null);
    const paired = this.#pairing.push(op);
    if (!paired) return;
    const { invocation } = paired;
    if (!this.#functions.has(invocation.f)) {
      throw new MalformedOpError(invocation, `expected ${this.#kind.functions.join(', ')}`);
    }
    const object = this.#getOrCreateObjectCheck(invocation.key ?? '');
    if (object.malformedError) return;
    object.wasWritten ||=
      paired.kind !== 'invoked' && paired.completion.type === 'ok' && invocation.f !== 'read';
    try {
      if (paired.kind === 'invoked') object.judge.onInvocation(invocation);
      else object.judge.onCompletion(invocation, paired.completion);
    } catch (error) {
      if (!(error instanceof MalformedOpError)) throw error;
      object.malformedError = error;
    }
  }

  #getOrCreateObjectCheck(key: string): ObjectCheck {
    const object = this.#objects.getOrInsertComputed(key, () => ({
      judge: this.#kind.judge(),
      malformedError: undefined,
    }));
    return object;
  }

  #buildResult(conclusion: Conclusion, summary: string, details: ObjectsDetails | null): CheckResult {
    return { checker: this.#kind.name, ...conclusion, summary, details };
  }
}

const VERDICTS_WORST_FIRST: readonly Verdict[] = ['invalid', 'unknown', 'valid'];

function malformedJudgement(malformedOpError: MalformedOpError): Judgement<null> {
  return { ...malformedOpError.conclusion, summary: malformedOpError.message, details: null };
}

/** Returns the summary of the worst object, with the number of other objects that share its verdict. */
function summaryOf(objects: ObjectsDetails['objects']): string {
  const { key, verdict, summary } = objects[0]!;
  const keyedSummary = prefixSummaryWithKey(key, summary);
  const others = objects.filter((object) => object.verdict === verdict).length - 1;
  return others === 0
    ? keyedSummary
    : `${keyedSummary}; and ${others} more ${verdict} ${others === 1 ? 'key' : 'keys'}`;
}

function prefixSummaryWithKey(key: string, summary: string): string {
  return key === '' ? summary : `${JSON.stringify(key)}: ${summary}`;
}
