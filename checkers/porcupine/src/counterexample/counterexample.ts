/**
 * Chooses how to reduce an invalid history to a part that shows the violation: `shared/bounds.ts`, `minimal.ts` or `weaken.ts`.
 * If a long history has no small part that is invalid by itself, its tail is reduced instead (`tail.ts`).
 * The work is limited in proportion to that of the verdict.
 */
import { OutOfBudget, type Budget } from '../budget.ts';
import { minimalCounterexample } from './minimal.ts';
import { describeState } from '../describe.ts';
import { isUnknown } from '../jit/compile.ts';
import { JitAlgorithm } from '../jit/jit.ts';
import { ILLEGAL, type Model, type Operation, type Operations } from '../model.ts';
import { boundsOf } from '../models/bounds.ts';
import { projectionsFor, projectorOf, suspectedPartsOf, type Projection } from '../models/projections.ts';
import { BoundsSearch, startOfAnchors } from '../shared/bounds.ts';
import { stateAfterAnchor } from '../shared/window.ts';
import { stateComparer } from '../structures/states.ts';
import { CounterexampleShrinker } from './weaken.ts';
import { historyPrefix, LONG_HISTORY, type FirstViolation, type InvalidPrefix } from './prefix.ts';
import { relevantPrefix } from './relevant.ts';
import { tailAfter, type Tail } from './tail.ts';
import type { Counterexample, EarlierOperations } from '../result.ts';
import { BASE_TICKS, describeCounterexample, LONG_COUNTEREXAMPLE, NoCounterexample } from './confirm.ts';

/** Beyond `BASE_TICKS`, each method of reduction may do an amount of work per operation, and a multiple of the verdict's work. */
const TICKS_PER_OPERATION = 50;
const VERDICT_WORK_FACTOR = 2;
/** Up to this many operations, `minimal.ts` can afford to try them all, and finds a smaller proof than the bounds. */
const SHORT_HISTORY = 32;
/** In a part without hints, a proof is made from this many of the latest updates. */
const LATEST_UPDATES = 8;
/** The reads of a part are first taken from this many operations before the violation. */
const LATEST_OPERATIONS = 500;
/** The lengths of the tails that are tried. They are short, because reducing a tail takes at least quadratic time. */
const TAIL_LENGTHS = [48, 16, 8, 4];
/** If the proof in a tail has more operations than this, a shorter tail is tried. */
const SHORT_PROOF = 5;
/** A longer proof does not fit a table. */
const MAX_REDUCED_TAIL = 12;
/** Up to this many operations, a history that cannot be reduced is shown whole instead of by its tail. */
const MIN_LENGTH_FOR_TAIL = 60;

/** `verdictWork` is the work that it took to find the history invalid. Does not throw if the budget runs out. */
export function buildCounterexample<S, I, O>(
  model: Model<S, I, O>,
  history: Operations<I, O>,
  found: FirstViolation<I, O>,
  budget: Budget,
  verdictWork = 0,
): Counterexample {
  const workFor = ({ operations }: InvalidPrefix<I, O>): number =>
    TICKS_PER_OPERATION * operations.length + VERDICT_WORK_FACTOR * verdictWork;
  const projected =
    counterexampleByProjection(model, history, found, budget, verdictWork) ??
    counterexampleInSuspectedPart(model, history, found, budget, verdictWork);
  if (projected) return projected;

  const { tail } = found;
  // Without these hints, each trial would search the whole prefix.
  const lacksHints = tail ? !model.collection && !boundsOf(model) : projectorOf(model) !== undefined;
  const isTooLong = lacksHints && found.longestLinearization.length > LONG_COUNTEREXAMPLE;
  const direct = isTooLong && counterexampleInTail(model, history, found, budget);
  if (direct) return direct;

  const relevant = history.length > LONG_HISTORY ? relevantPrefix(model, history, found) : undefined;
  const quick = relevant && describeMinimal(model, relevant, budget, workFor(relevant));
  if (quick?.minimal) return quick;

  const prefix = historyPrefix(model, history, found.blockedOperation, tail !== undefined);
  const violation = { ...found, operations: prefix };
  const extraWork = workFor(violation);
  const bounded = describeBrokenBound(model, violation, budget, extraWork);
  if (bounded) return bounded;

  const smallest = quick ?? describeMinimal(model, violation, budget, extraWork);
  if (smallest !== undefined) return smallest;
  const needsTail = found.longestLinearization.length > MIN_LENGTH_FOR_TAIL && !canDropUpdates(model, prefix);
  const inTail = needsTail && counterexampleInTail(model, history, found, budget);
  if (inTail) return inTail;

  return describeWeakened(model, violation, budget, extraWork);
}

