import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { shippedPlans } from '../../harness/plan/catalogue/bug-plans.ts';
import { loadCatalogue, loadPlan, type Catalogue } from '../../harness/plan/index.ts';
import { componentCatalogue as small } from '../../harness/plan/testing/catalogue.ts';
import { listMatrixTargets, BadPlan } from './agenda.ts';

const componentCatalogue: Catalogue = {
  ...small,
  hosts: { ...small.hosts, sim: { available: true, faults: ['pause'], modes: ['stall'] } },
};

/** Creates a folder of plans. Each tests raft-kv unless its text says otherwise. */
function writePlans(files: { readonly [path: string]: string }): string {
  const folder = mkdtempSync(join(tmpdir(), 'agenda-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), `system: { name: raft-kv }\nworkload: { name: kv }\n${text}`);
  }
  return folder;
}

function listTargetsOfPlans(files: { readonly [path: string]: string }) {
  const folder = writePlans(files);
  const { targets, swarms } = listMatrixTargets(folder, componentCatalogue);
  const short = (file: string | undefined) => file && relative(folder, file);
  return {
    aims: targets.map(({ bug, ownPlan, swarmPlan, host }) => [bug, short(ownPlan), short(swarmPlan), host]),
    swarms: swarms.map(({ file }) => short(file)),
  };
}

test("the bug matrix searches for each seeded bug with its own plan and with its system's randomized (swarm) plan", () => {
  expect(
    listTargetsOfPlans({
      'bugs/raft-kv/stale-read.yaml': 'host: sim\n',
      'bugs/raft-kv/vote-not-persisted.yaml': '',
      'explore/raft-kv.yaml': 'host: sim\n',
    }),
  ).toEqual({
    aims: [
      ['stale-read', 'bugs/raft-kv/stale-read.yaml', 'explore/raft-kv.yaml', 'sim'],
      ['vote-not-persisted', 'bugs/raft-kv/vote-not-persisted.yaml', 'explore/raft-kv.yaml', 'process'],
    ],
    swarms: ['explore/raft-kv.yaml'],
  });
});

test("the bug matrix uses the randomized plan that names a bug in `finds`, or the bug's own plan if that is randomized", () => {
  expect(
    listTargetsOfPlans({
      'bugs/raft-kv/stale-read.yaml': 'explore: { nodes: [3, 5] }\n',
      'explore/elections.yaml': 'explore: { finds: [stale-read, vote-not-persisted] }\n',
      'explore/raft-kv.yaml': '',
    }).aims,
  ).toEqual([
    ['stale-read', 'bugs/raft-kv/stale-read.yaml', 'bugs/raft-kv/stale-read.yaml', 'process'],
    ['vote-not-persisted', undefined, 'explore/elections.yaml', undefined],
  ]);
});

test('a seeded bug without its own plan is still listed in the bug matrix', () => {
  expect(listTargetsOfPlans({}).aims).toEqual([
    ['stale-read', undefined, undefined, undefined],
    ['vote-not-persisted', undefined, undefined, undefined],
  ]);
});

test('the bug matrix does not test a correct system with a randomized plan that expects a violation or enables a bug', () => {
  expect(
    listTargetsOfPlans({
      'explore/a.yaml': 'expect: invalid\n',
      'explore/b.yaml': 'expect: valid\n',
    }).swarms,
  ).toEqual(['explore/b.yaml']);
});

test('`faultline matrix` rejects an invalid plan', () => {
  const folder = writePlans({ 'explore/a.yaml': 'seed: none\n' });
  expect(() => listMatrixTargets(folder, componentCatalogue)).toThrow(BadPlan);
});

test(
  'every built-in seeded bug has a plan that enables it, and a randomized (swarm) plan',
  { tags: ['deep'] },
  async () => {
    const all = await loadCatalogue();
    const { targets } = listMatrixTargets(shippedPlans()!, all);
    expect(targets.length).toBeGreaterThanOrEqual(16);
    for (const { system, bug, ownPlan, swarmPlan } of targets) {
      expect(ownPlan, `${system} ${bug}`).toBeDefined();
      expect(swarmPlan, `${system} ${bug}`).toBeDefined();
      const loaded = loadPlan(ownPlan!, {}, all);
      if ('problems' in loaded) throw new Error(JSON.stringify(loaded.problems));
      const { expect: expected, system: of } = loaded.plan;
      expect({ of: of.name, bugs: of.bugs, expected }).toEqual({
        of: system,
        bugs: [bug],
        expected: 'invalid',
      });
    }
  },
);
