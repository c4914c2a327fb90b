/** Finds the functions that ran in a failing run and in none of its passing neighbours. */
import { addBranch } from '../../../nemesis/branching.ts';
import type { WhyFunctions } from '../../store/why.ts';
import type { Experiments } from './experiments.ts';
import type { Failure } from './target.ts';
import type { BranchableCase, EnteredFunction } from '../recording/recording.ts';

const NEARBY_RUN_COUNTS = { cheap: 20, costly: 6 } as const;
/** The comparison is over once so many neighbours in a row have ruled nothing out, or so many attempts have given none. */
const FUTILE = { neighbours: 3, attempts: 12 } as const;

/** A neighbour keeps the run until `from` or less. Resolves with undefined if none passed. */
export async function failingFunctions<Case extends BranchableCase>(
  experiments: Experiments<Case>,
  original: Failure<Case>,
  from: number,
): Promise<WhyFunctions | undefined> {
  const { target } = experiments;
  const runCount = target.isCheap ? NEARBY_RUN_COUNTS.cheap : NEARBY_RUN_COUNTS.costly;
  const failing = experiments.shouldStop ? undefined : await experiments.run(original.case, true);
  if (failing?.outcome !== 'failed' || !failing.functions?.length) return undefined;
  const keyOf = ({ file, name }: EnteredFunction): string => `${file} ${name}`;
  let failureOnlyFunctions = failing.functions;
  let neighbours = 0;
  let attempts = 0;
  const futile = { neighbours: 0, attempts: 0 };
  const isOpen = (): boolean =>
    failureOnlyFunctions.length > 0 &&
    futile.neighbours < FUTILE.neighbours &&
    futile.attempts < FUTILE.attempts;
  const nextNeighbour = (): Case => {
    // Most neighbours have faults too, so that the code which handles any fault does not stand out.
    const kind = attempts++ % 3;
    const at = kind === 2 ? from / 2 : from;
    return addBranch(target.withoutLaterHolds(original, at), {
      at,
      seed: experiments.newSeed(),
      faults: kind !== 1,
    });
  };
  while (isOpen() && neighbours < runCount && !experiments.shouldStop) {
    const batch = Array.from({ length: Math.min(experiments.jobs, runCount - neighbours) }, nextNeighbour);
    for (const run of await experiments.runAll(batch, true)) {
      futile.attempts++;
      if (run?.outcome !== 'passed' || run.functions === undefined) continue;
      const entered = new Set(run.functions.map(keyOf));
      const remaining: readonly EnteredFunction[] = failureOnlyFunctions.filter(
        (func) => !entered.has(keyOf(func)),
      );
      futile.neighbours = remaining.length < failureOnlyFunctions.length ? 0 : futile.neighbours + 1;
      futile.attempts = 0;
      failureOnlyFunctions = remaining;
      neighbours++;
    }
  }
  return neighbours === 0 ? undefined : { neighbours, only: [...failureOnlyFunctions] };
}
