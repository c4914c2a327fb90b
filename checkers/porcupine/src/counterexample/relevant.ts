/**
 * Narrows a long history to what the search for a counterexample needs. A few *candidates* probably show the violation. Of the other
 * operations, only those matter that could make some of the candidates legal.
 */
import type { Collection, Effect, ElementKey, Model, Operation, Operations } from '../model.ts';
import { StateTable } from '../structures/states.ts';
import { historyPrefix, type FirstViolation, type InvalidPrefix } from './prefix.ts';

/** Without suspects, so many of the last completions are the candidates. */
const LATEST_CANDIDATES = 64;
/** The changes before a failed cas that are kept. Nearly any one of them explains a failure. */
const CHANGES_BEFORE_FAILURE = 64;
/** Of the operations that make one state before all candidates, the first is enough. A reader expects one of the last. */
const LATEST_EARLY_MAKERS = 4;

/** Returns undefined if the model's hints do not tell which operations matter. */
export function relevantPrefix<S, I, O>(
  model: Model<S, I, O>,
  history: Operations<I, O>,
  violation: FirstViolation<I, O>,
): InvalidPrefix<I, O> | undefined {
  const { blockedOperation, suspects, longestLinearization } = violation;
  const ids = new Set([blockedOperation.id, ...suspects]);
  if (suspects.length === 0) for (const id of longestLinearization.slice(-LATEST_CANDIDATES)) ids.add(id);

  const prefix: number[] = [];
  const candidates = new Map<number, Operation<I, O>>();
  for (let at = 0; at < history.length; at++) {
    const operation = history.at(at)!;
    if (operation.call > blockedOperation.return) continue;
    prefix.push(at);
    if (ids.has(operation.id) && operation.return <= blockedOperation.return) candidates.set(at, operation);
  }

  const subject = { history, prefix, candidates: [...candidates.values()] };
  const helpers = model.collection
    ? onSameElements(model.collection, subject)
    : leadingToSameStates(model, subject, blockedOperation.return);
  if (helpers === undefined) return undefined;

  const positions = Int32Array.from(new Set([...candidates.keys(), ...helpers])).sort();
  const relevant = Array.from(positions, (at) => history.at(at)!);
  return { ...violation, operations: historyPrefix(model, relevant, blockedOperation), candidates: ids };
}

interface Subject<I, O> {
  readonly history: Operations<I, O>;
  /** The positions of the operations that were called before the violation. */
  readonly prefix: readonly number[];
  readonly candidates: readonly Operation<I, O>[];
}

function onSameElements<I, O>(
  { event }: Collection<I, O>,
  { history, prefix, candidates }: Subject<I, O>,
): Iterable<number> | undefined {
  const elements = new Set<ElementKey>();
  for (const { input, output } of candidates) {
    const found = event(input, output);
    // A removal without a result may have taken any element.
    if (found === undefined || found.kind === 'take') return undefined;
    if ('element' in found) elements.add(found.element);
    else if (found.kind === 'whole') for (const element of found.elements) elements.add(element);
  }

  const last = candidates.reduce((end, candidate) => Math.max(end, candidate.return), -Infinity);
  const helpers: number[] = [];
  for (const at of prefix) {
    const { input, output, return: end } = history.at(at)!;
    const found = event(input, end > last ? undefined : output);
    if (found === undefined) return undefined;
    if ('element' in found ? elements.has(found.element) : found.kind === 'take') helpers.push(at);
  }
  return helpers;
}

function leadingToSameStates<S, I, O>(
  model: Model<S, I, O>,
  { history, prefix, candidates }: Subject<I, O>,
  end: number,
): Iterable<number> | undefined {
  const effectOf = (operation: Operation<I, O>): Effect<S> | undefined =>
    model.effect?.(operation.input, operation.return > end ? undefined : operation.output);

  const made = new StateTable<S>(model);
  made.intern(model.init());
  /** For each state, a linked list of the positions that make it. */
  const lastMaker: number[] = [-1];
  const previousMaker = new Int32Array(history.length);
  /** For each state, a time by which some of the operations can certainly have led to it. */
  const reachedBy: number[] = [-Infinity];
  const changes: number[] = [];
  const updates: number[] = [];
  for (const at of prefix) {
    const operation = history.at(at)!;
    const effect = effectOf(operation);
    if (effect === undefined || (effect.kind === 'update' && !model.lineage)) return undefined;
    if (effect.kind === 'update') updates.push(at);
    else if ('to' in effect || effect.kind === 'write') {
      const state = made.intern('to' in effect ? effect.to : effect.state);
      previousMaker[at] = lastMaker[state] ?? -1;
      lastMaker[state] = at;
      const isPossible =
        !('from' in effect) || (reachedBy[made.find(effect.from)] ?? Infinity) < operation.return;
      reachedBy[state] = Math.min(reachedBy[state] ?? Infinity, isPossible ? operation.return : Infinity);
    } else continue;
    changes.push(at);
  }

  const helpers = new Set<number>();
  const observed = new StateTable<S>(model);
  const observe = (operation: Operation<I, O>): void => {
    const effect = effectOf(operation)!;
    if (effect.kind === 'read') observed.intern(effect.state);
    else if ('from' in effect) observed.intern(effect.from);
  };
  const keep = (at: number): void => {
    helpers.add(at);
    observe(history.at(at)!);
  };
  candidates.forEach(observe);

  const firstCallOf = (some: readonly Operation[]): number =>
    some.reduce((first, { call }) => Math.min(first, call), Infinity);
  const firstFailure = firstCallOf(candidates.filter((one) => effectOf(one)!.kind === 'reject'));
  if (firstFailure < Infinity) {
    let earlier = 0;
    for (const at of changes.toReversed())
      if (history.at(at)!.return >= firstFailure || earlier++ < CHANGES_BEFORE_FAILURE) keep(at);
  }

  const start = firstCallOf(candidates);
  for (let next = 0; next < observed.size; next++) {
    const state = observed.get(next);
    for (const before of updates.length > 0 ? model.lineage!(state) : [state]) {
      const number = made.find(before);
      let early = 0;
      for (let at = lastMaker[number] ?? -1; at >= 0; at = previousMaker[at]!) {
        const { call, return: returned } = history.at(at)!;
        if (returned >= start || call <= reachedBy[number]! || early++ < LATEST_EARLY_MAKERS) keep(at);
      }
    }
    for (const at of updates) {
      const effect = effectOf(history.at(at)!)!;
      if (effect.kind === 'update' && effect.shows?.(state) !== false) helpers.add(at);
    }
  }
  return helpers;
}
