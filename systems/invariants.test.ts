/** Requirements that the invariants of every built-in system must meet. */
import { expect, test } from 'vitest';
import type { Invariant, Json } from './contract.ts';
import { systems } from './index.ts';

const loadedSystems = await Promise.all(Object.values(systems).map(async (load) => (await load()).system));
const invariantsBySystem = loadedSystems.flatMap(
  ({ name, invariants }): [string, readonly (() => Invariant)[]][] =>
    invariants === undefined ? [] : [[name, invariants]],
);

test('gfs, primary-backup, raft-kv and txn-kv declare invariants', () =>
  expect(invariantsBySystem.map(([name]) => name).sort()).toEqual([
    'gfs',
    'primary-backup',
    'raft-kv',
    'txn-kv',
  ]));

test.each(invariantsBySystem)('%s: each invariant has a unique name and a description', (_, makers) => {
  const instances = makers.map((make) => make());
  expect(instances.length).toBeGreaterThan(0);
  expect(new Set(instances.map(({ name }) => name)).size).toBe(instances.length);
  for (const { name, about } of instances) {
    expect(name).toMatch(/^[a-z0-9]+(-[a-z0-9]+)*$/);
    expect(about).not.toBe('');
  }
});

test.each(invariantsBySystem)('%s: malformed status facts violate no invariant', (_, makers) => {
  const instances = makers.map((make) => make());
  const status = { role: 'x', term: 1, leader: null, logEnd: 0, commit: 0, applied: 0 };
  const meaningless: readonly Json[] = [null, 1, 'x', [], [[]], {}, { led: {}, committed: 7 }];
  for (const [index, facts] of meaningless.entries()) {
    const sample = { node: `n${index % 3}`, time: index, index, state: 'up' };
    for (const invariant of instances) {
      expect(invariant.observe({ ...sample, status: { ...status, facts } })).toBeUndefined();
      expect(invariant.observe({ ...sample, status: undefined })).toBeUndefined();
    }
  }
});
