/**
 * Outages, from the search to the shrunk plan and its page.
 *
 * @module-tag deep
 */
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../../../testing/temporary-folder.ts';
import { faultlineIn, type CommandResult } from '../../testing/in-process.ts';

const folder = temporaryFolder('faultline-outages-');
const faultline = (...args: string[]): Promise<CommandResult> => faultlineIn(folder, ...args);
const words = ({ stdout }: CommandResult): string => stdout.replaceAll(/\s+/g, ' ');
const search = (...args: string[]): Promise<CommandResult> =>
  faultline('explore', 'explore/raft-kv-outages', '--seed', '1', '--jobs', '1', '--no-shrink', ...args);

test('a search finds a leader that never steps down, and its shrunk plan passes without the bug', async () => {
  const found = await search('--seeds', '60', '--set', 'system.bugs=[leader-never-steps-down]');
  expect([found.exitCode, words(found)]).toEqual([1, expect.stringContaining("'availability: outage'")]);
  expect(words(found)).toMatch(/longest outage after: partition 1\d\.\d s \(seed \d+\)/);

  const [, plan] = / run (\S+\.yaml)/.exec(found.stdout)!;
  expect(words(await faultline('run', plan!))).toMatch(/n\d still led term \d+, but could hear /);
  expect((await faultline('replay', 'results/latest')).exitCode).toBe(0);

  expect(words(await faultline('shrink', 'results/latest'))).toMatch(
    /shrunk to 3 nodes, \d+ operations, 1 fault/,
  );
  const shrunk = readFileSync(join(folder, 'results/latest/plan.yaml'), 'utf8');
  expect(shrunk).toMatch(/links: \[ ?n\d>n\d, n\d>n\d ?\]/);

  await faultline('report', 'results/latest', '--out', 'page.html');
  const page = readFileSync(join(folder, 'page.html'), 'utf8');
  expect(page).toMatch(/aria-label="Cut: n\d to n\d, n\d to n\d"/);
  expect(page).toContain('id="latencies"');

  writeFileSync(join(folder, 'shrunk.yaml'), shrunk);
  const fixed = await faultline('run', 'shrunk.yaml', '--set', 'system.bugs=[]', '--set', 'expect=valid');
  expect([fixed.exitCode, words(fixed)]).toEqual([
    0,
    expect.stringMatching(/longest outage: .*the limit is 10\.0 s/),
  ]);
});

test('the correct Raft has no outage, and a search without a limit suggests one', async () => {
  const limited = await search('--seeds', '40');
  expect([limited.exitCode, limited.stdout.includes('require.outage=')]).toEqual([0, false]);

  writeFileSync(join(folder, 'plain.yaml'), 'system: raft-kv\nworkload: { name: kv, rate: 20/s }\ntime: 3s');
  const plain = await faultline('explore', 'plain.yaml', '--seed', '1', '--seeds', '3', '--jobs', '1');
  expect(plain.stdout).toContain('--set require.outage=');
});

test('a search is unknown exactly if no tolerated fault outlasted the limit', async () => {
  const exitCodes = new Set<number>();
  for (let seed = 1; exitCodes.size < 2 && seed <= 40; seed++) {
    const result = await search('--seed', String(seed), '--seeds', '1');
    const isTested = words(result).includes('outlasted require.outage in 1 round');
    expect([result.exitCode, words(result).includes('no tolerated fault outlasted require.outage')]).toEqual(
      isTested ? [0, false] : [2, true],
    );
    exitCodes.add(result.exitCode);
  }
  expect([...exitCodes].sort()).toEqual([0, 2]);
});

test('`enoughAfter` ends a run at the first late success, or once the outage exceeds the limit', async () => {
  const endOf = async (...settings: string[]): Promise<number> => {
    const options = ['enoughAfter=5s', ...settings].flatMap((setting) => ['--set', setting]);
    await faultline('run', 'bugs/raft-kv/leader-never-steps-down', '--host', 'sim', ...options);
    const history = readFileSync(join(folder, 'results/latest/history.jsonl'), 'utf8');
    return Math.floor(Number(/"time":(\d+)[^\n]*"ended-early"/.exec(history)![1]) / 1e9);
  };
  expect(await endOf('system.bugs=[]')).toBe(5);
  expect(await endOf()).toBeOneOf([12, 13]);
});

test('`check` states the longest outage of a history that has no plan', async () => {
  await faultline('run', 'scenes/deaf-leader');
  copyFileSync(join(folder, 'results/latest/history.jsonl'), join(folder, 'alone.jsonl'));
  const checked = await faultline('check', 'alone.jsonl');
  expect([checked.exitCode, words(checked)]).toEqual([
    0,
    expect.stringContaining('longest outage: 1.6 s, after partition'),
  ]);
});

test('a slow link between two followers does not hide an outage', async () => {
  const schedule =
    '[{ at: 2s, for: 15s, fault: partition, links: [followers>leader] }, { at: 1s, for: 16s, fault: delay, delay: 1ms, links: [n1>n2] }]';
  const plan = `system: { name: raft-kv, nodes: 5, options: { checkQuorum: false } }
host: sim
workload: { name: kv, rate: 20/s }
schedule: ${schedule}
time: 18s
require: { outage: 5s }`;
  writeFileSync(join(folder, 'slow-link.yaml'), plan);
  const run = await faultline('run', 'slow-link.yaml', '--seed', '1');
  expect([run.exitCode, words(run)]).toEqual([1, expect.stringMatching(/outage of 1\d\.\d s/)]);
});

/** Runs a system without roles whose writes all fail, and returns what the run prints. */
async function runBroken(fields: string): Promise<string> {
  writeFileSync(
    join(folder, 'broken.mjs'),
    `import { defineSystem } from 'faultline';
export default defineSystem(() => ({ operations: { get: () => null, put() { throw new Error('full'); } } }));`,
  );
  writeFileSync(
    join(folder, 'broken.yaml'),
    `{ system: ./broken.mjs, host: sim, workload: { name: kv, ops: { get: 1, put: 1 } }, time: 3s, seed: 1, require: { outage: 1s }, ${fields} }`,
  );
  return words(await faultline('run', 'broken.yaml'));
}

test('the outage of a system without roles names no leader', async () => {
  const text = await runBroken('schedule: [{ at: 200ms, for: 2500ms, fault: crash, nodes: [n1] }]');
  expect(text).toMatch(/after crash n1: .*No write succeeded/);
  expect(text).not.toMatch(/leader|still led|the role/);
});

test('an outage names the background loss of its plan', async () => {
  expect(await runBroken('sim: { loss: 1% }')).toMatch(
    /with background loss \(sim.loss: 1%\).* lost messages at random throughout the run \(sim.loss: 1%\)/,
  );
  expect(await runBroken('sim: { loss: 0% }')).not.toContain('sim.loss');
});

test.each([
  [2, true],
  [3, false],
])('a search of %i nodes says whether they are too few for lasting faults', async (nodes, says) => {
  const { stdout } = await search('--seeds', '1', '--set', `explore.nodes=[${nodes}]`);
  expect(stdout.includes('no seed had lasting faults')).toBe(says);
});
