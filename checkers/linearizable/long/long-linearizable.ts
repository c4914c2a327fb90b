/**
 * The `linearizable` check in bounded memory, for histories that are too long to hold. `segments.ts` proves keys
 * valid in one pass, and `recheck.ts` decides the keys that the first pass could not prove.
 *
 * `details`: `LinearizableDetails`, with `segmented` set.
 */
import type { Model, UnknownReason } from 'porcupine-ts';
import { isClientOp, type Op } from '../../../history/op.ts';
import { withCaveats } from '../../caveats.ts';
import { DEFECT, TOO_FEW_OPERATIONS } from '../../conclusion.ts';
import { MalformedHistoryError } from '../../pairing.ts';
import type { Checker, CheckResult } from '../../types.ts';
import {
  keyDetails,
  buildCheckResult,
  createUnknownResult,
  type KeyDetails,
  type LinearizableDetails,
} from '../details.ts';
import { holdEvents } from '../held-events.ts';
import type { LinearizableOptions } from '../linearizable.ts';
import { ReasonFinder } from '../reasons/finder.ts';
import {
  checkOnline,
  checkWindows,
  type OnlineResult,
  type RecheckOptions,
  type RereadHistory,
} from './recheck.ts';
import { SegmentChecker, type KeyProgress } from './segments.ts';

export interface LongHistoryOptions {
  readonly rereadHistory: RereadHistory;
  /** Returns the time limit in milliseconds, which may grow while the history is read. Replaces `timeout`. */
  readonly timeLimit: () => number;
  /** Returns what is left of the time limit. Defaults to counting from the creation of the checker. */
  readonly timeLeft?: () => number;
  /** Operations per segment. Defaults to 50,000. */
  readonly size?: number;
}

const SEGMENT_SIZE = 50_000;

export class LongHistoryChecker implements Checker {
  readonly #model: Model;
  readonly #timeLimit: () => number;
  readonly #options: RecheckOptions;
  readonly #onDecided: LinearizableOptions['onDecided'];
  readonly #segments: SegmentChecker;
  readonly #startTime = performance.now();
  #malformedError: MalformedHistoryError | undefined;
  #invoked = 0;

  constructor(
    model: Model,
    { timeout: _, explain = true, onDecided, ...options }: LinearizableOptions,
    { rereadHistory, timeLimit, size = SEGMENT_SIZE, ...long }: LongHistoryOptions,
  ) {
    const { timeLeft = () => Math.max(0, timeLimit() - (performance.now() - this.#startTime)) } = long;
    const { memory, algorithm, signal, modelOptions } = options;
    this.#model = model;
    this.#timeLimit = timeLimit;
    this.#onDecided = onDecided;
    this.#options = { ...options, counterexample: explain, rereadHistory, size, timeLeft };
    this.#segments = new SegmentChecker(model, {
      size,
      timeLeft,
      nullReads: modelOptions?.nullReads,
      ...(memory !== undefined && { memory }),
      ...(algorithm && { algorithm }),
      ...(signal && { signal }),
    });
  }

  push(op: Op): void {
    if (this.#malformedError) return;
    if (op.type === 'invoke' && isClientOp(op)) this.#invoked++;
    try {
      this.#segments.push(op);
    } catch (error) {
      if (!(error instanceof MalformedHistoryError)) throw error;
      this.#malformedError = error;
    }
  }

  async finish(): Promise<CheckResult> {
    if (this.#malformedError)
      return createUnknownResult(DEFECT, `malformed history: ${this.#malformedError.message}`);
    const keys = this.#segments.finish();
    if (keys.length === 0) return createUnknownResult(TOO_FEW_OPERATIONS, 'no operation to check');
    const rechecked = await this.#recheckKeys(keys.filter(({ failure }) => failure !== undefined));
    const result = buildCheckResult(this.#model, {
      invoked: this.#invoked,
      operations: keys.reduce((sum, { operations }) => sum + operations, 0),
      keys: keys.map(
        (key) => rechecked.get(key.label) ?? this.#keyDetails(key, key.reason, key.explainedCount),
      ),
      elapsed: performance.now() - this.#startTime,
      segmented: true,
    });
    await this.#addReasons(result);
    return withCaveats(result, this.#segments.caveats);
  }

  async #addReasons(result: CheckResult): Promise<void> {
    const details = result.details as unknown as LinearizableDetails;
    const finder = new ReasonFinder(details);
    if (finder.selection === undefined) return;
    // A part of the history could give a wrong reason, so this pass has no limit of its own.
    this.#onDecided?.(result);
    const keys = new Map(
      details.keys.filter(({ counterexample }) => counterexample).map((key) => [key.key, key]),
    );
    await this.#options.rereadHistory(
      (op) => {
        finder.push(op);
        const key = op.type === 'invoke' && isClientOp(op) ? keys.get(op.key ?? '') : undefined;
        if (key) key.invoked = (key.invoked ?? 0) + 1;
      },
      () => false,
    );
    finder.finish();
    // The story of a run also quotes its server.
    if (!finder.isFaultlineRun) holdEvents(details, finder.events);
  }

  async #recheckKeys(keys: readonly KeyProgress[]): Promise<ReadonlyMap<string, KeyDetails>> {
    const results = new Map<string, KeyDetails>();
    if (keys.length === 0) return results;
    const byLabel = new Map(keys.map((key) => [key.label, key]));
    const { decidedPartitions, operations } = await checkWindows(this.#model, keys, this.#options);
    // Omit the longest linearizable prefix, because the recheck saw only part of the key's history.
    for (const { longest: _, ...partition } of decidedPartitions) {
      const key = byLabel.get(partition.label)!;
      const details = keyDetails({ ...partition, operations: key.operations }, operations, this.#model);
      const { reason } = partition;
      results.set(key.label, reason ? this.#keyDetails(key, reason, reason.explained) : details);
    }
    const rest = keys.filter(({ label }) => !results.has(label));
    if (rest.length === 0) return results;
    for (const result of await checkOnline(this.#model, rest, this.#options))
      results.set(result.key, this.#detailsOfOnlineResult(byLabel.get(result.key)!, result));
    return results;
  }

  #detailsOfOnlineResult(key: KeyProgress, result: OnlineResult): KeyDetails {
    const { verdict, reason, explained, blocked, description } = result;
    if (verdict === 'valid') return this.#keyDetails(key, undefined, explained);
    if (verdict === 'invalid') {
      const unexplained = { invoke: blocked!, description: description! };
      return { ...this.#keyDetails(key, undefined, explained), verdict, unexplained };
    }
    const kind = verdict === 'timeout' ? 'timeout' : 'memory';
    return this.#keyDetails(key, { kind, message: reason?.message ?? '', costly: [] }, explained);
  }

  #keyDetails(
    { label: key, operations, completions, algorithm, elapsedMs }: KeyProgress,
    reason: Omit<UnknownReason, 'explained' | 'completions'> | undefined,
    explained: number,
  ): KeyDetails {
    if (reason === undefined) return { key, verdict: 'valid', operations, algorithm, elapsed: elapsedMs };
    const message =
      reason.kind === 'timeout'
        ? `no verdict within ${Math.round(this.#timeLimit()) / 1000} s`
        : reason.message;
    const unknownReason = { ...reason, message, explained, completions };
    return { key, verdict: 'unknown', operations, algorithm, elapsed: elapsedMs, reason: unknownReason };
  }
}
