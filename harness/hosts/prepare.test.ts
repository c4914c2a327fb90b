import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { system } from '../../systems/mapreduce/index.ts';
import { getLoadedJob } from '../../systems/mapreduce/jobs/module.ts';
import { prepareSystem } from './prepare.ts';

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'prepare-'));
});
afterAll(() => rmSync(folder, { recursive: true }));

function prepareModule(name: string, source?: string): Promise<void> {
  const module = join(folder, name);
  if (source !== undefined) writeFileSync(module, source);
  return prepareSystem(system, { bugs: [], options: { module } });
}

test('a user module is loaded before the system is created', async () => {
  await prepareModule('good.mjs', 'export function map() {}\nexport function reduce() {}\n');
  expect(getLoadedJob(join(folder, 'good.mjs'))).toBeDefined();
});

test('no user module is loaded if the plan names none', async () => {
  await prepareSystem(system, { bugs: [], options: { module: '' } });
  expect(getLoadedJob('')).toBeUndefined();
});

describe('an invalid module is reported with its path and the reason', () => {
  test.each<[string, string | undefined, RegExp]>([
    ['none.mjs', undefined, /can't load the module .*none\.mjs/],
    ['broken.mjs', 'export function map( {', /can't load the module .*broken\.mjs: /],
    ['no-reduce.mjs', 'export function map() {}', /no-reduce\.mjs exports no function `reduce/],
  ])('the invalid module %s is reported with its path and the reason', async (name, source, reason) => {
    await expect(prepareModule(name, source)).rejects.toThrow(reason);
    await expect(prepareModule(name, source)).rejects.toMatchObject({ name: 'SetupError' });
  });
});
