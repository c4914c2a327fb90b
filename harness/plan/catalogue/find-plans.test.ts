/** Tests how plan arguments (paths, folders and names) resolve to files. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { shippedPlans } from './bug-plans.ts';
import { findPlans, planArgumentFor, subfoldersLeftOut } from './find-plans.ts';
import { loadPlan } from '../load.ts';
import { planNames } from './plan-names.ts';
import { componentCatalogue } from '../testing/catalogue.ts';

const originalCwd = process.cwd();
let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'faultline-find-'));
  process.chdir(folder);
});
afterEach(() => {
  process.chdir(originalCwd);
  rmSync(folder, { recursive: true });
});

const PLAN = 'system: { name: raft-kv }\nworkload: { name: kv }\n';
function createFiles(...names: readonly string[]): void {
  for (const name of names) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), name.includes('compose') ? 'services: {}\n' : PLAN);
  }
}
const findPlansFor = (...planArguments: readonly string[]) => findPlans(planArguments, ['faultline', 'plan']);

describe('with no plan named', () => {
  test('the default plan file takes precedence over plans/', () => {
    createFiles('plans/a.yaml', 'plan.yml');
    expect(findPlansFor()).toEqual(['plan.yml']);
    createFiles('faultline.yaml');
    expect(findPlansFor()).toEqual(['faultline.yaml']);
  });

  test('without a default plan file, all plans directly in plans/ are selected', () => {
    expect(findPlansFor()).toEqual([]);
    createFiles('plans/b.yaml', 'plans/a.yml', 'plans/bugs/c.yaml', 'other.yaml');
    expect(findPlansFor()).toEqual(['plans/a.yml', 'plans/b.yaml']);
  });
});

test('a subfolder is named as left out only if it has a plan that does not run', () => {
  const leftOut = (...names: string[]) => subfoldersLeftOut(names, findPlansFor(...names));
  createFiles('plans/disk/a.yaml', 'plans/setup/compose.yaml');
  expect(leftOut('plans')).toEqual([]);
  createFiles('plans/b.yaml');
  expect([leftOut('plans'), leftOut()]).toEqual([[join('plans', 'disk')], [join('plans', 'disk')]]);
  expect([leftOut('plans', 'plans/disk'), leftOut('plans/b.yaml')]).toEqual([[], []]);
});

test('a folder argument selects the plans in it and ignores other YAML files', () => {
  createFiles('mine/plan.yaml', 'mine/bug.yaml', 'mine/docker-compose.yaml', 'mine/deep/one.yaml');
  expect(findPlansFor('mine')).toEqual(['mine/bug.yaml', 'mine/plan.yaml']);
  writeFileSync(join(folder, 'mine', 'broken.yaml'), 'system: [');
  expect(findPlansFor('mine')).toContain('mine/broken.yaml');
  createFiles('all/x/one.yaml', 'all/y/two.yaml', 'all/node_modules/no.yaml');
  expect(findPlansFor('all')).toEqual(['all/x/one.yaml', 'all/y/two.yaml']);
});

test('a plan name on the command line refers to a user plan first, then to a built-in one', () => {
  const shipped = shippedPlans()!;
  expect(findPlansFor('raft-kv')).toEqual([join(shipped, 'raft-kv.yaml')]);
  expect(findPlansFor('bugs/gfs/no-checksum')).toEqual([join(shipped, 'bugs', 'gfs', 'no-checksum.yaml')]);
  expect(findPlansFor('no-checksum')).toEqual([join(shipped, 'bugs', 'gfs', 'no-checksum.yaml')]);
  createFiles('plans/raft-kv.yaml');
  expect(findPlansFor('raft-kv')).toEqual(['plans/raft-kv.yaml']);
});

test('a plan path that does not exist is reported instead of matching a built-in plan', () => {
  expect(findPlansFor('plans/raft-kv.yaml', 'raft-kw')).toEqual(['plans/raft-kv.yaml', 'raft-kw']);
  const hintOf = (file: string) => {
    const loaded = loadPlan(file, {}, componentCatalogue);
    return 'problems' in loaded ? loaded.problems[0]!.hint : undefined;
  };
  expect(hintOf('plans/raft-kv.yaml')).toContain('faultline run raft-kv');
  expect(hintOf('raft-kw')).toBe('did you mean `raft-kv`?');
  expect(hintOf('zzzzzzzz')).toContain('faultline list plans');
});

test('each listed plan name can be run and has a description', { tags: ['deep'] }, () => {
  const all = planNames();
  expect(all.map(({ name }) => name)).toEqual(
    expect.arrayContaining(['raft-kv', 'real/etcd', 'explore/gfs']),
  );
  for (const { name, file, about } of all) {
    expect(findPlansFor(name)).toEqual([file]);
    expect(about, name).not.toBe('');
  }
});

test("a system's name selects its plan in plans/real, not another plan of the same name", () => {
  expect(findPlansFor('galera')).toEqual(findPlansFor('real/galera'));
});

test("a built-in plan is offered by its name, unless a plan of the user's has that name", () => {
  const [file = ''] = findPlansFor('bugs/gfs/no-checksum');
  expect(planArgumentFor(file)).toBe('bugs/gfs/no-checksum');
  createFiles('plans/bugs/gfs/no-checksum.yaml');
  expect(planArgumentFor(file)).toBe(file);
  expect(planArgumentFor('plans/bugs/gfs/no-checksum.yaml')).toBe('plans/bugs/gfs/no-checksum.yaml');
});

test('a folder without plans does not hide the plan of the same name', () => {
  createFiles('shop.yaml');
  mkdirSync(join(folder, 'shop'));
  expect(findPlansFor('shop')).toEqual(['shop.yaml']);
});
