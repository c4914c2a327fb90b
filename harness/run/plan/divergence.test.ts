/** @module-tag deep */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { loadCatalogue } from '../../plan/index.ts';
import { resolvePlan } from '../../plan/resolve.ts';
import { firstDivergence } from './divergence.ts';
import { simulate } from './run-in-memory.ts';

let folder: string;
beforeEach(() => (folder = mkdtempSync(join(tmpdir(), 'divergence-'))));
afterEach(() => rmSync(folder, { recursive: true }));

function writeLinesToFile(name: string, lines: readonly string[]): string {
  const file = join(folder, name);
  writeFileSync(file, lines.map((line) => `${line}\n`).join(''));
  return file;
}

const COMMON_LINES = Array.from({ length: 20 }, (_, n) => `line ${n}`);

test('comparing the traces of two identical runs finds no divergence', async () => {
  expect(
    await firstDivergence(writeLinesToFile('a', COMMON_LINES), writeLinesToFile('b', COMMON_LINES)),
  ).toBeUndefined();
});

test("a divergence between two runs' traces reports the first differing line and the lines before it", async () => {
  const a = writeLinesToFile('a', [...COMMON_LINES, 'x', 'same again']);
  const b = writeLinesToFile('b', [...COMMON_LINES, 'y', 'same again']);
  expect(await firstDivergence(a, b)).toEqual({
    line: 21,
    first: 'x',
    second: 'y',
    before: COMMON_LINES.slice(-5),
  });
});

test("a run's trace that is a prefix of another's is reported as diverging at its end", async () => {
  expect(
    await firstDivergence(
      writeLinesToFile('a', COMMON_LINES),
      writeLinesToFile('b', [...COMMON_LINES, 'more']),
    ),
  ).toEqual({
    line: 21,
    first: undefined,
    second: 'more',
    before: COMMON_LINES.slice(-5),
  });
});

test('a simulation with one different random number diverges there, and the number is named', async () => {
  const catalogue = await loadCatalogue();
  const traced = async (...set: string[]): Promise<string[]> => {
    const text = 'system: { name: raft-kv }\nhost: sim\nworkload: { name: kv }\ntime: 1s\nseed: 1\n';
    const resolved = resolvePlan(text, 'plan.yaml', { set }, catalogue);
    if ('problems' in resolved) throw new Error(JSON.stringify(resolved.problems));
    const lines: string[] = [];
    await simulate(resolved.plan, { trace: (line) => lines.push(line) });
    return lines;
  };
  const one = await traced();
  const rerun = await traced();
  const other = await traced('seeds.disks=9');
  expect(rerun).toEqual(one);
  const divergence = await firstDivergence(writeLinesToFile('one', one), writeLinesToFile('other', other));
  expect(divergence?.first).toMatch(/^draw n\d: fsync = /);
  expect(divergence?.second).toMatch(/^draw n\d: fsync = /);
});
