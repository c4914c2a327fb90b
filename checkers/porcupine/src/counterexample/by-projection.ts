/** Builds a counterexample with a projection of the model (`models/reasoning.ts`), in which few operations are relevant. */
import { refutedBy } from '../algorithm.ts';
import type { Model, Operation } from '../model.ts';
import { projectionsFor } from '../models/reasoning.ts';
import { isPartInvalid, suspectsFor } from '../shared/suspects.ts';
import type { Draft } from './confirm.ts';
import { tailDraft } from './in-tail.ts';
import { historyPrefix, impossibleResultOf, type InvalidPrefix, type Task } from './prefix.ts';
import { brokenBoundDraft, SHORT_HISTORY } from './by-bound.ts';
import { minimalDraft } from './minimal.ts';
import { relevantPrefix } from './relevant.ts';

/** In a part without hints, a proof is made from this many of the latest updates. */
const LATEST_UPDATES = 8;
/** The reads of a part are first taken from this many operations before the violation. */
const LATEST_OPERATIONS = 500;

/** What refutes the whole object says nothing about a part. */
const ANY_ORDER = refutedBy('every order fails');

/** Tries each projection in which the result of the blocked operation can be wrong, starting with the one that the search has found. */
export function* projectionDrafts<I, O>({
  model: whole,
  history,
  found,
  budget,
  verdictWork,
}: Task<I, O>): Generator<Draft<I, O>> {
  const { blockedOperation, longestLinearization } = found;
  const known = impossibleResultOf(found);
  if (longestLinearization.length <= SHORT_HISTORY) return;
  const violation = { ...ANY_ORDER, blockedOperation, longestLinearization };
  const isFound = ({ part }: { part: string }): number => Number(part === known?.part);

  for (const { model, part, refute, hasInitialState } of projectionsFor(whole, blockedOperation).toSorted(
    (a, b) => isFound(b) - isFound(a),
  )) {
    let draft: Draft<I, O> | undefined;
    if (refute) {
      const given = isFound({ part }) ? (known!.operations as Operation<I, O>[] | undefined) : undefined;
      const operations = given ?? refute(history, budget);
      draft = operations && { model, operations, needed: new Set(operations), minimal: false, extraWork: 0 };
    } else if (hasInitialState) {
      const relevant = relevantPrefix(model, history, violation);
      draft = relevant && minimalDraft(model, relevant, budget, verdictWork);
    } else {
      const operations = historyPrefix(model, history, blockedOperation);
      draft = brokenBoundDraft(model, { ...found, operations }, budget, verdictWork, part);
    }
    if (draft) yield { ...draft, part };
  }
}

/** Builds proofs with the operations on one of the parts that the model suspects, such as an element of a set. */
export function* suspectedPartDrafts<I, O>({
  model: whole,
  history,
  found,
  budget,
  verdictWork,
}: Task<I, O>): Generator<Draft<I, O> | undefined> {
  const { blockedOperation, longestLinearization } = found;
  const known = impossibleResultOf(found);
  if (longestLinearization.length <= SHORT_HISTORY) return;
  const suspects = suspectsFor(whole, history, blockedOperation, () => longestLinearization);
  if (suspects === undefined) return;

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
    return { ...ANY_ORDER, blockedOperation, longestLinearization: order, operations: [...byId.values()] };
  };
  const prove = (model: Model<unknown, I, O>, violation: InvalidPrefix<I, O>): Draft<I, O> | undefined => {
    const candidates = new Set(violation.longestLinearization.slice(-LATEST_UPDATES));
    const relevant = relevantPrefix(model, violation.operations, violation) ?? { ...violation, candidates };
    return minimalDraft(model, relevant, budget, verdictWork);
  };
  const smallestOf = (
    some: typeof parts,
    operations: readonly Operation<I, O>[],
  ): Draft<I, O> | undefined => {
    let best: Draft<I, O> | undefined;
    for (const { model, part } of some) {
      const proof = prove(model, violationAmong(model, operations));
      if (proof && proof.needed.size < (best?.needed.size ?? Infinity)) best = { ...proof, part };
      if (best && best.needed.size <= 2) break;
    }
    return best;
  };

  // An update that was missed tells a reader more than a read that saw it, so the other reads are left out at first.
  // A read of the whole object observes every part, so there are many, and the latest are tried before all.
  const isRecent = (at: number): boolean => at >= prefix.length - LATEST_OPERATIONS;
  yield smallestOf(hinted, updates);
  yield smallestOf(
    hinted,
    prefix.filter(({ input, output }, at) => isRecent(at) || !whole.pure?.(input, output)),
  );
  yield smallestOf(
    parts.filter(({ model }) => !model.effect),
    updates,
  );

  for (const { model, part } of hinted) {
    const own = violationAmong(model, prefix);
    if (part !== known?.part && !isPartInvalid(model, own.operations, budget)) continue;
    const proof = prove(model, own) ?? tailDraft(model, own.operations, own, budget);
    yield proof && { ...proof, part };
  }
}