/** Builds a proof with one of the model's projections (`models/projections.ts`), which leave few operations relevant. */
function counterexampleByProjection<S, I, O>(
  whole: Model<S, I, O>,
  history: Operations<I, O>,
  { blockedOperation, longestLinearization }: FirstViolation<I, O>,
  budget: Budget,
  verdictWork: number,
): Counterexample | undefined {
  if (longestLinearization.length <= SHORT_HISTORY) return undefined;
  const found = { blockedOperation, longestLinearization, suspects: [] };

  const prove = (projection: Projection<I, O>): Counterexample | undefined => {
    const { model } = projection;
    if (projection.refute) {
      const proof = projection.refute(history, budget);
      return (
        proof && describeCounterexample(model, proof, new Set(proof), blockedOperation.id, false, budget, 0)
      );
    }
    if (!projection.hasInitialState) {
      const operations = historyPrefix(model, history, blockedOperation);
      return describeBrokenBound(model, { ...found, operations }, budget, verdictWork);
    }
    const relevant = relevantPrefix(model, history, found);
    return relevant && describeMinimal(model, relevant, budget, verdictWork);
  };
  for (const projection of projectionsFor(whole, blockedOperation)) {
    const proof = prove(projection);
    if (proof) return { ...proof, part: projection.part };
  }
  return undefined;
}

/** Builds a proof with the operations on one of the parts that the model suspects, such as an element of a set. */
function counterexampleInSuspectedPart<S, I, O>(
  whole: Model<S, I, O>,
  history: Operations<I, O>,
  { blockedOperation, longestLinearization }: FirstViolation<I, O>,
  budget: Budget,
  verdictWork: number,
): Counterexample | undefined {
  const suspectedParts = suspectedPartsOf(whole);
  if (suspectedParts === undefined || longestLinearization.length <= SHORT_HISTORY) return undefined;

  const prefix = historyPrefix(whole, history, blockedOperation);
  const updates = prefix.filter(
    ({ id, input, output }) => id !== blockedOperation.id && !whole.pure?.(input, output),
  );
  const parts = suspectedParts(blockedOperation, updates, longestLinearization);
  const hinted = parts.filter(({ model }) => model.effect);

  const violationAmong = (
    model: Model<unknown, I, O>,
    operations: readonly Operation<I, O>[],
  ): InvalidPrefix<I, O> => {
    const own = operations.filter(({ input, output }) =>
      model.effect ? model.effect(input, output)?.kind !== 'noop' : !model.pure?.(input, output),
    );
    const byId = new Map([...own, blockedOperation].map((one) => [one.id, one]));
    const order = longestLinearization.filter((id) => byId.has(id));
    return { blockedOperation, longestLinearization: order, suspects: [], operations: [...byId.values()] };
  };
  const prove = (model: Model<unknown, I, O>, violation: InvalidPrefix<I, O>): Counterexample | undefined => {
    const candidates = new Set(violation.longestLinearization.slice(-LATEST_UPDATES));
    const relevant = relevantPrefix(model, violation.operations, violation) ?? { ...violation, candidates };
    return describeMinimal(model, relevant, budget, verdictWork);
  };
  const smallestOf = (
    some: typeof parts,
    operations: readonly Operation<I, O>[],
  ): Counterexample | undefined => {
    let best: Counterexample | undefined;
    for (const { model, part } of some) {
      const proof = prove(model, violationAmong(model, operations));
      if (proof && neededCountOf(proof) < neededCountOf(best)) best = { ...proof, part };
      if (neededCountOf(best) <= 2) break;
    }
    return best;
  };

  // An update that was missed tells a reader more than a read that saw it, so the other reads are left out at first.
  // A read of the whole object observes every part, so there are many, and the latest are tried before all.
  const isRecent = (at: number): boolean => at >= prefix.length - LATEST_OPERATIONS;
  const quick =
    smallestOf(hinted, updates) ??
    smallestOf(
      hinted,
      prefix.filter(({ input, output }, at) => isRecent(at) || !whole.pure?.(input, output)),
    ) ??
    smallestOf(
      parts.filter(({ model }) => !model.effect),
      updates,
    );
  if (quick) return quick;

  for (const { model, part } of hinted) {
    const own = violationAmong(model, prefix);
    if (!isInvalid(model, own, budget)) continue;
    const proof = prove(model, own) ?? counterexampleInTail(model, own.operations, own, budget);
    if (proof) return { ...proof, part };
  }
  return undefined;
}

