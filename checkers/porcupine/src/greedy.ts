/**
 * Looks for a linearization of a long history without numbering and keeping all states, which is most of the cost of a
 * full search for a model without hints. It places the operation that returns first, prefers one that leaves the state
 * unchanged, and takes back only the last few steps. That succeeds if few operations overlap. A failure proves nothing.
 */
import type { Budget } from './budget.ts';
import { ILLEGAL, type Model, type Operation } from './model.ts';
import { stateComparer } from './structures/states.ts';

/** The number of steps that can be taken back, which is also the number of states that are kept. */
const MAX_DEPTH = 32;
const MAX_OVERLAP = 12;
/** Dead ends are forgotten when there are this many, so that large states take little memory. */
const MAX_DEAD_ENDS = 128;
/** The model may be called this often for each placed operation, plus an initial allowance. */
const STEPS_PER_OPERATION = 30;
const INITIAL_STEPS = 5000;

interface Choice<S, I, O> {
  readonly state: S;
  /** The operations that may come next, in the order of their returns. */
  readonly candidates: readonly Operation<I, O>[];
  /** The number of operations, in call order, that are placed or are candidates. */
  readonly called: number;
  /** The position of the candidate to try next. */
  next: number;
}

/** Returns the ids in linearization order, or undefined. Every operation must have a known outcome. */
export function linearizeGreedily<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  budget: Budget,
): number[] | undefined {
  const byCall = operations.toSorted((a, b) => a.call - b.call);
  const order: number[] = [];
  let steps = 0;
  const step = (state: S, { input, output }: Operation<I, O>): S | typeof ILLEGAL => {
    steps++;
    budget.tick();
    budget.checkDeadline();
    return model.step(state, input, output);
  };

  const choiceAfter = (state: S, candidates: Operation<I, O>[], calledBefore: number): Choice<S, I, O> => {
    let called = calledBefore;
    while (called < byCall.length && candidates.length <= MAX_OVERLAP) {
      const operation = byCall[called]!;
      if (candidates.length > 0 && operation.call > candidates[0]!.return) break;
      let at = candidates.length;
      for (; at > 0 && candidates[at - 1]!.return > operation.return; at--)
        candidates[at] = candidates[at - 1]!;
      candidates[at] = operation;
      called++;
    }
    return { state, candidates, called, next: 0 };
  };

  // Orders of the same operations often lead to the same state. A collision of keys only makes the search fail.
  const deadEnds = new Map<number, S>();
  const isSame = stateComparer(model);
  const keyOf = ({ candidates, called }: Choice<S, I, O>): number =>
    candidates.reduce((key, { id }) => (Math.imul(key, 0x9e3779b1) + id) >> 1, called);

  const path = [choiceAfter(model.init(), [], 0)];
  while (path.length > 0 && steps < INITIAL_STEPS + STEPS_PER_OPERATION * order.length) {
    const choice = path.at(-1)!;
    const { state, candidates, called } = choice;
    if (candidates.length === 0) return order;
    if (candidates.length > MAX_OVERLAP) return undefined;

    // An operation that fits without changing the state is a read, and nothing is gained by placing it later.
    let at = choice.next === 0 ? candidates.findIndex((one) => step(state, one) === state) : -1;
    let after: S | typeof ILLEGAL = at < 0 ? ILLEGAL : state;
    if (at >= 0) choice.next = candidates.length;
    while (after === ILLEGAL && choice.next < candidates.length)
      after = step(state, candidates[(at = choice.next++)]!);

    if (after === ILLEGAL) {
      if (deadEnds.size === MAX_DEAD_ENDS) deadEnds.clear();
      deadEnds.set(keyOf(choice), state);
      path.pop();
      order.pop();
    } else {
      const next = choiceAfter(after, candidates.toSpliced(at, 1), called);
      const key = keyOf(next);
      if (deadEnds.has(key) && isSame(deadEnds.get(key)!, after)) continue;
      order.push(candidates[at]!.id);
      if (path.push(next) > MAX_DEPTH) path.shift();
    }
  }
  return undefined;
}
