/**
 * Lookahead for replaying stored events: up to some event, the states that operations will observe are already known. A
 * state is *dead* if no remaining operation observes the state or a state derived from it, for example by appends. All
 * dead states are equivalent until they are overwritten.
 *
 * - In a dead state, every failed compare-and-set (cas) is legal, and no read or successful cas is. Appending to a dead
 *   state gives another dead state.
 * - If no state that a failed cas expected can occur, any state is as good as a dead state. The operations that run
 *   before the dead state is overwritten are then legal in the other state too.
 * - If no failed cas remains, a write of a dead state is better linearized than pending, because any continuation that
 *   includes the write is also legal without the write.
 *
 * A verdict on the events so far needs no further knowledge. A checkpoint must also hold for all future events. That
 * requires a read that was called after the checkpoint and returned before the oldest pending call. Every operation
 * called before the read's return has then ended. A state that none of those operations observes must be overwritten
 * before the read takes effect, because the read saw a different state.
 */
import { UNKNOWN_CAS, CAS, OPAQUE, PURE, READ, FAILED_CAS, UPDATE, WRITE } from '../structures/kinds.ts';
import type { Model } from '../model.ts';
import type { Action } from './action.ts';
import { LINEARIZED } from './configuration.ts';
import type { OnlineOperation } from './operation.ts';
import type { RecentEvents } from './recent.ts';
import type { State, StatePool } from './state-pool.ts';
import type { UnknownClass, UnknownOperations } from './unknown.ts';

/** An operation that observes a state, and the interval during which the operation is pending. */
interface StateObserver {
  /**
   * The observer's slot, by which a configuration records whether the observer took effect.
   * `NO_SLOT` in histories with operations such as append, which have too many observers to track.
   */
  readonly slot: number;
  readonly call: number;
  readonly end: number;
}

const NO_SLOT = -1;

export class Lookahead<S, I> {
  /** The outlook is valid for events before this position. */
  readonly limit: number;
  readonly #openOperations: readonly (OnlineOperation<S, I> | undefined)[];
  readonly #observers: ReadonlyMap<State<S>, readonly StateObserver[]>;
  /** For each state, the last event at which a failed cas expects the state or a state derived from it. */
  readonly #lastRejectedAt: ReadonlyMap<State<S>, number>;
  readonly #lastRejectionEvent: number;
  /** Lazily finds the append-like operations of unknown outcome that may have contributed to an observed state. */
  readonly #observedAppends: () => ReadonlySet<UnknownClass<S>>;

  private constructor(
    limit: number,
    openOperations: readonly (OnlineOperation<S, I> | undefined)[],
    observers: ReadonlyMap<State<S>, readonly StateObserver[]>,
    lastRejectedAt: ReadonlyMap<State<S>, number>,
    contributingUnknowns: () => ReadonlySet<UnknownClass<S>>,
  ) {
    this.limit = limit;
    this.#openOperations = openOperations;
    this.#observers = observers;
    this.#lastRejectedAt = lastRejectedAt;
    this.#lastRejectionEvent = lastRejectedAt.values().reduce((a, b) => Math.max(a, b), -1);
    this.#observedAppends = memoized(contributingUnknowns);
  }