function neededCountOf(proof: Counterexample | undefined): number {
  return proof?.operations.filter(({ needed }) => needed).length ?? Infinity;
}

/** Returns false if the search takes too long. */
function isInvalid<S, I, O>(
  model: Model<S, I, O>,
  { operations }: InvalidPrefix<I, O>,
  budget: Budget,
): boolean {
  try {
    const search = new JitAlgorithm(model, { operations }, budget, undefined);
    return search.resume(BASE_TICKS + TICKS_PER_OPERATION * operations.length)?.kind === 'invalid';
  } catch (error) {
    if (error instanceof OutOfBudget) return false;
    throw error;
  }
}

/**
 * Builds a proof that starts from the state which a valid order reaches shortly before the violation. The later it starts, the fewer
 * operations it needs, but the update that was missed may then be part of that state.
 * If no choice of operations gives the failing result, the last changes are shown as context. Returns undefined if the model rejects the valid order.
 */
function counterexampleInTail<S, I, O>(
  model: Model<S, I, O>,
  history: Operations<I, O>,
  found: FirstViolation<I, O>,
  budget: Budget,
): Counterexample | undefined {
  const { blockedOperation, longestLinearization } = found;
  const outer = found.tail ?? { head: [], model, operations: history };
  const prefix = historyPrefix(outer.model, outer.operations, blockedOperation);
  // The linearization may have a read that is still in flight, which the prefix lacks.
  const byId = new Map(prefix.map((operation) => [operation.id, operation]));
  const linearized = longestLinearization.slice(outer.head.length).filter((id) => byId.has(id));
  // It may also have the failing operation, without its result. The earlier state must not include that one.
  const blockedAt = linearized.indexOf(blockedOperation.id);
  const order = blockedAt < 0 ? linearized : linearized.slice(0, blockedAt);

  let tail: Tail<unknown, I, O> = { head: [], model: outer.model, operations: prefix };
  let start = 0;
  let best: Counterexample | undefined;
  let isImpossible = false;
  const earlierOf = (): EarlierOperations => ({
    operations: outer.head.length + start,
    state: describeState(tail.model, tail.model.init()),
  });
  for (const length of TAIL_LENGTHS) {
    const shorter = tailAfter(tail.model, tail.operations, order.slice(start), length);
    if (shorter === undefined) return undefined;
    tail = shorter;
    start += shorter.head.length;
    const reduced = describeMinimal(tail.model, { ...found, operations: tail.operations }, budget, 0);
    isImpossible = neededCountOf(reduced) === 1;
    if (reduced === undefined || isImpossible) continue;
    if (reduced.operations.length < (best?.operations.length ?? Infinity))
      best = { ...reduced, earlier: earlierOf() };
    if (reduced.operations.length <= SHORT_PROOF) break;
  }
  if (best && best.operations.length <= MAX_REDUCED_TAIL) return best;
  if (isImpossible) {
    const context = changesIn(
      tail.model,
      order.slice(start).map((id) => byId.get(id)!),
    );
    const proof = describeCounterexample(
      tail.model,
      [...context, blockedOperation],
      new Set([blockedOperation]),
      blockedOperation.id,
      true,
      budget,
      0,
    );
    return { ...proof, earlier: earlierOf() };
  }
  return (
    best ?? {
      ...describeWeakened(tail.model, { ...found, operations: tail.operations }, budget, 0),
      earlier: earlierOf(),
    }
  );
}

