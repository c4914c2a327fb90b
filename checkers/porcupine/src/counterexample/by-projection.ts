/** Builds a counterexample with a projection of the model (`models/reasoning.ts`), in which few operations are relevant. */
import type { Budget } from '../budget.ts';
import type { Model, Operation, Operations } from '../model.ts';
import { projectionsFor, type Projection } from '../models/reasoning.ts';
import type { Counterexample } from '../result.ts';
import { isPartInvalid, suspectsFor } from '../shared/suspects.ts';
import { describeCounterexample } from './confirm.ts';
import { counterexampleInTail } from './in-tail.ts';
import { historyPrefix, type FirstViolation, type InvalidPrefix } from './prefix.ts';
import { describeBrokenBound, describeMinimal, neededCountOf, SHORT_HISTORY } from './reductions.ts';
import { relevantPrefix } from './relevant.ts';

/** In a part without hints, a proof is made from this many of the latest updates. */
const LATEST_UPDATES = 8;
/** The reads of a part are first taken from this many operations before the violation. */
const LATEST_OPERATIONS = 500;

/** Tries each projection in which the result of the blocked operation can be wrong. */
export function counterexampleByProjection<S, I, O>(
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
export function counterexampleInSuspectedPart<S, I, O>(
  whole: Model<S, I, O>,
  history: Operations<I, O>,
  { blockedOperation, longestLinearization }: FirstViolation<I, O>,
  budget: Budget,
  verdictWork: number,
): Counterexample | undefined {
  if (longestLinearization.length <= SHORT_HISTORY) return undefined;
  const suspects = suspectsFor(whole, history, blockedOperation, () => longestLinearization);
  if (suspects === undefined) return undefined;

  const { prefix, updates, parts } = suspects;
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
    if (!isPartInvalid(model, own.operations, budget)) continue;
    const proof = prove(model, own) ?? counterexampleInTail(model, own.operations, own, budget);
    if (proof) return { ...proof, part };
  }
  return undefined;
}