  /**
   * Builds the lookahead for checking all stored events or, if `settled` is given, for computing a checkpoint before
   * that event. All operations called before `settled` must have ended, and the cursor of `recentEvents` must be at the
   * start. Returns undefined if no lookahead is possible.
   */
  static build<S, I>(
    model: Pick<Model<S>, 'lineage'>,
    states: StatePool<S>,
    recentEvents: RecentEvents<S, I>,
    unknownOperations: UnknownOperations<S>,
    settled?: number,
  ): Lookahead<S, I> | undefined {
    const operations = [...recentEvents.calls()].filter(
      ({ action, status }) => action && status !== 'failed',
    );
    let limit = recentEvents.end;
    let known = operations;
    if (settled !== undefined) {
      const last = findLastCompletedRead(operations, settled);
      if (!last) return undefined;
      limit = last.call;
      known = operations.filter(({ call }) => call < last.end);
    }
    const lasting = [...unknownOperations.casClasses(), ...unknownOperations.otherGroups()].map(
      ({ action }) => action,
    );
    const actions = [...known.map(({ action }) => action!), ...lasting];
    if (actions.some(({ kind }) => kind === PURE || kind === OPAQUE)) return undefined;
    const grows = actions.some(({ kind }) => kind === UPDATE);
    if (grows && !model.lineage) return undefined;
    const observers = new Map<State<S>, StateObserver[]>();
    const rejected = new Map<State<S>, number>();
    const note = ({ kind, from }: Action<S>, observer: StateObserver): void => {
      if (kind !== READ && kind !== CAS && kind !== UNKNOWN_CAS && kind !== FAILED_CAS) return;
      const seen = grows ? origins(from!, observer) : [from!];
      for (const state of seen) addToList(observers, state, observer);
      if (kind !== FAILED_CAS) return;
      for (const state of grows ? grown(from!) : [from!])
        rejected.set(state, Math.max(rejected.get(state) ?? -1, observer.end));
    };
    const grown = (state: State<S>): State<S>[] =>
      Array.from(model.lineage!(state.value), (origin) => states.intern(origin));
    /**
     * Returns the state and the earlier states from which operations such as append derived it, nearest first. Stops
     * before the first state that is already known to be observed until `end` or later.
     */
    const origins = (state: State<S>, { end }: StateObserver): State<S>[] => {
      const found: State<S>[] = [];
      for (const origin of model.lineage!(state.value)) {
        const one = states.intern(origin);
        if (observers.get(one)?.some((other) => other.slot === NO_SLOT && other.end >= end)) break;
        found.push(one);
      }
      return found;
    };
    for (const action of lasting) note(action, { slot: NO_SLOT, call: -1, end: Infinity });
    known.sort((a, b) => latestEffectEvent(b) - latestEffectEvent(a));
    for (const operation of known) {
      const { action, slot, call } = operation;
      note(action!, { slot: grows ? NO_SLOT : slot, call, end: latestEffectEvent(operation) });
    }
    const contributingUnknowns = (): ReadonlySet<UnknownClass<S>> => {
      const seen = new Set(actions.flatMap(({ from }) => from ?? []));
      return new Set([...seen].flatMap((state) => [...unknownOperations.groupsContributingTo(state)]));
    };
    return new Lookahead(limit, recentEvents.openOperations, observers, rejected, contributingUnknowns);
  }

  /** Returns the append-like operations of unknown outcome that may have contributed to an observed state. */
  contributingUnknowns(): ReadonlySet<UnknownClass<S>> {
    return this.#observedAppends();
  }

  /**
   * Returns whether no operation can observe the state at or after event `sinceEvent`. Operations that `slots` marks as
   * linearized do not count.
   */
  isDead(state: State<S>, slots: readonly number[], at: number, sinceEvent: number): boolean {
    if (at >= this.limit) return false;
    const observers = this.#observers.get(state);
    return !observers?.some(
      ({ slot, call, end }) =>
        end >= sinceEvent && !(slot !== NO_SLOT && call < at && slots[slot] === LINEARIZED),
    );
  }

  /** Returns whether `state` allows every continuation that a state observed by no operation allows. */
  subsumesDeadState(state: State<S>, at: number): boolean {
    if (at >= this.limit) return false;
    if (this.#lastRejectionEvent < at) return true;
    if (this.#isRejected(state, at)) return false;
    return this.#openOperations.every((operation) => {
      const to = operation?.action?.to;
      return !to || !this.#isRejected(to, at);
    });
  }

  /**
   * Returns whether having linearized this write allows every continuation that leaving the write pending allows. The
   * write must have returned before `limit`, because future operations may observe a write that takes effect after
   * `limit`.
   */
  doneSubsumesPending(
    { action, status, end }: OnlineOperation<S, I>,
    slots: readonly number[],
    at: number,
    sinceEvent: number,
  ): boolean {
    if (action?.kind !== WRITE || status !== 'returned' || end >= this.limit) return false;
    return this.#lastRejectionEvent < at && this.isDead(action.to!, slots, at, sinceEvent);
  }

  #isRejected(state: State<S>, at: number): boolean {
    return (this.#lastRejectedAt.get(state) ?? -1) >= at;
  }
}

/** Returns the last-called read among those that returned before event `before`. */
function findLastCompletedRead<S, I>(
  operations: readonly OnlineOperation<S, I>[],
  before: number,
): OnlineOperation<S, I> | undefined {
  let last: OnlineOperation<S, I> | undefined;
  for (const operation of operations) {
    const { action, call, end } = operation;
    if (action?.kind === READ && end < before && call > (last?.call ?? -1)) last = operation;
  }
  return last;
}

/** Returns the last event at which an operation can take effect: its return, or Infinity if it has not returned. */
function latestEffectEvent<S, I>({ status, end }: OnlineOperation<S, I>): number {
  return status === 'returned' ? end : Infinity;
}

function addToList<K, V>(lists: Map<K, V[]>, key: K, value: V): void {
  const list = lists.get(key);
  if (list) list.push(value);
  else lists.set(key, [value]);
}

function memoized<T>(make: () => T): () => T {
  let cached: { readonly value: T } | undefined;
  return () => (cached ??= { value: make() }).value;
}
