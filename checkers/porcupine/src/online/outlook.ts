/**
 * Lookahead for replays. A second pass over the recent events knows which states will be observed, up to some event. A
 * state is *dead* if neither the state nor any state derived from it by updates is observed again. All dead states are
 * equivalent until they are overwritten.
 *
 * - A dead state satisfies every *reject* (failed cas), and no read or cas. An update of a dead state gives another
 * dead state.
 * - If no rejected state can occur, any state is as good as a dead state. Operations that run in a dead state before it
 *   is overwritten are legal in every state, so they can run in the other state too. Operations that are done or hidden
 *   in the dead state can run visibly in the other state.
 * - If nothing is rejected at all, a write of a state that is no longer observed is better done than pending: a run
 *   that includes the write is also a run without it.
 *
 * To decide the events so far, the current knowledge is complete. To compute the configurations at an earlier point
 * regardless of future events, the outlook needs a read that was called after that point and returned before the oldest
 * open call. Every operation called before the read's return is then resolved. A state that none of those operations
 * observes must be overwritten before the read takes effect, because the read saw a different state.
 */
import { ATTEMPT, CAS, OPAQUE, PURE, READ, REJECT, UPDATE, WRITE } from '../kinds.ts';
import type { Model } from '../model.ts';
import type { Action } from './action.ts';
import { DONE } from './configuration.ts';
import type { OnlineOperation } from './operation.ts';
import type { RecentEvents } from './recent.ts';
import type { State, StatePool } from './state-pool.ts';
import type { UnknownClass, UnknownOperations } from './unknown.ts';

/** An operation that observes a state, and the interval during which the operation is open. */
interface Observer {
  /**
   * The observer's lane (concurrency slot), by which a configuration records whether the observer took effect.
   * `NO_LANE` in histories with updates, which have too many observers to track.
   */
  readonly lane: number;
  readonly call: number;
  readonly end: number;
}

const NO_LANE = -1;

export class Outlook<S, I> {
  /** The outlook is valid for events before this position. */
  readonly limit: number;
  readonly #open: readonly (OnlineOperation<S, I> | undefined)[];
  readonly #observers: ReadonlyMap<State<S>, readonly Observer[]>;
  /** For each state, the last event at which a failed cas expects the state or a state derived from it. */
  readonly #rejected: ReadonlyMap<State<S>, number>;
  readonly #lastReject: number;
  /** Lazily computes the updates of unknown outcome that may have contributed to an observed state. */
  readonly #shown: () => ReadonlySet<UnknownClass<S>>;

  private constructor(
    limit: number,
    open: readonly (OnlineOperation<S, I> | undefined)[],
    observers: ReadonlyMap<State<S>, readonly Observer[]>,
    rejected: ReadonlyMap<State<S>, number>,
    shown: () => ReadonlySet<UnknownClass<S>>,
  ) {
    this.limit = limit;
    this.#open = open;
    this.#observers = observers;
    this.#rejected = rejected;
    this.#lastReject = Math.max(-1, ...rejected.values());
    this.#shown = once(shown);
  }