/** Returns the operations of a valid `order` that change the state, up to the last that is certain to have taken effect. */
function changesIn<S, I, O>(
  model: Model<S, I, O>,
  order: readonly Operation<I, O>[],
): readonly Operation<I, O>[] {
  const equal = stateComparer(model);
  let state = model.init();
  return order.slice(0, order.findLastIndex((one) => !isUnknown(one)) + 1).filter(({ input, output }) => {
    const before = state;
    const after = model.step(before, input, output);
    if (after !== ILLEGAL) state = after;
    return !equal(before, state);
  });
}

function describeWeakened<S, I, O>(
  model: Model<S, I, O>,
  violation: InvalidPrefix<I, O>,
  budget: Budget,
  extraWork: number,
): Counterexample {
  const shrinker = new CounterexampleShrinker(
    model,
    violation,
    budget.subBudgetByWork(BASE_TICKS + extraWork),
  );
  const minimal = shrinker.run();
  const { operations } = shrinker;
  const known = new Set(operations.filter((operation) => !isUnknown(operation)));
  return describeCounterexample(
    model,
    operations,
    known,
    violation.blockedOperation.id,
    minimal,
    budget,
    extraWork,
  );
}

/** Whether `weaken.ts` can tell which updates no other operation observes. */
function canDropUpdates<S, I, O>(model: Model<S, I, O>, operations: readonly Operation<I, O>[]): boolean {
  return operations.every(({ input, output }) => {
    const kind = model.effect?.(input, output)?.kind;
    return kind !== undefined && (kind !== 'update' || model.lineage !== undefined);
  });
}

function describeMinimal<S, I, O>(
  model: Model<S, I, O>,
  violation: InvalidPrefix<I, O>,
  budget: Budget,
  extraWork: number,
): Counterexample | undefined {
  const found = minimalCounterexample(model, violation, budget.subBudgetByWork(BASE_TICKS + extraWork));
  if (found === undefined) return undefined;
  const { neededOperations, otherOperations, isMinimal } = found;
  try {
    return describeCounterexample(
      model,
      [...neededOperations, ...otherOperations],
      new Set(neededOperations),
      violation.blockedOperation.id,
      isMinimal,
      budget,
      extraWork,
    );
  } catch (error) {
    // A model hint is wrong. The verdict is unaffected, and another method of reduction needs no hints.
    if (error instanceof NoCounterexample) return undefined;
    throw error;
  }
}

/** Builds a proof from an anchor, the blocked operation, and the updates between them that make its result impossible. */
function describeBrokenBound<S, I, O>(
  model: Model<S, I, O>,
  { operations, blockedOperation }: InvalidPrefix<I, O>,
  budget: Budget,
  extraWork: number,
): Counterexample | undefined {
  if (boundsOf(model) === undefined || operations.length <= SHORT_HISTORY) return undefined;
  // `minimal.ts` has a quick method for a set that only grows.
  if (operations.every(({ input, output }) => model.collection?.event(input, output))) return undefined;

  try {
    const since = startOfAnchors(model, operations, blockedOperation);
    const allowed = budget.subBudgetByWork(BASE_TICKS + extraWork);
    const search = new BoundsSearch(model, operations, allowed, undefined, since);
    const broken = search.findBrokenBound(blockedOperation);
    if (broken === undefined) return undefined;

    const { anchor } = broken;
    const effect = model.effect!(anchor.input, anchor.output);
    const before = effect?.kind === 'cas' ? effect.from : stateAfterAnchor(model, anchor);
    const proof = [anchor, ...search.neededUpdates(broken), blockedOperation];
    const fromAnchor = { ...model, init: () => before };
    return describeCounterexample(
      fromAnchor,
      proof,
      new Set(proof),
      blockedOperation.id,
      false,
      budget,
      extraWork,
    );
  } catch (error) {
    if (error instanceof OutOfBudget) return undefined;
    throw error;
  }
}
