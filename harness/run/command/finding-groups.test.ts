import { expect, test } from 'vitest';
import type { SeedRun } from './engine.ts';
import { FindingGroups } from './finding-groups.ts';

function groupsOf(seeds: readonly number[]) {
  const groups = new FindingGroups<SeedRun>(new Set(['test: other']));
  for (const seed of seeds) {
    const finding = { checker: 'test', kind: seed === 5 ? 'other' : 'value #', summary: `value ${seed}` };
    groups.add({ test: 'TestA', seed, status: 'failed', findings: [finding], virtualMs: 0 });
  }
  return groups.sortedGroups;
}

test('groups of findings do not depend on the order in which runs finish', () => {
  expect(groupsOf([9, 5, 2, 4])).toMatchObject([
    { finding: { summary: 'value 2' }, seeds: [2, 4, 9], isKnown: false },
    { finding: { kind: 'other' }, seeds: [5], isKnown: true },
  ]);
  expect(groupsOf([2, 4, 5, 9])).toEqual(groupsOf([9, 5, 2, 4]));
});
