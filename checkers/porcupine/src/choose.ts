/**
 * Selects the algorithm for a partition. `auto` tries the algorithms in table order until one decides. An explicitly
 * requested algorithm is the only one tried.
 */
import type { MakeAlgorithm } from './algorithm.ts';
import { createDistinctElementsAlgorithm } from './distinct/distinct.ts';
import { createGeneralAlgorithm } from './general/general.ts';
import { createJitAlgorithm } from './jit/jit.ts';
import { createZonesAlgorithm } from './zones/zones.ts';
import type { AlgorithmName, ChosenAlgorithm } from './result.ts';

export interface AlgorithmChoice extends ChosenAlgorithm {
  readonly name: AlgorithmName;
  readonly make: MakeAlgorithm;
  /**
   * True if the algorithm uses the numeric operation tables (`structures/rows.ts`), which are then built for all partitions in one
   * pass.
   */
  readonly usesRows?: boolean;
}

interface AlgorithmEntry extends AlgorithmChoice {
  /** True if `auto` tries the algorithm. */
  readonly isTriedByAuto: boolean;
}

/** Specialized algorithms, which report when they cannot decide a history, come before `jit`. */
const ALGORITHMS: readonly AlgorithmEntry[] = [
  {
    name: 'zones',
    make: createZonesAlgorithm,
    isTriedByAuto: true,
    usesRows: true,
    why: 'all written values are distinct',
  },
  {
    name: 'distinct',
    make: createDistinctElementsAlgorithm,
    isTriedByAuto: true,
    why: 'all elements are distinct',
  },
  { name: 'jit', make: createJitAlgorithm, isTriedByAuto: true, why: 'applies to every history' },
  { name: 'general', make: createGeneralAlgorithm, isTriedByAuto: false, why: 'applies to every history' },
];

/** Returns the algorithms to try, in order. */
export function chooseAlgorithms(
  requestedAlgorithm: AlgorithmName | 'auto' = 'auto',
): readonly AlgorithmChoice[] {
  if (requestedAlgorithm === 'auto') return ALGORITHMS.filter(({ isTriedByAuto }) => isTriedByAuto);
  const reason = 'requested explicitly';
  const found = ALGORITHMS.filter(({ name }) => name === requestedAlgorithm).map((row) => ({
    ...row,
    why: reason,
  }));
  return found.length > 0
    ? found
    : [{ name: requestedAlgorithm, make: createMissingAlgorithmStub(requestedAlgorithm), why: reason }];
}

/** Returns the algorithms for a sub-history: the same algorithm, then `jit` in case the first does not apply. */
export function algorithmsForSubhistory({ name, make, why }: AlgorithmChoice): readonly AlgorithmChoice[] {
  return name === 'jit' ? [{ name, make, why }] : [{ name, make, why }, ...chooseAlgorithms('jit')];
}

function createMissingAlgorithmStub(name: string): MakeAlgorithm {
  return () => ({
    run: () => ({ kind: 'undecided', why: `there is no algorithm '${name}'` }),
    progress: () => ({ explainedCount: 0, longestLinearization: [] }),
  });
}
