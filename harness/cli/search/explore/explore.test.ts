/**
 * End-to-end tests of `faultline explore`.
 *
 * @module-tag deep
 */
import { execa } from 'execa';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { MAX_SEEDS_IN_FLIGHT } from '../../../campaign/seeds-in-flight.ts';
import type { CampaignReport } from '../../../campaign/report/report.ts';
import { faultlineIn, type CommandResult } from '../../testing/in-process.ts';

const cliPath = fileURLToPath(new URL('../../../../dist/harness/cli/main.js', import.meta.url));

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'faultline-explore-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Runs the CLI in a separate process. */
const startCli = (...args: string[]) =>
  execa(process.execPath, [cliPath, ...args], { cwd: folder, reject: false, env: { NO_COLOR: '1' } });
const faultline = (...args: string[]): Promise<CommandResult> => faultlineIn(folder, ...args);
const reportOf = (run: Pick<CommandResult, 'stdout' | 'stderr'>): CampaignReport => {
  expect(run.stdout, run.stderr).toMatch(/^\{/);
  return JSON.parse(run.stdout) as CampaignReport;
};

const PLAN = `
name: small
system: { name: raft-kv, nodes: 3 }
workload: { name: kv, clients: 4, rate: 100/s, keys: 3 }
time: 2s
seed: 5
explore: { nodes: 3, clients: [2, 4], faults: [crash, partition], lanes: 1, options: { preVote: [true, false] }, maxUnknown: 50% }
`;
/**
 * A plan whose bug counts two of five nodes as a majority, so both sides of a partition continue. Nearly every seed
 * fails.
 */
const BUGGY_PLAN = `
name: small
system: { name: raft-kv, nodes: 5, bugs: [minority-quorum] }
workload: { name: kv, clients: 10, rate: 400/s, keys: 3, ops: { get: 3, put: 3 } }
nemesis: [{ fault: partition, shape: majority-minority, every: 1500ms, for: 1s, after: 500ms }]
time: 4s
seed: 5
explore: { nodes: 5, clients: [8, 10], rate: 400/s, ops: { get: 3, put: 3 }, keys: 3, opTimeout: 1s }
`;

function plan(text = PLAN): string {
  writeFileSync(join(folder, 'small.yaml'), text);
  return 'small.yaml';
}

describe('a correct system', () => {
  test('exploring a correct system exits with 0, counts every seed and reports coverage marks', async () => {
    const run = await faultline('explore', plan(), '--seeds', '4', '--json');
    const report = reportOf(run);
    expect(run.exitCode).toBe(0);
    const { seeds, valid, unknown, invalid, virtual } = report.tally;
    expect(seeds).toBe(4);
    expect(valid + unknown).toBe(4);
    expect(invalid).toBe(0);
    expect(virtual).toBeGreaterThanOrEqual(4 * 2000);
    expect(report.marks.find(({ mark }) => mark === 'leader')).toMatchObject({
      seeds: 4,
      about: 'a node won an election',
    });
    expect(existsSync(join(folder, 'results', 'small'))).toBe(true);
  });

  test('the text output of explore lists reached and unreached coverage marks', async () => {
    const run = await faultline('explore', plan(), '--seeds', '2', '--set', 'explore.lanes=0', '--verbose');
    expect(run.exitCode).toBe(0);
    expect(run.stdout).toMatch(/^2 seeds, 0 violations, 2 valid$/m);
    expect(run.stdout).toMatch(/^ {2}leader +2 +\d+ +a node won an election$/m);
    expect(run.stdout).toMatch(/^ {2}torn-tail +never +a partially written log record/m);
  });
});

describe('a seeded bug', () => {
  test('a seeded bug is found and recorded, and its saved plan reproduces it byte for byte', async () => {
    const run = await faultline(
      'explore',
      plan(BUGGY_PLAN),
      '--set',
      'expect=invalid',
      '--set',
      'checks=[linearizable]',
      '--json',
    );
    const report = reportOf(run);
    expect(run.exitCode, run.stderr).toBe(0);
    expect(report.failures).toMatchObject([{ checker: 'linearizable', count: 1 }]);
    expect(report.recorded).toMatchObject([{ verdict: 'invalid', confirmed: true }]);
    expect(run.stderr).toContain('INVALID, as expected');
    const saved = report.failures[0]!.failures[0]!.plan!;
    const rerun = await faultline('run', saved, '--out', 'again');
    expect(rerun.exitCode, rerun.stdout).toBe(0);
    const history = (path: string): string => readFileSync(join(folder, path, 'history.jsonl'), 'utf8');
    expect(history('again/latest')).toBe(history(report.recorded[0]!.folder));
  });

  test('an unexpected violation exits with 1; --keep-going groups all failures, each with its plan', async () => {
    const run = await faultline(
      'explore',
      plan(BUGGY_PLAN),
      '--seeds',
      '12',
      '--keep-going',
      '--no-steer',
      '--no-shrink',
      '--json',
    );
    const report = reportOf(run);
    expect(run.exitCode).toBe(1);
    expect(report.tally.seeds).toBe(12);
    const failures = report.failures.flatMap((group) => group.failures);
    expect(new Set(failures.map(({ seed }) => seed)).size).toBe(report.tally.invalid);
    expect(failures.length).toBeGreaterThan(1);
    for (const { plan } of failures) expect(existsSync(join(folder, plan!))).toBe(true);
    // With `--no-steer`, the seed number alone reproduces the failure.
    const { seed } = failures.at(-1)!;
    const standaloneRun = await faultline(
      'explore',
      'small.yaml',
      '--no-steer',
      '--seeds',
      '1',
      '--seed',
      String(seed),
      '--no-shrink',
      '--json',
    );
    expect(reportOf(standaloneRun).failures[0]!.failures).toMatchObject([{ seed }]);
  });
});

test('explore exits with 1 if no seed shows the expected violation', async () => {
  const run = await faultline('explore', plan(), '--seeds', '3', '--set', 'expect=invalid');
  expect(run.exitCode, run.stdout).toBe(1);
});

test('explore exits with 2 and gives the reason if all seeds are unknown', async () => {
  const text = PLAN.replace('explore:', 'require: { marks: [torn-tail] }\nexplore:').replace('crash, ', '');
  const run = await faultline('explore', plan(text), '--seeds', '3');
  expect(run.exitCode, run.stdout).toBe(2);
  expect(run.stdout).toMatch(
    /\? 3 seeds unknown: inconclusive run: no node reached the required mark torn-tail/,
  );
});

test("explore's reason for an unknown verdict shows the required number of operations and an example seed", async () => {
  const run = await faultline('explore', plan(), '--seeds', '1', '--set', 'require.okOps=1000000');
  expect(run.stdout).toMatch(
    /\? 1 seed unknown: .* [\d,]+ required.* set require\.okOps=\d+.*\(e\.g\. seed \d+\)/,
  );
});

test('Ctrl-C stops explore immediately and reports the partial result', async () => {
  const running = startCli('explore', plan(PLAN.replace('2s', '60s')), '--seeds', '100000', '--json');
  await new Promise((resolve) => running.stderr!.once('data', resolve));
  running.kill('SIGINT');
  const run = await running;
  expect(run.exitCode).toBe(130);
  expect(reportOf(run)).toMatchObject({ interrupted: true, recorded: [] });
});

describe('invalid arguments', () => {
  test.each([
    ['a missing plan', ['nothing.yaml'], /file not found/],
    ['an invalid seed', ['small.yaml', '--seed', 'x'], /--seed x/],
    ['zero seeds', ['small.yaml', '--seeds', '0'], /expected a positive integer/],
    [
      'more threads than concurrent seeds',
      ['small.yaml', '--jobs', String(MAX_SEEDS_IN_FLIGHT + 1)],
      /at most 128/,
    ],
    ['a bare number for a duration', ['small.yaml', '--for', '10'], /a duration such as/],
    ['an empty range', ['small.yaml', '--set', 'explore.keys={min: 5, max: 2}'], /min is greater than max/],
    [
      'an unknown option',
      ['small.yaml', '--set', 'explore.options={preVoet: true}'],
      /did you mean `preVote`/,
    ],
    [
      'a plan whose faults cannot happen',
      [
        'small.yaml',
        '--set',
        'explore={nodes: 2}',
        '--set',
        'nemesis=[{fault: pause, target: n3, after: 0s}]',
      ],
      /explore.faults/,
    ],
  ])('explore starts nothing if given %s', async (_, args, expectedMessage) => {
    plan();
    const run = await faultline('explore', ...args);
    expect(run.exitCode, run.stderr).toBe(254);
    expect(run.stderr).toMatch(expectedMessage);
    expect(existsSync(join(folder, 'results'))).toBe(false);
  });
});
