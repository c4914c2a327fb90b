/**
 * First pass over a long history: checks every key after each segment of operations and keeps only its tail
 * (`tail.ts`). Memory depends on the segment size and the number of keys, not on the length of the history.
 */
import type { CheckOptions, ChosenAlgorithm, Model, UnknownReason } from 'porcupine-ts';
import type { Op } from '../../../history/op.ts';
import type { OwnCaveat } from '../../caveats.ts';
import { Pairing } from '../../pairing.ts';
import { OperationReader, type NullReads, type Output } from '../operations.ts';
import { HistoryTail, type KeyModel, type TailOperation } from './tail.ts';

export interface SegmentOptions extends Pick<CheckOptions, 'memory' | 'algorithm' | 'signal'> {
  /** Operations per segment. */
  readonly size: number;
  readonly nullReads: NullReads | undefined;
  /** Returns the milliseconds that are left for searching. */
  readonly timeLeft: () => number;
}

/** What the first pass knows about a key. The key is valid if it has neither `failure` nor `reason`. */
export interface KeyProgress {
  readonly label: string;
  operations: number;
  /** Operations of known outcome, and how many of them have been linearized. */
  completions: number;
  explainedCount: number;
  elapsedMs: number;
  algorithm: ChosenAlgorithm;
  /** Set if the linearization could not be extended; `blocked` is the operation that did not fit, if known. */
  failure: { readonly blockedOperation: TailOperation | undefined } | undefined;
  /** Set if a search ran out of time or memory. */
  reason: UnknownReason | undefined;
}

interface KeyState extends KeyProgress {
  readonly tail: HistoryTail;
  hasChanged: boolean;
}

const DEFAULT_ALGORITHM: ChosenAlgorithm = { name: 'zones', why: 'it is tried first' };
const MAX_EXTRA_RETAINED_OPERATIONS = 32;
const MIN_RETAINED_UNKNOWNS = 16;
/** The maximum number of segments for which a pending invocation keeps its key's earlier operations in memory. */
const MAX_PENDING_SEGMENTS = 3;

export class SegmentChecker {
  readonly #model: KeyModel;
  readonly #options: SegmentOptions;
  readonly #reader: OperationReader;
  readonly #pairing = new Pairing();
  readonly #keys = new Map<string, KeyState>();
  /** Indices of pending invocations that an already discarded linearization prefix assumes to have taken effect. */
  readonly #consumedIndices = new Set<number>();
  #changedKeys: KeyState[] = [];
  #addedCount = 0;

  constructor(model: Model, options: SegmentOptions) {
    this.#model = model as KeyModel;
    this.#options = options;
    this.#reader = new OperationReader(model, options.nullReads);
  }

  get caveats(): readonly OwnCaveat[] {
    return this.#reader.ignoredResults.caveats;
  }

  /** Throws `MalformedHistoryError`. */
  push(op: Op): void {
    const paired = this.#pairing.push(op);
    if (paired?.kind !== 'completed') return;
    const { invocation } = paired;
    const outcome = this.#reader.outcomeOf(invocation, op);
    if (
      this.#consumedIndices.size > 0 &&
      this.#consumedIndices.has(invocation.index) &&
      outcome.kind !== 'unknown'
    )
      this.#getOrCreateKeyState(invocation).failure ??= { blockedOperation: undefined };
    if (outcome.kind === 'known') this.#add(invocation, outcome.output, op.index);
    else if (outcome.kind === 'unknown') this.#add(invocation, undefined, Infinity);
    if (this.#addedCount >= this.#options.size)
      this.#check([...this.#pairing.pendingInvocations()], op.index);
  }

  /** Checks the last segment, in which open invocations have an unknown outcome. Call once. */
  finish(): readonly KeyProgress[] {
    for (const invocation of this.#pairing.pendingInvocations()) this.#add(invocation, undefined, Infinity);
    this.#check([], Infinity);
    return [...this.#keys.values()];
  }

  #add(invocation: Op, output: Output | undefined, end: number): void {
    const operation = this.#toPendingOperation(invocation, output, end);
    if (operation === undefined) return;
    const key = this.#getOrCreateKeyState(invocation);
    key.operations++;
    if (output !== undefined) key.completions++;
    if (this.#consumedIndices.size > 0 && this.#consumedIndices.delete(invocation.index)) return;
    if (key.failure !== undefined || key.reason !== undefined) return;
    key.tail.add(operation);
    this.#addedCount++;
    if (!key.hasChanged) this.#changedKeys.push(key);
    key.hasChanged = true;
  }

  /** Returns undefined for a read of unknown outcome, which carries no information. */
  #toPendingOperation(invocation: Op, output: Output | undefined, end: number): TailOperation | undefined {
    const input = this.#reader.inputOf(invocation);
    if (output === undefined && this.#reader.isPure(input)) return undefined;
    return { id: 0, process: invocation.process, input, output, call: invocation.index, return: end };
  }

  #getOrCreateKeyState({ key: label = '' }: Op): KeyState {
    let key = this.#keys.get(label);
    if (key !== undefined) return key;
    key = {
      label,
      operations: 0,
      completions: 0,
      explainedCount: 0,
      elapsedMs: 0,
      algorithm: DEFAULT_ALGORITHM,
      failure: undefined,
      reason: undefined,
      tail: new HistoryTail(this.#model.init()),
      hasChanged: false,
    };
    this.#keys.set(label, key);
    return key;
  }

  #check(open: readonly Op[], now: number): void {
    const openByKey = new Map<string, Op[]>();
    for (const invocation of open) {
      if (this.#consumedIndices.has(invocation.index)) continue;
      const label = invocation.key ?? '';
      if (openByKey.get(label)?.push(invocation) === undefined) openByKey.set(label, [invocation]);
    }
    for (const key of this.#changedKeys) {
      key.hasChanged = false;
      if (key.failure === undefined) this.#checkNextSegment(key, openByKey.get(key.label) ?? [], now);
    }
    this.#changedKeys = [];
    this.#addedCount = 0;
  }

  #checkNextSegment(key: KeyState, open: readonly Op[], now: number): void {
    const { size, timeLeft, nullReads: _, ...options } = this.#options;
    const share = Math.floor(size / this.#keys.size);
    // The factor 2 converts operations to op indices: each operation has an invocation and a completion.
    const expected = open.filter(({ index }) => now - index < 2 * MAX_PENDING_SEGMENTS * size);
    const { result, blockedOperation, consumedOperations } = key.tail.advance(
      this.#model,
      open.flatMap((invocation) => this.#toPendingOperation(invocation, undefined, Infinity) ?? []),
      {
        oldestPendingIndex: expected.reduce((oldest, { index }) => Math.min(oldest, index), Infinity),
        extraOperations: Math.min(MAX_EXTRA_RETAINED_OPERATIONS, share >> 3),
        maxUnknownOperations: Math.max(MIN_RETAINED_UNKNOWNS, share),
      },
      // Give each key at most half of the remaining time, so that one hard key cannot use it all.
      { ...options, timeout: timeLeft() / (this.#keys.size > 1 ? 2 : 1) },
    );
    for (const { call } of consumedOperations) this.#consumedIndices.add(call);
    key.elapsedMs += result.elapsed;
    if (result.algorithm.name !== key.algorithm.name || key.algorithm === DEFAULT_ALGORITHM)
      key.algorithm = result.algorithm;
    if (result.verdict === 'valid') key.explainedCount = key.completions;
    else if (result.verdict === 'invalid') key.failure = { blockedOperation };
    else key.reason = result.reason;
  }
}
