/**
 * Checks the linearizability of one key while its history grows.
 *
 * An operation's result is known only at its return, but may constrain any time since its call. So the checker keeps
 * two sets of configurations (a state plus the operations linearized so far). The *base* is a checkpoint: all
 * configurations at an earlier point, whose pending operations have all ended since. The events after that point are
 * stored too. The *front* is a subset of the current configurations. While the front is not empty, the history is
 * linearizable. If the front becomes empty, the stored events are replayed with the results known by now: first with a
 * narrow search from the call of the returning operation, then with an exact (exhaustive) search from the base. If no
 * configuration survives the exact search, no linearization exists.
 *
 *     base ──exact──────────────────────────▶┐
 *            |  |  | call r |  |  |  | return r → 3
 *                  └─narrow─────────▶ front
 *
 * The base advances at most to the call of the oldest pending operation, and preferably to an earlier read, which
 * leaves few configurations (`Lookahead`). So memory use depends on how much happens while one operation is pending, not
 * on the length of the history. An operation that stays pending too long is treated as having an unknown outcome. That
 * only allows more linearizations, so reported violations remain real. But if the operation returns after all, its
 * result is unchecked and the verdict is at best `unknown`.
 *
 * Operations whose outcome stays unknown are only counted (see `UnknownOperations`). Because the base is complete, an
 * operation that took effect in every base configuration took effect in every linearization.
 */
import type { KeyInterner } from '../structures/key.ts';
import type { Model } from '../model.ts';
import { createAction } from './action.ts';
import { Configuration, countClassUses, type VisitedState } from './configuration.ts';
import { costliestOperationIds } from './costly.ts';
import { Expansion } from './expansion.ts';
import { OnlineOperation, type OnlineEvent } from './operation.ts';
import { Lookahead } from './lookahead.ts';
import { EventSearch, TooManyConfigurations, type SearchLimits } from './event-search.ts';
import { RecentEvents } from './recent.ts';
import type { OnlineKeyVerdict, OnlineOptions, OnlineUnknownReason } from './result.ts';
import { StatePool, type State } from './state-pool.ts';
import { UnknownOperations, type UnknownClass } from './unknown.ts';

const DEFAULT_MEMORY_BYTES = 2 ** 26;
const DEFAULT_MAX_CONFIGURATIONS = 2000;
const BEAM_SEARCH_LIMITS: SearchLimits = { width: 16, steps: 64, isExact: false };
const DEFAULT_CHUNK_SIZE = 64;
/**
 * How many chunks of events may accumulate while the checker waits for a read. A read limits the possible states, which
 * makes a checkpoint cheap to compute.
 */
const MAX_WAITING_CHUNKS = 8;
/** Work budget of the exhaustive search: the steps added per event, and the most steps that can accumulate. */
const STEPS_PER_EVENT = 200;
const MAX_ACCUMULATED_STEPS = 200_000;
const MIN_SWEEP_THRESHOLD = 256;
const BYTES_PER_EVENT = 200;
const BYTES_PER_STATE = 150;
const BYTES_PER_CONFIGURATION = 250;

type FinalVerdict = Pick<OnlineKeyVerdict, 'verdict' | 'blocked' | 'reason'>;

export class KeyChecker<S, I, O> {
  readonly #key: string;
  readonly #model: Model<S, I, O>;
  readonly #keyInterner: KeyInterner;
  readonly #memoryLimitBytes: number;
  readonly #exactLimits: SearchLimits;
  readonly #chunkSize: number;
  readonly #states: StatePool<S>;
  readonly #unknownOperations = new UnknownOperations<S>();
  readonly #recentEvents = new RecentEvents<S, I>();
  readonly #eventSearch: EventSearch<S, I>;
  readonly #freeSlots: number[] = [];
  #slotCount = 0;
  #baseConfigurations: readonly Configuration<S>[];
  #frontier: readonly Configuration<S>[];
  #explainedCount = 0;
  /** Number of stored events at which the checker next tries to advance its checkpoint (`#baseConfigurations`). */
  #checkpointThreshold: number;
  #sweepThreshold = MIN_SWEEP_THRESHOLD;
  #finalVerdict: FinalVerdict | undefined;
  #lateResultReason: OnlineUnknownReason | undefined;