  /**
   * Builds the outlook for deciding all recent events or, if `settled` is given, for computing the configurations at a
   * point before that event. All operations called before `settled` must be resolved, and the cursor must be at the
   * start. Returns undefined if no lookahead is possible.
   */
  static of<S, I>(
    model: Pick<Model<S>, 'lineage'>,
    states: StatePool<S>,
    recent: RecentEvents<S, I>,
    unknown: UnknownOperations<S>,
    settled?: number,
  ): Outlook<S, I> | undefined {
    const operations = [...recent.calls()].filter(({ action, status }) => action && status !== 'failed');
    let limit = recent.end;
    let known = operations;
    if (settled !== undefined) {
      const last = lastRead(operations, settled);
      if (!last) return undefined;
      limit = last.call;
      known = operations.filter(({ call }) => call < last.end);
    }
    const lasting = [...unknown.attempts(), ...unknown.others()].map(({ action }) => action);
    const actions = [...known.map(({ action }) => action!), ...lasting];
    if (actions.some(({ kind }) => kind === PURE || kind === OPAQUE)) return undefined;
    const grows = actions.some(({ kind }) => kind === UPDATE);
    if (grows && !model.lineage) return undefined;
    const observers = new Map<State<S>, Observer[]>();
    const rejected = new Map<State<S>, number>();
    const note = ({ kind, from }: Action<S>, observer: Observer): void => {
      if (kind !== READ && kind !== CAS && kind !== ATTEMPT && kind !== REJECT) return;
      const seen = grows ? origins(from!, observer) : [from!];
      for (const state of seen) add(observers, state, observer);
      if (kind !== REJECT) return;
      for (const state of grows ? grown(from!) : [from!])
        rejected.set(state, Math.max(rejected.get(state) ?? -1, observer.end));
    };
    const grown = (state: State<S>): State<S>[] =>
      Array.from(model.lineage!(state.value), (origin) => states.intern(origin));
    /**
     * Returns the state and its ancestors, stopping at the first one that already has an observer that ends at least as
     * late.
     */
    const origins = (state: State<S>, { end }: Observer): State<S>[] => {
      const found: State<S>[] = [];
      for (const origin of model.lineage!(state.value)) {
        const one = states.intern(origin);
        if (observers.get(one)?.some((other) => other.lane === NO_LANE && other.end >= end)) break;
        found.push(one);
      }
      return found;
    };
    for (const action of lasting) note(action, { lane: NO_LANE, call: -1, end: Infinity });
    known.sort((a, b) => lastMoment(b) - lastMoment(a));
    for (const operation of known) {
      const { action, lane, call } = operation;
      note(action!, { lane: grows ? NO_LANE : lane, call, end: lastMoment(operation) });
    }
    const shown = (): ReadonlySet<UnknownClass<S>> => {
      const seen = new Set(actions.flatMap(({ from }) => from ?? []));
      return new Set([...seen].flatMap((state) => [...unknown.showing(state)]));
    };
    return new Outlook(limit, recent.open, observers, rejected, shown);
  }

  /** Returns the updates of unknown outcome that may have contributed to an observed state. */
  shown(): ReadonlySet<UnknownClass<S>> {
    return this.#shown();
  }

  /** Returns whether the state has no observer at or after `since`. Observers that are done in `lanes` do not count. */
  isDead(state: State<S>, lanes: readonly number[], at: number, since: number): boolean {
    if (at >= this.limit) return false;
    const observers = this.#observers.get(state);
    return !observers?.some(
      ({ lane, call, end }) => end >= since && !(lane !== NO_LANE && call < at && lanes[lane] === DONE),
    );
  }

  /** Returns whether a configuration in `state` can do everything that a configuration in a dead state can. */
  isAsGoodAsDead(state: State<S>, at: number): boolean {
    if (at >= this.limit) return false;
    if (this.#lastReject < at) return true;
    if (this.#isRejected(state, at)) return false;
    return this.#open.every((operation) => {
      const to = operation?.action?.to;
      return !to || !this.#isRejected(to, at);
    });
  }

  /**
   * Returns whether a configuration in which this write is done covers one in which the write is pending. The write
   * must have returned before `limit`, because future operations may observe a write that takes effect after `limit`.
   */
  isBetterDone(
    { action, status, end }: OnlineOperation<S, I>,
    lanes: readonly number[],
    at: number,
    since: number,
  ): boolean {
    if (action?.kind !== WRITE || status !== 'returned' || end >= this.limit) return false;
    return this.#lastReject < at && this.isDead(action.to!, lanes, at, since);
  }

  #isRejected(state: State<S>, at: number): boolean {
    return (this.#rejected.get(state) ?? -1) >= at;
  }
}

/** Returns the last-called read among those that returned before event `before`. */
function lastRead<S, I>(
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
function lastMoment<S, I>({ status, end }: OnlineOperation<S, I>): number {
  return status === 'returned' ? end : Infinity;
}

function add<K, V>(lists: Map<K, V[]>, key: K, value: V): void {
  const list = lists.get(key);
  if (list) list.push(value);
  else lists.set(key, [value]);
}

function once<T>(make: () => T): () => T {
  let made: { readonly value: T } | undefined;
  return () => (made ??= { value: make() }).value;
}
