/**
 * Reduces an invalid history to a few operations that show the violation. The reducers offer drafts, the cheap and short ones first, and
 * the first that `confirm` does not reject is the proof. The work of each is limited in proportion to that of the verdict.
 */
import type { Model, Operation } from '../model.ts';
import { reasoningOf } from '../models/reasoning.ts';
import type { Counterexample } from '../result.ts';
import { brokenBoundDraft } from './by-bound.ts';
import { projectionDrafts, suspectedPartDrafts } from './by-projection.ts';
import { confirm, draftOf, LONG_COUNTEREXAMPLE, type Draft } from './confirm.ts';
import { tailDraft } from './in-tail.ts';
import { minimalDraft } from './minimal.ts';
import { historyPrefix, LONG_HISTORY, type InvalidPrefix, type Task } from './prefix.ts';
import { relevantPrefix } from './relevant.ts';
import { weakenedDraft } from './weaken.ts';

/** Beyond a fixed amount, each reducer may do an amount of work per operation, and a multiple of the verdict's work. */
const TICKS_PER_OPERATION = 50;
const VERDICT_WORK_FACTOR = 2;
/** Up to this many operations, a history that cannot be reduced is shown whole instead of by its tail. */
const MIN_LENGTH_FOR_TAIL = 60;

/** Does not throw if the budget runs out. */
export function buildCounterexample<I, O>(task: Task<I, O>): Counterexample {
  for (const [reducer, draft] of draftsFor(task)) {
    const proof = draft && confirm(draft, task.found.blockedOperation.id, task.budget);
    if (proof) return { ...proof, refutation: task.found.reason.is, reducer };
  }
  throw new Error('a search without hints finds the history valid');
}

/** The list of reducers. Each runs only if those before it have given no proof. */
function* draftsFor<I, O>(task: Task<I, O>): Generator<readonly [reducer: string, Draft<I, O> | undefined]> {
  const { model, history, found, budget, verdictWork } = task;
  const { mayObserve, projectionsFor } = reasoningOf(model);
  const explainedCount = found.longestLinearization.length;
  const workFor = ({ operations }: InvalidPrefix<I, O>): number =>
    TICKS_PER_OPERATION * operations.length + VERDICT_WORK_FACTOR * verdictWork;

  for (const draft of projectionDrafts(task)) yield ['projection', draft];
  for (const draft of suspectedPartDrafts(task)) yield ['suspected part', draft];

  // Without these hints, each trial would search the whole prefix.
  const lacksHints = found.tail ? !model.collection && !mayObserve : projectionsFor !== undefined;
  if (lacksHints && explainedCount > LONG_COUNTEREXAMPLE)
    yield ['tail', tailDraft(model, history, found, budget)];

  const relevant = history.length > LONG_HISTORY ? relevantPrefix(model, history, found) : undefined;
  const quick = relevant && minimalDraft(model, relevant, budget, workFor(relevant));
  if (quick?.minimal) yield ['relevant operations', quick];

  const prefix = historyPrefix(model, history, found.blockedOperation, found.tail !== undefined);
  const violation = { ...found, operations: prefix };
  const extraWork = workFor(violation);
  yield ['bound', brokenBoundDraft(model, violation, budget, extraWork)];
  if (quick?.minimal === false) yield ['relevant operations', quick];

  // If a result is within its bounds, nearly every earlier update is needed to rule it out, and a long history has too many to try.
  const needsAll = mayObserve && !model.collection && prefix.length > LONG_HISTORY;
  if (!needsAll) yield ['minimal', minimalDraft(model, violation, budget, extraWork)];
  if (explainedCount > MIN_LENGTH_FOR_TAIL && !canDropUpdates(model, prefix))
    yield ['tail', tailDraft(model, history, found, budget)];
  yield ['weakening', weakenedDraft(model, violation, budget, extraWork)];

  yield ['prefix', draftOf(model, prefix, extraWork)];
  yield [
    'none',
    draftOf(
      model,
      Array.from({ length: history.length }, (_, at) => history.at(at)!),
      extraWork,
    ),
  ];
}

/** Whether `weaken.ts` can tell which updates no other operation observes. */
function canDropUpdates<S, I, O>(model: Model<S, I, O>, operations: readonly Operation<I, O>[]): boolean {
  return operations.every(({ input, output }) => {
    const kind = model.effect?.(input, output)?.kind;
    return kind !== undefined && (kind !== 'update' || model.lineage !== undefined);
  });
}
