import { expect, test } from 'vitest';
import { Failures } from './failures.ts';

function buildFailureGroup(restarts: readonly boolean[]) {
  const failures = new Failures();
  const kept = restarts.map((hasRestart, seed) =>
    failures.add(
      [{ checker: 'set-full', kind: 'lost element', summary: `lost ${seed}` }],
      { seed, folder: `run-${seed}` },
      hasRestart,
    ),
  );
  return { kept, listed: failures.groups[0]!.failures };
}

test('if every saved run of a finding had a node restart, explore also saves the first run without one', () => {
  const { kept, listed } = buildFailureGroup([true, true, false, false]);
  expect(kept).toEqual([true, false, true, false]);
  expect(listed.slice(1)).toEqual([
    { seed: 1 },
    { seed: 2, folder: 'run-2', withoutRestart: 'lost 2' },
    { seed: 3 },
  ]);
});

test('if the first run with a finding had no node restart, explore saves only that run', () => {
  expect(buildFailureGroup([false, true, false]).kept).toEqual([true, false, false]);
});
