/**
 * Selects the ops that the reason for a register or a queue needs from a long history: the operations around the violation, and
 * others that have a value of the counterexample.
 */
import { ProcessMap } from '../../../history/by-process.ts';
import { isList } from '../../../history/json.ts';
import type { Json, Op } from '../../../history/op.ts';
import { identityKey, isSameValue } from '../../identity.ts';
import type { CounterexampleDetails } from '../details.ts';

interface RetainedOperation {
  readonly invocation: Op;
  completion: Op | undefined;
  /** Set if it is far past the violation, so that its result decides whether it is kept. */
  isOnTrial: boolean;
}

/** Operations kept on each side of the violation. */
const NEARBY_OPERATIONS = 1000;
/** Distant operations kept of each kind: possible writers, and operations of unknown outcome. */
const FAR_OPERATIONS = 10_000;

export class Excerpt {
  readonly #isQueue: boolean;
  readonly #blockedIndex: number;
  readonly #requiredIndexes: ReadonlySet<number>;
  /** The values that the counterexample's operations observed. */
  readonly #values: readonly Json[];
  /** The pieces that the counterexample's operations appended. */
  readonly #pieces: readonly string[];
  readonly #contextSize: number;
  readonly #openOperations = new ProcessMap<RetainedOperation>();
  readonly #requiredOperations: RetainedOperation[] = [];
  readonly #writers: RetainedOperation[] = [];
  readonly #unknownOperations: RetainedOperation[] = [];
  readonly #recentOperations: RetainedOperation[] = [];
  #laterOperationCount = 0;
  /** The values that were written shortly before the violation. Set once the operations near it are over. */
  #recentValues: Set<Json | undefined> | undefined;

  constructor(
    { operations, blocked }: CounterexampleDetails,
    isQueue: boolean,
    contextSize = NEARBY_OPERATIONS,
  ) {
    const last = operations.find(({ invoke }) => invoke === blocked)!;
    this.#isQueue = isQueue;
    this.#blockedIndex = last.complete ?? blocked;
    this.#requiredIndexes = new Set(operations.map(({ invoke }) => invoke));
    const values = operations.flatMap(({ f, value, result }): Json[] => {
      if (isQueue) return [value, result].filter((element) => element !== null);
      return f === 'cas' && isList(value) ? [value[0]!] : isRead(f) ? [result] : [];
    });
    this.#values = [...new Set(values)];
    this.#pieces = operations.flatMap(({ f, value }) => (f === 'append' ? String(value) : []));
    this.#contextSize = contextSize;
  }

  /** Takes the invocations on the violated key, and any completions. `isFinal` says that the final reads have begun. */
  push(op: Op, isFinal: boolean): void {
    if (op.type === 'invoke') return this.#onInvocation(op);
    const retained = this.#openOperations.get(op.process);
    if (retained === undefined) return;
    retained.completion = op;
    this.#openOperations.set(op.process, undefined);
    if (retained.isOnTrial && this.#bearsOnLoss(retained, isFinal)) this.#requiredOperations.push(retained);
  }

  /** The selected ops, in history order. */
  ops(): readonly Op[] {
    return [this.#requiredOperations, this.#writers, this.#unknownOperations, this.#recentOperations]
      .flat()
      .flatMap(({ invocation, completion }) => (completion ? [invocation, completion] : [invocation]))
      .sort((a, b) => a.index - b.index);
  }

  #onInvocation(invocation: Op): void {
    const retained = { invocation, completion: undefined, isOnTrial: false };
    this.#openOperations.set(invocation.process, retained);
    if (invocation.index < this.#blockedIndex) {
      if (this.#recentOperations.length >= 2 * this.#contextSize) this.#dropOldOperations();
      this.#recentOperations.push(retained);
    } else if (this.#laterOperationCount++ < this.#contextSize) this.#recentOperations.push(retained);
    else if (
      this.#requiredIndexes.has(invocation.index) ||
      (this.#requiredOperations.length < FAR_OPERATIONS && this.#mayHaveWritten(invocation))
    )
      this.#requiredOperations.push(retained);
    else retained.isOnTrial = !this.#isQueue;
  }

  /** A write is lost if the final reads lack it, and no read has seen it. One read for each value is enough to tell. */
  #bearsOnLoss({ invocation: { f, value }, completion }: RetainedOperation, isFinal: boolean): boolean {
    if (completion!.type !== 'ok' || !(isRead(f) || f === 'cas')) return false;
    if (isFinal) return true;

    this.#recentValues ??= new Set(
      [...this.#requiredOperations, ...this.#recentOperations]
        .filter(({ invocation }) => invocation.index < this.#blockedIndex)
        .map(({ invocation }) => comparable(valuePutBy(invocation))),
    );
    const seen = f === 'cas' && isList(value) ? value[0] : (completion!.value ?? null);
    if (this.#recentValues.delete(comparable(seen))) return true;
    const hasPiece = typeof seen === 'string' && this.#pieces.some((piece) => seen.includes(piece));
    return hasPiece && this.#requiredOperations.length < FAR_OPERATIONS;
  }

  #dropOldOperations(): void {
    const old = this.#recentOperations.splice(0, this.#contextSize);
    const start = this.#recentOperations[0]!.invocation.index;
    for (const retained of old) {
      const { invocation, completion } = retained;
      // A removal that is still running may take an element whose insertion is kept.
      const isRemoval = this.#isQueue && (invocation.value ?? null) === null;
      if (this.#requiredIndexes.has(invocation.index)) this.#requiredOperations.push(retained);
      else if (this.#mayHaveWritten(invocation) || (isRemoval && this.#hasValue(completion?.value)))
        this.#writers.push(retained);
      else if (
        completion === undefined ||
        completion.type === 'info' ||
        (isRemoval && completion.index > start)
      )
        this.#unknownOperations.push(retained);
    }
    for (const list of [this.#writers, this.#unknownOperations]) list.splice(0, list.length - FAR_OPERATIONS);
  }

  #hasValue(value: Json | undefined): boolean {
    if (typeof value !== 'object' || value === null) return this.#values.includes(value!);
    return this.#values.some((one) => isSameValue(one, value));
  }

  /** Matches parts too, because a string that appends have built contains the argument of each. */
  #mayHaveWritten(invocation: Op): boolean {
    const written = valuePutBy(invocation);
    if (typeof written !== 'string' || this.#isQueue) return this.#hasValue(written);
    for (const value of this.#values)
      if (
        typeof value === 'string' &&
        (invocation.f === 'append' ? value.includes(written) : value.startsWith(written))
      )
        return true;
    return false;
  }
}

const isRead = (f: string): boolean => f === 'read' || f === 'get';

const comparable = (value: Json | undefined): Json | undefined =>
  typeof value === 'object' && value !== null ? identityKey(value) : value;

/** Unlike `valueWrittenBy`, this also covers queues. */
function valuePutBy({ f, value }: Op): Json | undefined {
  if (isRead(f)) return undefined;
  if (f === 'delete') return null;
  return f === 'cas' && isList(value) ? value[1] : value;
}
