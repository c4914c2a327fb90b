import { expect, test } from 'vitest';
import type { SearchSpace } from '../space/space.ts';
import type { RunObservations } from './observed.ts';
import { SituationCoverage, untestedSituations } from './situation-coverage.ts';

function gapsAfter(...seeds: Partial<RunObservations>[]): string[] {
  const coverage = new SituationCoverage({ isProgram: true, base: { system: {} } } as SearchSpace);
  for (const seed of seeds) coverage.add({ features: [], operations: {}, sequences: [], ...seed });
  return untestedSituations(coverage.items).map(({ gap }) => gap);
}

test('an exploration names a program without sites, and no other', () => {
  expect(gapsAfter({ reaches: { bare: 'no sites', usual: 'hit' } })).toEqual([
    'no hold could be placed in the threads of `bare`',
  ]);
});

test('an exploration says once why a JVM had no sites', () => {
  const seed = { withoutSites: ['A JVM had no holds or coverage, because it runs with -Xshare:dump.'] };
  expect(gapsAfter(seed, {}, seed)).toEqual([
    'a JVM had no holds or coverage, because it runs with -Xshare:dump',
  ]);
});
