/**
 * Expands a configuration just before the return of a pending operation into all configurations just after that return.
 *
 * Operations are linearized just in time (Lowe, "Testing for linearizability", 2017): only at a return, in a batch that
 * ends with the returning operation. Anything that would follow that operation can wait. Within a batch:
 *
 * - A read-only operation is done as soon as it is legal. An operation that leaves the current state unchanged may have
 *   run here (`EITHER`).
 * - A write hides whatever ran just before it, which may be any open operation that is legal in every state. So a
 *   write, update or attempt that is overwritten before any operation observes it need not be tried: it hides or, if
 *   its outcome is unknown, is omitted.
 * - The remaining candidates lead to a state that an open operation waits for: the state that a read returned, the
 *   source of a cas, or the source of an attempt that leads to such a state. With updates, the ancestors of those
 *   states count too (`Model.lineage`). Every candidate is tried if the returning operation depends on the state in
 *   another way (a reject, an update), or if an operation has no declared effect.
 *
 * `kinds.ts` defines updates, attempts and rejects. There is no lookahead: nothing is assumed about operations that
 * have not returned yet.
 */
import { ATTEMPT, CAS, OPAQUE, PURE, READ, REJECT, UPDATE, WRITE } from '../kinds.ts';
import type { Model } from '../model.ts';
import type { Action } from './action.ts';
import { Configuration, countOf, DONE, EITHER, padded, PENDING, spend } from './configuration.ts';
import { isAtLeast, type Moment, type Open } from './frontier.ts';
import type { OnlineOperation } from './operation.ts';
import type { State, StatePool } from './state-pool.ts';
import type { UnknownClass, UnknownOperations } from './unknown.ts';

/** Callback that receives a configuration and returns true to stop the expansion. */
export type Take<S> = (configuration: Configuration<S>) => boolean;

/** Comparing 2 ** COMPARED_PER_STEP configurations counts as one step. */
export const COMPARED_PER_STEP = 4;

export class Expansion<S, I> {
  readonly #model: Pick<Model<S>, 'lineage'>;
  readonly #states: StatePool<S>;
  readonly #open: Open<S, I>;
  readonly #unknown: UnknownOperations<S>;
  #deadline!: OnlineOperation<S, I>;
  #moment!: Moment<S, I>;
  #exact = false;
  #take!: Take<S>;
  #entered: Configuration<S>[] = [];
  #left = 0;
  /**
   * The states that operations wait for in the current configuration. If `#any` is set, any other state may help too.
   */
  #wanted = new Set<State<S>>();
  #origins: ReadonlySet<unknown> | undefined;
  #any = false;
  #anyLive = false;

  constructor(
    model: Pick<Model<S>, 'lineage'>,
    states: StatePool<S>,
    open: Open<S, I>,
    unknown: UnknownOperations<S>,
  ) {
    this.#model = model;
    this.#states = states;
    this.#open = open;
    this.#unknown = unknown;
  }

  /**
   * Calls `take` with each successor of `from`, most promising first. Some successors may cover others. `steps` limits
   * the number of configurations entered. Returns false if that limit was exceeded. Unless `exact` is set, some
   * successors that are expensive to find are skipped.
   */
  run(
    from: Configuration<S>,
    deadline: OnlineOperation<S, I>,
    moment: Moment<S, I>,
    { steps, exact }: { readonly steps: number; readonly exact: boolean },
    take: Take<S>,
  ): boolean {
    this.#deadline = deadline;
    this.#moment = moment;
    this.#exact = exact;
    this.#take = take;
    this.#left = steps;
    this.#entered = [];
    this.#enter(from);
    return this.#left >= 0;
  }

