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

test.each([
  [{ 'snapshot taken': false, 'snapshot sent': false }, ['no snapshot was taken']],
  [{ 'snapshot taken': true, 'snapshot sent': false }, ['no snapshot was sent']],
  [{ 'member removed': false }, ['no member was removed']],
  [{ 'operation cas': false }, ['no `cas` succeeded']],
])('the situations %j leave the gaps %j', (situations, gaps) => {
  expect(gapsAfter({ situations })).toEqual(gaps);
});

test.each([
  ['none', 'no node was restarted'],
  ['process', 'no node lost power'],
] as const)('after the restart "%s", the advice depends on what the search may draw', (restart, gap) => {
  const coverage = new SituationCoverage({
    isProgram: true,
    base: { system: { described: { actions: { drawn: {}, omitted: {} } } } },
    faults: { families: [], dense: { actions: ['drawn'] } },
  } as unknown as SearchSpace);
  coverage.add({ features: [], operations: {}, sequences: [], restart });
  expect(untestedSituations(coverage.items)).toMatchObject([
    { advice: expect.stringContaining('run more seeds') },
    { advice: 'add `omitted` to `explore.actions`' },
    { gap, advice: expect.stringContaining('`explore.faults`') },
  ]);
});

test('a built-in system is not told to shorten an election timeout, which it may not have', () => {
  const coverage = new SituationCoverage({ isProgram: true, base: { system: {} } } as SearchSpace);
  coverage.add({ features: [], operations: {}, sequences: [], situations: { 'new leader': false } });
  expect(untestedSituations(coverage.items)).toMatchObject([
    { advice: expect.stringContaining('take over') },
  ]);
});

test('an action that may be a step of a procedure is never advised for random times', () => {
  const coverage = new SituationCoverage({
    isProgram: true,
    base: { system: { described: { actions: { 'roll-back': {} } } } },
    faults: { families: [], hasProcedures: true },
  } as unknown as SearchSpace);
  coverage.add({ features: [], operations: {}, sequences: [], restart: 'none' });
  expect(coverage.items).toMatchObject([{ advice: expect.not.stringContaining('explore.actions') }]);
});
