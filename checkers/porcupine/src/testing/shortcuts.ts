/** Runs each partial search of `auto` alone. On a small history, `jit` would decide before any of them starts. */
import type { AlgorithmResult, ResumableAlgorithm } from '../algorithm.ts';
import { Budget } from '../budget.ts';
import { compile } from '../jit/compile.ts';
import { JitAlgorithm } from '../jit/jit.ts';
import { Search } from '../jit/search.ts';
import { findUnsuppliedState } from '../jit/supply.ts';
import type { Model, Operation, Verdict } from '../model.ts';
import { reasoningOf } from '../models/reasoning.ts';
import { BoundsSearch } from '../shared/bounds.ts';
import { FewUnknownsSearch } from '../shared/few-unknowns.ts';
import { isWorthPooling, PooledSearch } from '../shared/pooled.ts';
import { ProjectionSearch } from '../shared/projections.ts';
import { WindowCutter } from '../shared/window.ts';
import { verifyWitness } from '../verify.ts';

/** Gives `unknown` for a linearization that is wrong. */
type Shortcut = (model: Model, operations: readonly Operation[]) => Verdict | 'inapplicable';

/** Enough for about ten attempts of `FewUnknownsSearch`. */
const WORK = 2000;

export const SHORTCUTS = {
  'few unknowns'(model, operations) {
    const budget = new Budget({});
    const search = new FewUnknownsSearch(new JitAlgorithm(model, { operations }, budget, undefined), budget);
    return verdictOf(search, model, operations);
  },

  pooled(model, operations) {
    const budget = new Budget({});
    const problem = compile(model, operations, budget);
    return isWorthPooling(problem)
      ? verdictOf(new PooledSearch(problem, budget), model, operations)
      : 'inapplicable';
  },

  bounds(model, operations) {
    return reasoningOf(model).mayObserve
      ? verdictOf(new BoundsSearch(model, operations, new Budget({})), model, operations)
      : 'inapplicable';
  },

  /** Tries every completion as the dead end, for two rounds. */
  projections(model, operations) {
    const isInvalid = operations.some((_, place) => {
      const search = new ProjectionSearch(
        model,
        operations,
        new Budget({}),
        () => place,
        () => [],
      );
      return (search.resume() ?? search.resume())?.kind === 'invalid';
    });
    return isInvalid ? 'invalid' : 'inapplicable';
  },

  /** Tries every anchor with every end. */
  windows(model, operations) {
    const budget = new Budget({});
    const cutter = new WindowCutter(model, operations);
    const windows = cutter.anchors.flatMap((anchor) =>
      cutter.completed
        .filter((last) => last.return >= anchor.return)
        .flatMap((last) => [cutter.cut(anchor, last.return), cutter.cut(anchor, last.return, true)]),
    );
    const isInvalid = windows.some((window) => {
      const problem = compile(window.model, window.operations, budget);
      return findUnsuppliedState(problem) !== undefined || !new Search(problem, budget).run();
    });
    return isInvalid ? 'invalid' : 'inapplicable';
  },
} satisfies Record<string, Shortcut>;

function verdictOf(
  search: ResumableAlgorithm,
  model: Model,
  operations: readonly Operation[],
): ReturnType<Shortcut> {
  const result: AlgorithmResult | undefined = search.resume(WORK);
  if (result === undefined || result.kind === 'undecided') return 'inapplicable';
  return result.kind === 'valid' && verifyWitness(model, operations, result.witness)
    ? 'unknown'
    : result.kind;
}

/** Returns the model as a user would write it, without any hint. */
export function withoutHints(model: Model): Model {
  return {
    name: 'custom',
    init: () => model.init(),
    step: (state, input, output) => model.step(state, input, output),
  };
}