  /** Number of unused steps. */
  get left(): number {
    return Math.max(0, this.#left);
  }

  /** Explores a configuration. Returns true if the expansion should stop. */
  #enter(from: Configuration<S>): boolean {
    const { lane, action } = this.#deadline;
    const mark = from.lanes[lane] ?? PENDING;
    if (mark === DONE) return this.#take(from.withLane(lane, PENDING));
    const next = action!.isPure ? undefined : action!.result(from.state);
    if (next) {
      const taken = this.#linearize(from, action!, next, lane, undefined);
      if (this.#take(taken.withLane(lane, PENDING))) return true;
    }
    if (mark === EITHER && (action!.kind !== WRITE || next !== from.state)) {
      if (this.#take(from.withLane(lane, PENDING))) return true;
    }
    this.#aim(from);
    if (!this.#any && !this.#anyLive && this.#wanted.size === 0) return false;
    if (this.#entered.some((other) => isAtLeast(this.#moment, other, from))) return false;
    this.#left -= 1 + (this.#entered.length >> COMPARED_PER_STEP);
    if (this.#left < 0) return true;
    this.#entered.push(from);
    // Choosing another operation first commits to the returning operation being still pending.
    const before = mark === EITHER ? from.withLane(lane, PENDING) : from;
    return this.#candidates(before).some((candidate) => this.#enter(candidate));
  }

  #candidates(from: Configuration<S>): Configuration<S>[] {
    const found: Configuration<S>[] = [];
    this.#open.forEach((operation, lane) => {
      if (!operation?.action || operation.action.isPure || operation === this.#deadline) return;
      if (from.lanes[lane] === DONE) return;
      const next = operation.action.result(from.state);
      if (!next || !this.#helps(from, operation.action, next, lane)) return;
      found.push(this.#linearize(from, operation.action, next, lane, undefined));
    });
    for (const one of this.#unknownCandidates()) {
      if (found.length > this.#left) {
        // An exact expansion must not skip candidates, so report that the step limit was exceeded.
        if (this.#exact) this.#left = -1;
        break;
      }
      this.#tryUnknown(from, one, found);
    }
    return found;
  }

  *#unknownCandidates(): Iterable<UnknownClass<S>> {
    const unknown = this.#unknown;
    if (this.#any) yield* unknown.all();
    else if (this.#anyLive || this.#origins) {
      yield* unknown.writers();
      yield* unknown.attempts();
      const shown = new Set<UnknownClass<S>>();
      for (const state of this.#wanted) for (const one of unknown.showing(state)) shown.add(one);
      if (this.#anyLive) for (const one of this.#moment.outlook!.shown()) shown.add(one);
      yield* shown;
    } else {
      for (const state of this.#wanted) {
        const writer = unknown.writerOf(state);
        if (writer) yield writer;
        yield* unknown.attemptsTo(state);
      }
    }
  }

  #tryUnknown(from: Configuration<S>, one: UnknownClass<S>, found: Configuration<S>[]): void {
    const next = one.action.result(from.state);
    if (!next || !this.#helps(from, one.action, next, -1)) return;
    if (countOf(from.spent, one) >= one.called) return;
    found.push(this.#linearize(from, one.action, next, -1, one));
  }

  #helps(from: Configuration<S>, { kind }: Action<S>, next: State<S>, lane: number): boolean {
    // An operation that leaves the state unchanged already counts as possibly done. Applying it is useful only if it is
    // a write that hides other operations.
    if (next === from.state && (kind !== WRITE || !this.#wouldHide(from, lane))) return false;
    if (this.#any || kind === CAS || this.#wanted.has(next)) return true;
    if (this.#anyLive && !this.#isDead(next, from.lanes)) return true;
    return this.#origins?.has(this.#states.bucketOf(next.value)) === true;
  }

  #wouldHide({ lanes }: Configuration<S>, lane: number): boolean {
    return this.#open.some((operation, other) => {
      if (!operation?.action || other === lane || operation === this.#deadline) return false;
      return (lanes[other] ?? PENDING) === PENDING && this.#hides(operation, operation.action);
    });
  }

  #linearize(
    from: Configuration<S>,
    action: Action<S>,
    state: State<S>,
    lane: number,
    unknown: UnknownClass<S> | undefined,
  ): Configuration<S> {
    const lanes = padded(from.lanes, this.#open.length);
    if (lane >= 0) lanes[lane] = DONE;
    const hides = action.kind === WRITE;
    for (let other = 0; other < lanes.length; other++) {
      if (lanes[other] !== PENDING) continue;
      const operation = this.#open[other];
      const waiting = operation?.action;
      if (!waiting) continue;
      if (waiting.isPure) {
        if (waiting.result(state)) lanes[other] = DONE;
      } else if (hides && operation !== this.#deadline && this.#hides(operation, waiting)) {
        lanes[other] = EITHER;
      } else if (waiting.result(state) === state) lanes[other] = EITHER;
    }
    const { at } = this.#moment;
    const path = state === from.state ? from.path : { state, at, previous: from.path };
    const spent = unknown ? spend(from.spent, unknown) : from.spent;
    return new Configuration(lanes, spent, path, this.#isDead(state, lanes));
  }

  #isDead(state: State<S>, lanes: readonly number[]): boolean {
    const { outlook, at } = this.#moment;
    return outlook?.isDead(state, lanes, at, at) === true;
  }

  /** Returns whether an operation can hide before a write. An open attempt cannot: its result may reveal its effect. */
  #hides({ status }: OnlineOperation<S, I>, action: Action<S>): boolean {
    return action.isTotal && (action.kind !== ATTEMPT || status !== 'open');
  }

  #aim({ lanes, state }: Configuration<S>): void {
    const wanted = this.#wanted;
    wanted.clear();
    this.#any = false;
    this.#anyLive = false;
    let updates = this.#unknown.hasOthers;
    for (let lane = 0; lane < this.#open.length; lane++) {
      const operation = this.#open[lane];
      const action = operation?.action;
      if (!action || (lanes[lane] ?? PENDING) === DONE) continue;
      const isDeadline = operation === this.#deadline;
      switch (action.kind) {
        case READ:
        case CAS:
          // Search for a way to the state that the cas expects even if the cas is legal now, because a longer way may
          // linearize more operations.
          wanted.add(action.from!);
          break;
        case REJECT:
          // A failed cas becomes legal after any state change. Search for one unless the returning operation itself
          // changes the state.
          if (isDeadline || this.#deadline.action!.result(state) === state) this.#any = true;
          break;
        case PURE:
        case OPAQUE:
          this.#any = true;
          break;
        case UPDATE:
          updates = true;
          if (isDeadline) this.#aimOfUpdate(state, action);
          break;
        case ATTEMPT:
          if (isDeadline) this.#any = true;
          break;
      }
    }
    this.#origins = undefined;
    if (this.#any || (wanted.size === 0 && !this.#anyLive)) return;
    for (const { action } of this.#unknown.others()) if (action.kind === OPAQUE) this.#any = true;
    if (!updates) this.#reachBack();
    else if (this.#model.lineage) this.#growBack(this.#model.lineage.bind(this.#model));
    else this.#any = true;
  }

  /**
   * Widens the search for a returning update. Its result depends on the previous state, but that matters only if an
   * operation will observe the result.
   */
  #aimOfUpdate(state: State<S>, action: Action<S>): void {
    if (!this.#exact) return;
    const { outlook, at } = this.#moment;
    const next = action.result(state);
    if (next && outlook?.isAsGoodAsDead(next, at)) this.#anyLive = true;
    else this.#any = true;
  }

  /** Adds to `#wanted` the source of every attempt whose target is wanted. */
  #reachBack(): void {
    const wanted = this.#wanted;
    // Set iteration also visits the entries that are added during the loop.
    for (const state of wanted) {
      for (const { action } of this.#unknown.attemptsTo(state)) wanted.add(action.from!);
      for (const operation of this.#open) {
        const action = operation?.action;
        if (action?.kind === ATTEMPT && action.to === state) wanted.add(action.from!);
      }
    }
  }

  /** Like `#reachBack`, but also follows the lineage of each wanted state, for histories with updates. */
  #growBack(lineage: (state: S) => Iterable<S>): void {
    const wanted = this.#wanted;
    const origins = new Set<unknown>();
    const attempts = [...this.#unknown.attempts()].map(({ action }) => action);
    for (const operation of this.#open)
      if (operation?.action?.kind === ATTEMPT) attempts.push(operation.action);
    // Set iteration also visits the entries that are added during the loop.
    for (const state of wanted) {
      for (const origin of lineage(state.value)) origins.add(this.#states.bucketOf(origin));
      for (const { from, to } of attempts)
        if (origins.has(this.#states.bucketOf(to!.value))) wanted.add(from!);
    }
    this.#origins = origins;
  }
}
