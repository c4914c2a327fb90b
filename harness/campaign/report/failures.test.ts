import { expect, test } from 'vitest';
import { Failures } from './failures.ts';
import type { RestartKind } from './history/disruptions.ts';

function buildFailureGroup(restarts: readonly RestartKind[]) {
  const failures = new Failures();
  const kept = restarts.map((restart, seed) =>
    failures.add(
      [{ checker: 'set-full', kind: 'lost element', summary: `lost ${seed}` }],
      { seed, folder: `run-${seed}` },
      restart,
    ),
  );
  return { kept, listed: failures.groups[0]!.failures };
}

test('if every saved run of a finding had a node restart, explore also saves the first run without one', () => {
  const { kept, listed } = buildFailureGroup(['process', 'power-loss', 'none', 'none']);
  expect(kept).toEqual([true, false, true, false]);
  expect(listed.slice(1)).toEqual([
    { seed: 1 },
    { seed: 2, folder: 'run-2', withoutRestart: 'lost 2' },
    { seed: 3 },
  ]);
});

test('if every saved run of a finding had a power loss, explore also saves the first run that only restarts processes', () => {
  const { kept, listed } = buildFailureGroup(['power-loss', 'power-loss', 'process', 'process', 'none']);
  expect(kept).toEqual([true, false, true, false, true]);
  expect(listed[2]).toMatchObject({ folder: 'run-2', withoutPowerLoss: 'lost 2' });
});

test('if the first run with a finding had no node restart, explore saves only that run', () => {
  expect(buildFailureGroup(['none', 'process', 'none']).kept).toEqual([true, false, false]);
});

test('beyond their limits, seeds are only counted and findings share a group', () => {
  const failures = new Failures({ seeds: 2, groups: 1 });
  for (const [seed, kind] of [...'aaabc'].entries())
    failures.add([{ checker: 'test', kind, summary: kind, place: 'a.go:1', wideEntries: ['test'] }], {
      seed,
      test: 'TestA',
    });
  expect(failures.groups).toEqual([
    {
      checker: 'test',
      kind: 'a',
      summary: 'a',
      test: 'TestA',
      place: 'a.go:1',
      wideEntries: ['test'],
      count: 3,
      failures: [{ seed: 0 }, { seed: 1 }],
    },
    {
      checker: 'test',
      kind: 'of any other kind',
      summary: 'b',
      count: 2,
      failures: [{ seed: 3 }, { seed: 4 }],
    },
  ]);
});

test.each([
  ['TestA', undefined],
  ['TestA/x', 'TestA/x'],
])('a finding of %s in TestA has the subtest %s', (name, subtest) => {
  const failures = new Failures();
  failures.add([{ checker: 'test', kind: 'a', summary: 'a', test: name }], { seed: 1, test: 'TestA' });
  expect(failures.groups[0]!.subtest).toBe(subtest);
});