  constructor(key: string, model: Model<S, I, O>, keys: KeyInterner, options: OnlineOptions) {
    this.#key = key;
    this.#model = model;
    this.#keyInterner = keys;
    this.#memoryLimitBytes = options.memory ?? DEFAULT_MEMORY_BYTES;
    this.#checkpointThreshold = this.#chunkSize = options.chunk ?? DEFAULT_CHUNK_SIZE;
    const width = options.maxConfigurations ?? DEFAULT_MAX_CONFIGURATIONS;
    this.#exactLimits = { width, steps: width, isExact: true };
    this.#states = new StatePool(model);
    const expansion = new Expansion(
      model,
      this.#states,
      this.#recentEvents.openOperations,
      this.#unknownOperations,
    );
    this.#eventSearch = new EventSearch(this.#recentEvents, this.#unknownOperations, expansion);
    const path = { state: this.#states.intern(model.init()), at: 0, previous: undefined };
    this.#eventSearch.addSteps(MAX_ACCUMULATED_STEPS, MAX_ACCUMULATED_STEPS);
    this.#baseConfigurations = this.#frontier = [new Configuration([], [], path)];
  }

  /** True once the verdict of this key is final. `return` and `fail` must not be called after that. */
  get hasFinalVerdict(): boolean {
    return this.#finalVerdict !== undefined;
  }

  /** Counts of retained objects, for measurements. */
  get retainedCounts(): {
    readonly configurations: number;
    readonly states: number;
    readonly events: number;
  } {
    return {
      configurations: this.#baseConfigurations.length + this.#frontier.length,
      states: this.#states.size,
      events: this.#recentEvents.length,
    };
  }

  verdict(): OnlineKeyVerdict {
    const ended =
      this.#finalVerdict ??
      (this.#lateResultReason
        ? { verdict: 'unknown', reason: this.#lateResultReason }
        : { verdict: 'valid' });
    return { key: this.#key, explained: this.#explainedCount, ...ended };
  }

  call(id: number, input: I): OnlineOperation<S, I> {
    const slot = this.#freeSlots.pop() ?? this.#slotCount++;
    const assumedEffect = this.#finalVerdict
      ? undefined
      : createAction(this.#model, this.#states, input, undefined);
    const operation = new OnlineOperation<S, I>(
      id,
      input,
      slot,
      this.#recentEvents.end,
      assumedEffect,
      this.#frontier,
    );
    if (!this.#finalVerdict) this.#append({ kind: 'call', operation });
    return operation;
  }

  return(operation: OnlineOperation<S, I>, output: O): void {
    if (operation.status === 'unknown') {
      this.#recordLateCompletion(operation);
      return;
    }
    this.#freeSlots.push(operation.slot);
    operation.status = 'returned';
    operation.action = createAction(this.#model, this.#states, operation.input, { output });
    this.#frontier = this.#eventSearch.applyOperationOutcome(this.#frontier, operation);
    this.#append({ kind: 'return', operation });
    if (!this.#finalVerdict) this.#explainedCount++;
  }

  /** Marks an operation's outcome as permanently unknown. */
  markOutcomeUnknown(operation: OnlineOperation<S, I>): void {
    if (this.#finalVerdict || operation.status === 'unknown') return;
    this.#freeSlots.push(operation.slot);
    operation.status = 'unknown';
    const { action, input, id } = operation;
    if (action)
      operation.unknownClass = this.#unknownOperations.classOf(
        action,
        () => String(this.#keyInterner.intern(input)),
        id,
      );
    this.#append({ kind: 'unknown', operation });
  }

  /** Marks an operation as certainly never having taken effect. */
  fail(operation: OnlineOperation<S, I>): void {
    if (operation.status === 'unknown') {
      this.#recordLateCompletion(operation);
      return;
    }
    this.#freeSlots.push(operation.slot);
    operation.status = 'failed';
    this.#recentEvents.remove(operation);
    this.#frontier = this.#eventSearch.excludeFailedOperation(this.#frontier, operation.slot);
    this.#append({ kind: 'fail', operation });
  }

  #append(event: OnlineEvent<S, I>): void {
    const { operation } = event;
    this.#recentEvents.push(event);
    this.#eventSearch.addSteps(STEPS_PER_EVENT, MAX_ACCUMULATED_STEPS);
    this.#frontier = this.#eventSearch.step(this.#frontier, BEAM_SEARCH_LIMITS);
    if (this.#frontier.length === 0) this.#repeatSearch(operation);
    if (event.kind !== 'call') operation.configurationsBeforeCall = [];
    if (!this.#finalVerdict && this.#recentEvents.length >= this.#checkpointThreshold)
      this.#advanceCheckpoint();
  }

  /**
   * Searches the stored events again, because the result of `operation` contradicts every configuration being tracked.
   */
  #repeatSearch(operation: OnlineOperation<S, I>): void {
    const recent = this.#recentEvents;
    if (operation.configurationsBeforeCall.length > 0) {
      recent.rewind(operation.call);
      let from = operation.configurationsBeforeCall;
      for (const open of recent.openOperations)
        if (open) from = this.#eventSearch.applyOperationOutcome(from, open);
      for (let slot = 0; slot < this.#slotCount; slot++)
        if (!recent.openOperations[slot]) from = this.#eventSearch.excludeFailedOperation(from, slot);
      this.#frontier = this.#eventSearch.run(from, recent.end, BEAM_SEARCH_LIMITS);
      recent.seekToEnd();
      if (this.#frontier.length > 0) return;
    }
    recent.rewind(recent.start);
    try {
      const outlook = Lookahead.build(this.#model, this.#states, recent, this.#unknownOperations);
      this.#frontier = this.#eventSearch.run(
        this.#baseConfigurations,
        recent.end,
        this.#exactLimits,
        outlook,
      );
      if (this.#frontier.length === 0) this.#finishWith({ verdict: 'invalid', blocked: operation.id });
      else if (this.#frontier.length > BEAM_SEARCH_LIMITS.width)
        this.#frontier = this.#frontier.slice(0, BEAM_SEARCH_LIMITS.width);
    } catch (error) {
      if (!(error instanceof TooManyConfigurations)) throw error;
      this.#finishWithUnknownVerdict('configurations', error.costlyOperationIds);
    }
    recent.seekToEnd();
  }

  /**
   * Advances the checkpoint (`#baseConfigurations`), so that earlier events can be discarded. The new position is the last read that
   * limits the possible states or, if there is none, the call of the oldest pending operation.
   */
  #advanceCheckpoint(): void {
    const recent = this.#recentEvents;
    const { start, length } = recent;
    const settled = this.#oldestPendingCall();
    this.#checkpointThreshold = length * 2;
    if (settled - start < length / 2) {
      this.#enforceMemoryLimit();
      return;
    }
    recent.rewind(start);
    const outlook = Lookahead.build(this.#model, this.#states, recent, this.#unknownOperations, settled);
    const isEarly =
      length < MAX_WAITING_CHUNKS * this.#chunkSize && this.#bytesInUse <= this.#memoryLimitBytes;
    const target = outlook && (isEarly || outlook.limit - start > length / 4) ? outlook.limit : settled;
    if (isEarly && (outlook?.limit ?? start) - start < length / 4) {
      recent.seekToEnd();
      return;
    }
    try {
      this.#baseConfigurations = this.#eventSearch.run(
        this.#baseConfigurations,
        target,
        this.#exactLimits,
        outlook,
      );
    } catch (error) {
      if (!(error instanceof TooManyConfigurations)) throw error;
      this.#finishWithUnknownVerdict('configurations', error.costlyOperationIds);
    }
    recent.seekToEnd();
    if (this.#finalVerdict) return;
    // Every current configuration descends from the checkpoint, so an empty checkpoint would be a bug.
    if (this.#baseConfigurations.length === 0)
      throw new Error('the base has no configuration, although the front has one');
    recent.discardBefore(target);
    this.#checkpointThreshold = Math.max(this.#chunkSize, recent.length * 2);
    for (const { path } of this.#retainedConfigurations()) truncatePath(path, target);
    this.#discardSettledUnknowns();
    if (this.#states.size >= this.#sweepThreshold) this.#sweepStates();
    this.#enforceMemoryLimit();
  }

  #oldestPendingCall(): number {
    let oldest = this.#recentEvents.end;
    for (const open of this.#recentEvents.openOperations) if (open && open.call < oldest) oldest = open.call;
    return oldest;
  }

  /**
   * Discards the operations of unknown outcome that took effect in every configuration of the checkpoint (`#baseConfigurations`), and
   * therefore in every linearization.
   */
  #discardSettledUnknowns(): void {
    const [first, ...others] = this.#baseConfigurations;
    const settled = new Map<UnknownClass<S>, number>();
    for (const one of new Set(first!.usedUnknowns)) {
      const minCount = others.reduce(
        (count, { usedUnknowns }) => Math.min(count, countClassUses(usedUnknowns, one)),
        countClassUses(first!.usedUnknowns, one),
      );
      if (minCount > 0) settled.set(one, minCount);
    }
    if (settled.size === 0) return;
    this.#baseConfigurations = this.#baseConfigurations.map((configuration) =>
      dropSettledUnknowns(configuration, settled)!,
    );
    // Drop the current configurations in which the discarded operations did not take effect. These configurations are
    // redundant, and `#frontier` need not be complete.
    this.#frontier = this.#frontier.flatMap(
      (configuration) => dropSettledUnknowns(configuration, settled) ?? [],
    );
    for (const open of this.#recentEvents.openOperations) if (open) open.configurationsBeforeCall = [];
    for (const [one, count] of settled) {
      one.calledCount -= count;
      if (one.calledCount === 0) this.#unknownOperations.forget(one);
    }
  }

  /** Yields all retained configurations. */
  *#retainedConfigurations(): IterableIterator<Configuration<S>> {
    yield* this.#baseConfigurations;
    yield* this.#frontier;
    for (const open of this.#recentEvents.openOperations) if (open) yield* open.configurationsBeforeCall;
  }

  #sweepStates(): void {
    this.#states.sweep(this.#statesInUse());
    this.#sweepThreshold = Math.max(MIN_SWEEP_THRESHOLD, this.#states.size * 2);
  }

  *#statesInUse(): IterableIterator<State<S>> {
    for (const { path } of this.#retainedConfigurations()) {
      for (let visit: VisitedState<S> | undefined = path; visit; visit = visit.previous) yield visit.state;
    }
    for (const { assumedEffect, action } of this.#recentEvents.operations()) {
      for (const state of [assumedEffect?.from, assumedEffect?.to, action?.from, action?.to])
        if (state) yield state;
    }
    for (const { action } of this.#unknownOperations.allClasses()) {
      if (action.from) yield action.from;
      if (action.to) yield action.to;
    }
  }

  get #bytesInUse(): number {
    const { configurations, events, states } = this.retainedCounts;
    const stateBytes = states * (this.#states.bytesPerState ?? BYTES_PER_STATE);
    return events * BYTES_PER_EVENT + configurations * BYTES_PER_CONFIGURATION + stateBytes;
  }

  #enforceMemoryLimit(): void {
    // A few large states that are no longer in use can exceed the limit before the next regular sweep.
    if (this.#bytesInUse > this.#memoryLimitBytes) this.#sweepStates();
    if (this.#bytesInUse <= this.#memoryLimitBytes) return;
    const events = this.#recentEvents.length;
    const half = this.#recentEvents.start + this.#recentEvents.length / 2;
    const oldest = this.#recentEvents.openOperations.filter((open) => open !== undefined && open.call < half);
    if (events * BYTES_PER_EVENT < this.#memoryLimitBytes / 2 || oldest.length === 0) {
      this.#finishWithUnknownVerdict('memory', costliestOperationIds(this.#baseConfigurations));
      return;
    }
    // Treat the oldest pending operations as having an unknown outcome, so that old events can be discarded.
    this.#checkpointThreshold = Infinity;
    for (const open of oldest) if (open) this.markOutcomeUnknown(open);
    this.#checkpointThreshold = this.#recentEvents.length;
  }

  /** Records that an operation returned or failed after the checker had treated its outcome as unknown. */
  #recordLateCompletion({ id }: OnlineOperation<S, I>): void {
    this.#lateResultReason ??= {
      kind: 'late',
      message: `operation ${id} completed after it had been pending for too long to be kept`,
      costly: [],
    };
  }

  #finishWithUnknownVerdict(kind: 'configurations' | 'memory', blame: readonly number[]): void {
    const limitText =
      kind === 'memory'
        ? `needs more than ${Math.round(this.#memoryLimitBytes / 2 ** 20)} MiB`
        : `has too many possible configurations (the limit is ${this.#exactLimits.width})`;
    const causeSuffix =
      blame.length === 0 ? '' : `; the main cause is the unknown outcome of ${blame.join(', ')}`;
    this.#finishWith({
      verdict: 'unknown',
      reason: { kind, message: `the key ${limitText}${causeSuffix}`, costly: blame },
    });
  }

  #finishWith(finalVerdict: FinalVerdict): void {
    this.#finalVerdict = finalVerdict;
    this.#baseConfigurations = this.#frontier = [];
  }
}

/** Truncates a path, dropping the states that were left before event `before`. */
function truncatePath<S>(path: VisitedState<S>, before: number): void {
  let visit = path;
  while (visit.at >= before && visit.previous) visit = visit.previous;
  visit.previous = undefined;
}

/**
 * Removes `settled` from the operations of unknown outcome that took effect in a configuration. Returns undefined if
 * some operation in `settled` did not take effect there.
 */
function dropSettledUnknowns<S>(
  { slots, usedUnknowns, path }: Configuration<S>,
  settled: ReadonlyMap<UnknownClass<S>, number>,
): Configuration<S> | undefined {
  const left = new Map(settled);
  const rest = usedUnknowns.filter((one) => {
    const count = left.get(one) ?? 0;
    if (count > 0) left.set(one, count - 1);
    return count === 0;
  });
  for (const count of left.values()) if (count > 0) return undefined;
  return new Configuration(slots, rest, path);
}
