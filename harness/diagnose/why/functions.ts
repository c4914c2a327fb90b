/** Finds the functions that ran in a failing run and in none of its passing neighbours. */
import { basename } from 'node:path';
import { addBranch } from '../../../nemesis/branching.ts';
import type { RunCoverage } from '../../../tracer/index.ts';
import type { WhyFunctions } from '../../store/why.ts';
import type { Experiments } from './experiments.ts';
import type { BranchableCase, EnteredFunction, Failure } from './subject.ts';

const NEARBY_RUN_COUNTS = { cheap: 20, costly: 6 } as const;
const ATTEMPTS_PER_NEIGHBOUR = 4;

/** A neighbour keeps the run until `from` or less. Resolves with undefined if none passed. */
export async function failingFunctions<Case extends BranchableCase>(
  experiments: Experiments<Case>,
  original: Failure<Case>,
  from: number,
): Promise<WhyFunctions | undefined> {
  const { subject } = experiments;
  const runCount = subject.isCheap ? NEARBY_RUN_COUNTS.cheap : NEARBY_RUN_COUNTS.costly;
  const failing = experiments.shouldStop ? undefined : await experiments.run(original.case, true);
  if (failing?.outcome !== 'failed' || failing.functions === undefined) return undefined;
  const keyOf = ({ file, name }: EnteredFunction): string => `${file} ${name}`;
  let [failureOnlyFunctions, neighbours] = [failing.functions, 0];
  for (
    let nth = 0;
    nth < runCount * ATTEMPTS_PER_NEIGHBOUR && neighbours < runCount && !experiments.shouldStop;
    nth++
  ) {
    // Most neighbours have faults too, so that the code which handles any fault does not stand out.
    const [at, faults] = [nth % 3 === 2 ? from / 2 : from, nth % 3 !== 1];
    const branch = { at, seed: experiments.newSeed(), faults };
    const run = await experiments.run(addBranch(subject.withoutLaterHolds(original, at), branch), true);
    if (run?.outcome !== 'passed' || run.functions === undefined) continue;
    const entered = new Set(run.functions.map(keyOf));
    failureOnlyFunctions = failureOnlyFunctions.filter((func) => !entered.has(keyOf(func)));
    neighbours++;
  }
  return neighbours === 0 ? undefined : { neighbours, only: [...failureOnlyFunctions] };
}

/** Returns the functions of traced programs: their own first, and then in order of time. */
export function enteredFunctions(coverage: RunCoverage | undefined): readonly EnteredFunction[] | undefined {
  return coverage
    ?.flatMap(({ path, functions }) => functions.map((func) => ({ ...func, file: basename(path) })))
    .sort((a, b) => Number(b.isOwn) - Number(a.isOwn) || a.time - b.time)
    .map(({ name, address, file, time, node }) => ({
      name: name ?? `0x${address.toString(16)}`,
      file,
      at: time,
      ...(node !== undefined && { node }),
    }));
}
