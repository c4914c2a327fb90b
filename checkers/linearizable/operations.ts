/**
 * Converts client ops to a model's operations.
 *
 * - `ok`: the outcome is known, with the returned value.
 * - `fail`: omitted, because it had no effect. A cas mismatch is an observation, with the output `{ ok: false }`.
 * - `info` or no completion: the outcome is unknown, and the operation may take effect at any later time.
 *
 * Indices serve as timestamps, because index order is real-time order.
 *
 * Inputs are `{ f, key?, value?, process? }`, with `process` only for models that distinguish clients. Outputs are `{
 * ok }` for a cas and `{ value }` otherwise; `value` is omitted if the completion only repeats the argument.
 *
 * A user's model gets the argument, the result and the process as they were recorded. Only a cas also has `ok`.
 */
import { models, type Model } from 'porcupine-ts';
import { CAS_MISMATCH_ERROR, isClientOp, type Json, type Op } from '../../history/op.ts';
import { isList } from '../../history/json.ts';
import type { OwnCaveat } from '../caveats.ts';
import { Pairing } from '../pairing.ts';
import { IgnoredResults } from './ignored-results.ts';
import {
  RecordedOperations,
  type RequestFields,
  type Input,
  type InputReader,
  type Output,
  type Selection,
} from './recorded-operations.ts';
import { isUserModel, watchProcess, type UserModel } from '../user-model/user-model.ts';

/** Whether a read of nil observed null, or carries no information as in Knossos. */
export type NullReads = 'null' | 'unknown';

export type { Input, Output } from './recorded-operations.ts';

/** The outcome of an operation: a known output, unknown, or no effect. */
export type Outcome =
  | { readonly kind: 'known'; readonly output: Output }
  | { readonly kind: 'unknown' }
  | { readonly kind: 'none' };

const NO_OUTPUT: Outcome = { kind: 'known', output: {} };
const CAS_MATCH_OUTCOME: Outcome = { kind: 'known', output: { ok: true } };
const CAS_MISMATCH_OUTCOME: Outcome = { kind: 'known', output: { ok: false } };
const UNKNOWN_OUTCOME: Outcome = { kind: 'unknown' };
const NO_EFFECT: Outcome = { kind: 'none' };

/** Converts ops to a model's inputs and outputs. */
export class OperationReader implements InputReader {
  readonly #model: Model;
  readonly #userModel: UserModel | undefined;
  readonly needsProcess: boolean;
  readonly ignoredResults = new IgnoredResults();
  readonly #isReadOnlyCache = new Map<string, boolean>();
  readonly #nullReads: NullReads;

  constructor(model: Model, nullReads: NullReads = 'null') {
    this.#model = model;
    this.#nullReads = nullReads;
    this.#userModel = isUserModel(model) ? model : undefined;
    this.needsProcess = Object.hasOwn(models, model.name) && models[model.name]!.needsProcess === true;
  }

  inputOf({ index, f, key, value, process: own, client }: RequestFields): Input {
    const process = client ?? own;
    if (this.#userModel) {
      const extra = this.#userModel.extraFields.get(index);
      if (extra !== undefined)
        return {
          ...extra,
          f,
          ...(key !== undefined && { key }),
          ...(value !== undefined && { value }),
          process,
        };
      if (value !== undefined) return key === undefined ? { f, value, process } : { f, key, value, process };
      return key === undefined ? { f, process } : { f, key, process };
    }
    if (this.needsProcess) {
      return { f, process, ...(key !== undefined && { key }), ...(value !== undefined && { value }) };
    }
    if (value !== undefined) return key === undefined ? { f, value } : { f, key, value };
    return key === undefined ? { f } : { f, key };
  }

  inputOfUnknown(request: RequestFields): Input {
    const input = this.inputOf(request);
    return this.#userModel ? watchProcess(this.#userModel, input) : input;
  }

