import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { allHosts } from './catalogue/load-catalogue.ts';
import { findPlans, loadCatalogue, loadPlan, type Overrides, type Plan } from './index.ts';

function createFolderWithFiles(files: { readonly [path: string]: string }): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'faultline-extends-')));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  return folder;
}

async function loadFromFolder(folder: string, overrides: Overrides = {}) {
  const file = join(folder, 'plan.yaml');
  return loadPlan(file, overrides, { ...(await loadCatalogue([file], overrides)), hosts: allHosts });
}

async function loadValidPlan(folder: string, overrides?: Overrides): Promise<Plan> {
  const loaded = await loadFromFolder(folder, overrides);
  if ('problems' in loaded) throw new Error(JSON.stringify(loaded.problems));
  return loaded.plan;
}

const BASE_PLAN = `name: base
system: { name: raft-kv, nodes: 5, bugs: [stale-read] }
workload: { name: kv, keys: 3, ops: { get: 1, put: 1 } }
nemesis: [{ fault: pause, every: 5s, for: 1s }]
settle: 3s
`;

test('`extends` merges mappings, replaces lists and weights, removes a field with null, and applies --set last', async () => {
  const plan = 'extends: base.yaml\nsystem: { bugs: [] }\nworkload: { ops: { put: 2 } }\nsettle: null';
  const merged = await loadValidPlan(createFolderWithFiles({ 'base.yaml': BASE_PLAN, 'plan.yaml': plan }), {
    set: ['nemesis.0.for=2s'],
  });
  expect(merged).toMatchObject({ name: 'plan', system: { nodes: 5, bugs: [] }, workload: { keys: 3 } });
  expect(merged.workload.ops).toEqual({ put: 2 });
  expect(merged.nemesis).toMatchObject([{ timing: { for: { min: 2000 } } }]);
  expect(merged.settle).toBeUndefined();
});

test("`extends` prefers later base plans, follows chains, and drops a base's field if the plan sets a mutually exclusive one", async () => {
  const folder = createFolderWithFiles({
    'base.yaml': BASE_PLAN,
    'middle.yaml': 'extends: base.yaml\ntime: 9s\nseed: 1',
    'last.yaml': 'seed: 2',
    'plan.yaml':
      'extends: [middle.yaml, last.yaml]\nschedule: [{ at: 1s, for: 1s, fault: crash, nodes: [n5] }]',
  });
  expect(await loadValidPlan(folder)).toMatchObject({
    time: 9000,
    seed: 2,
    nemesis: [],
    system: { nodes: 5 },
  });
  expect(findPlans([folder], []).map((file) => basename(file))).toEqual([
    'base.yaml',
    'middle.yaml',
    'plan.yaml',
  ]);
});

test('a plan can extend a built-in plan', async () => {
  const plan = await loadValidPlan(createFolderWithFiles({ 'plan.yaml': 'extends: raft-kv\ntime: 99s' }));
  expect(plan).toMatchObject({ time: 99_000, system: { name: 'raft-kv' } });
});

test('`extends` resolves each path against the file that contains it, and replaces a client of another type', async () => {
  const folder = createFolderWithFiles({
    'shared/server.py': '',
    'shared/cluster.yaml': `system:
  command: python3 server.py --conf {folder}/a.conf
  bin: release
  client: { to: n1, http: 80, get: { do: 'GET /', ok: 200 } }`,
    'plan.yaml': `extends: shared/cluster.yaml
system: { client: { module: ./client.mjs, operations: [get, put] } }
workload: { name: kv }`,
  });
  const { system } = await loadValidPlan(folder);
  expect(system.bin).toBe(join(folder, 'shared/release'));
  expect(system.described).toEqual({
    name: 'plan',
    folder,
    command: ['python3', join(folder, 'shared/server.py'), '--conf', join(folder, 'shared/a.conf')],
    client: { to: 'n1', module: './client.mjs', operations: ['get', 'put'] },
  });
});

test.each([
  [BASE_PLAN.replace('keys: 3', 'keys: many'), /^base.yaml:3 expected an integer/],
  [BASE_PLAN.replace('fault: pause', 'fault: do'), /^base.yaml:4 missing field `run`/],
  ['system: [', /^base.yaml:1 invalid YAML/],
  ['extends: plan.yaml', /^base.yaml:1 `plan.yaml` extends itself/],
  ['extends: gone.yaml', /^base.yaml:1 no file or built-in plan `gone.yaml`/],
  ['- 1', /^plan.yaml:1 `base.yaml` is not a mapping/],
])('an error in an extended plan is reported in the file that contains it: %j', async (base, expected) => {
  const loaded = await loadFromFolder(
    createFolderWithFiles({ 'base.yaml': base, 'plan.yaml': 'extends: base.yaml' }),
  );
  const problems = 'problems' in loaded ? loaded.problems : [];
  expect(problems.map(({ file, line, message }) => `${basename(file)}:${line} ${message}`)[0]).toMatch(
    expected,
  );
});
