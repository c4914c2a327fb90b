/**
 * Cuts a *window* out of a history: a short history that is linearizable if the whole one is. So a violation in a window
 * is a violation of the whole history, whatever came before it.
 *
 * A window starts at an *anchor*, a completed operation whose `effect` is `read`, `write` or `cas`. The state after it is
 * the same in every linearization, so windows exist for exactly the models that declare such effects. Take a linearization
 * of the whole history, and keep the part from the anchor to the last operation that returns by the window's end:
 * - An operation that returned before the anchor was called is not in that part, nor is one called after the end. Both
 *   are dropped.
 * - One that was called after the anchor returned, and returned by the end, is in it. It is kept as it is.
 * - Any other may or may not be in it, and becomes optional, like an operation of unknown outcome. If it is legal in every
 *   state and returned by the end, it keeps its interval instead: the anchor is replaced by a write of its state, so such
 *   an operation can take effect just before that write, without a trace.
 * That part is therefore a linearization of the window.
 */
import { makeOutcomeUnknown } from '../counterexample/prefix.ts';
import { countBelow } from '../distinct/ascending.ts';
import { isUnknown } from '../jit/compile.ts';
import type { Effect, Model, Operation } from '../model.ts';

export interface Window<S, I, O> {
  readonly model: Model<S, I, O>;
  readonly operations: readonly Operation<I, O>[];
}

/** The input of the write that replaces the anchor. */
const RESET = {};

export class WindowCutter<S, I, O> {
  /** In call order, like `completed`. */
  readonly anchors: readonly Operation<I, O>[];
  readonly completed: readonly Operation<I, O>[];
  readonly #model: Model<S, I, O>;
  readonly #unknown: readonly Operation<I, O>[];
  /** For each completed operation, the latest return among it and those before it. */
  readonly #latestReturns: Float64Array;

  /** Only operations that were called at `since` or later become anchors. */
  constructor(model: Model<S, I, O>, operations: readonly Operation<I, O>[], since = -Infinity) {
    const byCall = operations
      .filter((operation) => operation.return >= since)
      .sort((a, b) => a.call - b.call);
    this.#model = model;
    this.#unknown = byCall.filter(isUnknown);
    this.completed = byCall.filter((operation) => !isUnknown(operation));

    let latest = -Infinity;
    this.#latestReturns = Float64Array.from(this.completed, (one) => (latest = Math.max(latest, one.return)));
    this.anchors = this.completed.filter(
      (operation) => operation.call >= since && isAnchor(model, operation),
    );
  }

  /**
   * `end` must not be before the anchor's return. With `hidesLateResults`, the window uses no result that arrives after
   * its end, so that a violation is also one of the history up to there.
   */
  cut(anchor: Operation<I, O>, end: number, hidesLateResults = false): Window<S, I, O> {
    const operations = this.#unknown.filter(({ call }) => call <= end);
    for (const operation of this.#completedDuring(anchor.call, end)) {
      if (operation === anchor) operations.push({ ...anchor, input: RESET as I });
      else if (operation.return <= end)
        operations.push(operation.call > anchor.return ? operation : this.#overlapping(operation));
      else if (hidesLateResults) operations.push(...makeOutcomeUnknown(this.#model, operation));
      else operations.push({ ...operation, return: Infinity });
    }
    return { model: withReset(this.#model, stateAfterAnchor(this.#model, anchor)), operations };
  }

  /**
   * Returns the updates that may take effect after `anchor` and before `observer`. Those that overlap the anchor, or return
   * after the observer, have an unknown outcome.
   */
  updatesBetween(anchor: Operation<I, O>, observer: Operation<I, O>): Operation<I, O>[] {
    const updates = this.#unknown.filter(({ call }) => call <= observer.return);
    for (const operation of this.#completedDuring(anchor.call, observer.return)) {
      const [optional] = makeOutcomeUnknown(this.#model, operation);
      if (optional === undefined || operation.id === anchor.id || operation.id === observer.id) continue;
      updates.push(
        operation.call > anchor.return && operation.return <= observer.return ? operation : optional,
      );
    }
    return updates;
  }

  /** Returns the completed operations that were running at some time from `start` to `end`. */
  #completedDuring(start: number, end: number): readonly Operation<I, O>[] {
    const found: Operation<I, O>[] = [];
    for (let at = countBelow(this.#latestReturns, start); at < this.completed.length; at++) {
      const operation = this.completed[at]!;
      if (operation.call > end) break;
      if (operation.return >= start) found.push(operation);
    }
    return found;
  }

  #overlapping(operation: Operation<I, O>): Operation<I, O> {
    const kind = this.#model.effect?.(operation.input, operation.output)?.kind;
    if (kind === 'write' || kind === 'update' || kind === 'attempt') return operation;
    if (kind === 'cas' && this.#model.effect!(operation.input, undefined)?.kind === 'attempt')
      return { ...operation, output: undefined };
    return { ...operation, return: Infinity };
  }
}

/** `operation` must have completed. */
export function isAnchor<S, I, O>(model: Model<S, I, O>, { input, output }: Operation<I, O>): boolean {
  const kind = model.effect?.(input, output)?.kind;
  return kind === 'read' || kind === 'write' || kind === 'cas';
}

export function stateAfterAnchor<S, I, O>(model: Model<S, I, O>, { input, output }: Operation<I, O>): S {
  const effect = model.effect!(input, output) as Extract<Effect<S>, { state: S } | { to: S }>;
  return 'to' in effect ? effect.to : effect.state;
}

/** A model's members may be methods of a class, so they are bound instead of copied. */
function withReset<S, I, O>(model: Model<S, I, O>, state: S): Model<S, I, O> {
  return {
    name: model.name,
    init: () => state,
    step: (before, input, output) => (input === RESET ? state : model.step(before, input, output)),
    effect: (input, output) => (input === RESET ? { kind: 'write', state } : model.effect?.(input, output)),
    pure: (input, output) => input !== RESET && model.pure?.(input, output) === true,
    ...(model.equal && { equal: model.equal.bind(model) }),
    ...(model.hash && { hash: model.hash.bind(model) }),
    ...(model.lineage && { lineage: model.lineage.bind(model) }),
  };
}