  outcomeOf(invocation: Op, { type, f, value, error }: Op): Outcome {
    if (type === 'info') return UNKNOWN_OUTCOME;
    if (type === 'fail')
      return f === 'cas' && error === CAS_MISMATCH_ERROR ? CAS_MISMATCH_OUTCOME : NO_EFFECT;
    if (this.#userModel && value !== undefined)
      return { kind: 'known', output: f === 'cas' ? { value, ok: value !== false } : { value } };
    if (f === 'cas') {
      if (!isList(value)) return CAS_MATCH_OUTCOME;
      if (this.#model.name === 'versioned-register') return { kind: 'known', output: { value, ok: true } };
      if (!isSamePair(value, invocation.value)) this.ignoredResults.add(invocation, value);
      return CAS_MATCH_OUTCOME;
    }
    if (this.#userModel) return NO_OUTPUT;
    if (this.#nullReads === 'unknown' && (value ?? null) === null && this.#isReadOnly(invocation))
      return NO_EFFECT;
    if (value === undefined) return NO_OUTPUT;
    if (value !== invocation.value && this.#ignoresResult(invocation, value))
      this.ignoredResults.add(invocation, value);
    // The result of a read, or of an update that returns the counter, can equal the argument by chance.
    return value === invocation.value &&
      !this.#isReadOnly(invocation) &&
      this.#model.name !== 'atomic-counter'
      ? NO_OUTPUT
      : { kind: 'known', output: { value } };
  }

  /** An update that is legal in every state cannot depend on its result. */
  #ignoresResult(invocation: Op, value: Json): boolean {
    if ((invocation.value === undefined && invocation.f !== 'delete') || this.#isReadOnly(invocation))
      return false;
    const { name } = this.#model;
    // `set-results.ts` examines these.
    if (name === 'set' && (typeof value === 'boolean' || value === 0 || value === 1)) return false;
    if (name === 'multi-register') return invocation.f === 'write';

    const kind = this.#model.effect?.(this.inputOf(invocation), { value })?.kind;
    return kind === 'write' || kind === 'update';
  }

  /** Whether the function is read-only. Cached per function, since the argument rarely matters. */
  #isReadOnly(invocation: Op): boolean {
    const observes = this.#isReadOnlyCache.getOrInsertComputed(invocation.f, () =>
      this.isPure(this.inputOf(invocation)),
    );
    return observes;
  }

  /** Whether the operation is read-only, so that it can be dropped if its outcome is unknown. */
  isPure(input: Input): boolean {
    const kind = this.#model.effect?.(input, undefined)?.kind;
    if (kind === 'noop' || kind === 'read' || kind === 'reject') return true;
    return this.#model.pure?.(input, undefined) === true;
  }
}

function isSamePair(a: readonly Json[], b: Json | undefined): boolean {
  return isList(b) && a.length === 2 && a[0] === b[0] && a[1] === b[1];
}

const MAY_WRITE_NULL = ['delete', 'put', 'write'];

/** Takes the ops of a history one by one, in order. */
export class OperationPairing {
  /** The number of operations, including those that have neither an effect nor a result. */
  invoked = 0;
  /** How many of them each key has that are no operations of the model. */
  readonly uncompared = new Map<string, number>();
  /** The invocations of failed updates. They are no operations of the model, but a proof may cite them. */
  readonly #failedUpdates: Op[] = [];
  /** With those, what a reason needs beside the operations of known outcome. */
  readonly #otherOps: Op[] = [];
  readonly #reader: OperationReader;
  readonly #pairing = new Pairing();
  readonly #operations: RecordedOperations;

  constructor(model: Model, nullReads?: NullReads) {
    this.#reader = new OperationReader(model, nullReads);
    this.#operations = new RecordedOperations(
      this.#reader,
      model as Model<unknown, Input, Output>,
      isUserModel(model),
    );
  }

  /** Throws `MalformedHistoryError`, after which this instance is unusable. */
  push(op: Op): void {
    if (!isClientOp(op) && op.f !== 'node.status') this.#otherOps.push(op);
    if (op.type === 'invoke' && isClientOp(op)) this.invoked++;
    const paired = this.#pairing.push(op);
    if (paired?.kind !== 'completed') return;
    const { invocation, completion } = paired;
    const outcome = this.#reader.outcomeOf(invocation, completion);
    if (outcome.kind === 'known') this.#operations.add(invocation, completion, outcome.output);
    else if (outcome.kind === 'unknown') this.#addUnknown(invocation, completion);
    else {
      this.#leaveOut(invocation);
      if (completion.type === 'fail') this.#addFailed(invocation, completion);
    }
  }

  get caveats(): readonly OwnCaveat[] {
    return this.#reader.ignoredResults.caveats;
  }

  /** Returns the operations in completion order. Pending ones get an unknown outcome. Call once, at the end. */
  finish(): RecordedOperations {
    for (const invocation of this.#pairing.pendingInvocations()) this.#addUnknown(invocation, undefined);
    return this.#operations;
  }

  /**
   * Passes on at least the selected ops and those that are no client's, in order. That excludes the nodes' statuses, and failures that
   * could have changed nothing. Call after `finish`.
   */
  replay(selection: Selection, onOp: (op: Op) => void): void {
    const others = [...this.#failedUpdates, ...this.#otherOps].sort((a, b) => b.index - a.index);
    this.#operations.replayKnown(selection, (op) => {
      while (others.length > 0 && others.at(-1)!.index < op.index) onOp(others.pop()!);
      onOp(op);
    });
    for (const op of others.reverse()) onOp(op);
  }

  #leaveOut({ key = '' }: Op): void {
    this.uncompared.set(key, (this.uncompared.get(key) ?? 0) + 1);
  }

  #addFailed(invocation: Op, completion: Op): void {
    if ((invocation.value ?? null) === null && !MAY_WRITE_NULL.includes(invocation.f)) return;
    this.#failedUpdates.push(invocation);
    this.#otherOps.push(completion);
  }

  #addUnknown(invocation: Op, completion: Op | undefined): void {
    if (this.#reader.isPure(this.#reader.inputOf(invocation))) return this.#leaveOut(invocation);
    this.#operations.add(invocation, completion, undefined);
    this.#otherOps.push(invocation, ...(completion ? [completion] : []));
  }
}
