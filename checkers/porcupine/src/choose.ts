/**
 * Selects the algorithm for a partition. `auto` tries the specialized algorithms, then lets the searches take turns. An explicitly
 * requested algorithm is the only one tried.
 */
import type { MakeAlgorithm } from './algorithm.ts';
import { createDistinctElementsAlgorithm } from './distinct/distinct.ts';
import { createGeneralAlgorithm } from './general/general.ts';
import { createJitAlgorithm } from './jit/jit.ts';
import { SharedSearch } from './shared/shared.ts';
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
  /** True if the algorithm reports when it cannot decide a history. */
  readonly isSpecialized: boolean;
}

/** It has the name of the search that starts, until another one decides. */
const SHARED_SEARCH: AlgorithmChoice = {
  name: 'jit',
  make: (model, operations, budget, read) => new SharedSearch(model, operations, budget, read),
  why: 'applies to every history',
};

const ALGORITHMS: readonly AlgorithmEntry[] = [
  {
    name: 'zones',
    make: createZonesAlgorithm,
    isSpecialized: true,
    usesRows: true,
    why: 'all written values are distinct',
  },
  {
    name: 'distinct',
    make: createDistinctElementsAlgorithm,
    isSpecialized: true,
    why: 'all elements are distinct',
  },
  { name: 'jit', make: createJitAlgorithm, isSpecialized: false, why: 'applies to every history' },
  { name: 'general', make: createGeneralAlgorithm, isSpecialized: false, why: 'applies to every history' },
];

/** Returns the algorithms to try, in order. */
export function chooseAlgorithms(
  requestedAlgorithm: AlgorithmName | 'auto' = 'auto',
): readonly AlgorithmChoice[] {
  if (requestedAlgorithm === 'auto')
    return [...ALGORITHMS.filter(({ isSpecialized }) => isSpecialized), SHARED_SEARCH];
  const reason = 'requested explicitly';
  const found = ALGORITHMS.filter(({ name }) => name === requestedAlgorithm).map((row) => ({
    ...row,
    why: reason,
  }));
  return found.length > 0
    ? found
    : [{ name: requestedAlgorithm, make: createMissingAlgorithmStub(requestedAlgorithm), why: reason }];
}

/** Returns the algorithms for a sub-history: the same algorithm, then the searches in case the first does not apply. */
export function algorithmsForSubhistory({ name, make, why }: AlgorithmChoice): readonly AlgorithmChoice[] {
  return name === 'jit' ? [{ name, make, why }] : [{ name, make, why }, SHARED_SEARCH];
}

function createMissingAlgorithmStub(name: string): MakeAlgorithm {
  return () => ({
    run: () => ({ kind: 'undecided', why: `there is no algorithm '${name}'` }),
    progress: () => ({ explainedCount: 0, longestLinearization: [] }),
  });
}
