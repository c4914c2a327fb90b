/**
 * End-to-end tests of sharded campaigns and `faultline merge`.
 *
 * @module-tag deep
 */
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { mergedReport } from '../../../campaign/report/merged-report.ts';
import type { MarkSearchResult } from '../../../campaign/search/reach.ts';
import type { CampaignReport } from '../../../campaign/report/report.ts';
import { readTrend } from '../../../campaign/report/trend.ts';
import type { ReportedRun } from '../../../views/ci/outcome.ts';
import { faultlineIn, type CommandResult } from '../../testing/in-process.ts';

let folder: string;
const faultline = (...args: string[]): Promise<CommandResult> => faultlineIn(folder, ...args);

/** A plan whose bug counts two of five nodes as a majority. About every second seed fails. */
const BUGGY_PLAN = `
name: small
system: { name: raft-kv, nodes: 5, bugs: [minority-quorum] }
workload: { name: kv, clients: 10, rate: 400/s, keys: 3, ops: { get: 3, put: 3 } }
nemesis: [{ fault: partition, shape: majority-minority, every: 1500ms, for: 1s, after: 500ms }]
time: 2s
explore: { nodes: 5, clients: [8, 10], rate: 400/s, ops: { get: 3, put: 3 }, keys: 3, opTimeout: 1s }
`;
const EXPLORE_ARGS = [
  'explore',
  'small.yaml',
  '--seed',
  '5',
  '--seeds',
  '4',
  '--keep-going',
  '--no-steer',
  '--jobs',
  '1',
];
const RUN_ARGS = [
  'run',
  'small.yaml',
  '--host',
  'sim',
  '--seed',
  '5',
  '--repeat',
  '3',
  '--set',
  'system.bugs=[]',
];

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'faultline-merge-'));
  writeFileSync(join(folder, 'small.yaml'), BUGGY_PLAN);
  // Disable shrinking: these tests examine only the merge, and shrinking each failure takes a minute.
  const shards = ['1/2', '2/2'].map((shard) => [
    ...EXPLORE_ARGS,
    '--no-shrink',
    '--shard',
    shard,
    '--out',
    `e${shard[0]}`,
  ]);
  for (const shard of shards) await faultline(...shard);
  for (const shard of ['1', '2']) await faultline(...RUN_ARGS, '--shard', `${shard}/2`, '--out', `r${shard}`);
});
afterAll(() => rmSync(folder, { recursive: true }));

interface MergeOutput {
  readonly missing: readonly number[];
  readonly exit: number;
  readonly exploration?: CampaignReport;
  readonly runs?: readonly ReportedRun[];
}
const mergeOutputOf = (run: CommandResult): MergeOutput => {
  expect(run.stdout, run.stderr).toMatch(/^\[/);
  return (JSON.parse(run.stdout) as MergeOutput[])[0]!;
};

describe('an exploration', () => {
  test('merged shards give the same result as a campaign on one machine, and their files are combined', async () => {
    const merged = await faultline(
      'merge',
      'e1',
      'e2',
      '--out',
      'merged',
      '--json',
      '--reporter',
      'junit=j.xml',
    );
    const { exploration, missing } = mergeOutputOf(merged);
    const standaloneRun = await faultline(...EXPLORE_ARGS, '--no-shrink', '--json');
    const unshardedReport = JSON.parse(standaloneRun.stdout) as CampaignReport;
    expect(missing).toEqual([]);
    expect(exploration!.tally).toEqual(unshardedReport.tally);
    expect(exploration!.marks).toEqual(unshardedReport.marks);
    const seeds = ({ failures }: CampaignReport): readonly number[] =>
      failures.flatMap((group) => group.failures.map(({ seed }) => seed)).sort();
    expect(seeds(exploration!)).toEqual(seeds(unshardedReport));
    expect(unshardedReport.tally.invalid).toBeGreaterThan(0);
    expect([merged.exitCode, standaloneRun.exitCode]).toEqual([1, 1]);
    for (const { folder: run } of exploration!.recorded)
      expect(existsSync(join(folder, run, 'history.jsonl'))).toBe(true);
    for (const { plan } of exploration!.failures.flatMap((group) => group.failures))
      expect(plan).toMatch(/^merged/);
    expect(readFileSync(join(folder, 'j.xml'), 'utf8')).toContain(
      `failures="${unshardedReport.failures.length}"`,
    );
  });

  test('merge --trend adds one line for all shards, and none if a shard is missing', async () => {
    const lacking = await faultline('merge', 'e1', '--trend', 'kept/trend.jsonl');
    expect(lacking.stdout).toMatch(/not recorded in kept\/trend.jsonl/);
    await faultline('merge', 'e1', 'e2', '--trend', 'kept/trend.jsonl');
    expect(readTrend(join(folder, 'kept/trend.jsonl'))).toMatchObject([{ plan: 'small', seeds: 4 }]);
  });

  test('merge rejects --trend at once for a file that cannot be written, and for shards of plain runs', async () => {
    const blocked = await faultline(...EXPLORE_ARGS, '--trend', 'small.yaml/trend.jsonl');
    expect([blocked.exitCode, blocked.stdout]).toEqual([254, '']);
    const runs = await faultline('merge', 'r1', 'r2', '--trend', 'runs.jsonl');
    expect([runs.exitCode, runs.stderr]).toEqual([254, expect.stringMatching(/records no coverage/)]);
  });

  test('merging shards keeps the best advice on reaching a coverage mark, and gives it only if no shard reached the mark', async () => {
    const report = mergeOutputOf(await faultline('merge', 'e1', 'e2', '--json')).exploration!;
    const shard = (reached: number, markSearchResults: readonly MarkSearchResult[]): CampaignReport => ({
      ...report,
      marks: [
        { mark: 'rare', hits: reached, seeds: reached },
        { mark: 'never', hits: 0, seeds: 0 },
      ],
      reach: markSearchResults,
    });
    const markSearch = { mark: 'never', by: '--set x=1', seeds: 2, tried: 6 };
    const noWay = ['rare', 'never'].map((mark) => ({ mark, seeds: 0, tried: 0 }));
    expect(mergedReport([shard(0, noWay), shard(1, [markSearch])]).reach).toEqual([markSearch]);
  });

  test("a merge keeps a failure's example seed first in its list, even if another shard has a lower seed", async () => {
    const report = mergeOutputOf(await faultline('merge', 'e1', 'e2', '--json')).exploration!;
    const failingAt = (...seeds: number[]): CampaignReport => {
      const group = { checker: 'linearizable', kind: 'stale read', summary: `of seed ${seeds[0]}` };
      const failures = seeds.map((seed) => ({ seed }));
      return { ...report, failures: [{ ...group, count: seeds.length, failures }] };
    };
    expect(mergedReport([failingAt(7, 9), failingAt(6, 8)]).failures).toMatchObject([
      { summary: 'of seed 7', count: 4, failures: [7, 6, 8, 9].map((seed) => ({ seed })) },
    ]);
  });
});

test.each([
  ['e', 'invalid'],
  ['r', 'valid'],
])(
  'merging the shards %s1 and 2 into a new folder points `latest` at a run that is %s',
  async (name, verdict) => {
    await faultline('merge', `${name}1`, `${name}2`, '--out', `new-${name}`);
    expect(JSON.parse(readFileSync(join(folder, `new-${name}/latest/verdict.json`), 'utf8'))).toMatchObject({
      verdict,
    });
  },
);

describe('runs', () => {
  test('sharded repetitions each run once, and the merge passes when all shards are present', async () => {
    const merged = await faultline('merge', 'r1', 'r2', '--json');
    const { runs, exit } = mergeOutputOf(merged);
    expect(runs!.map(({ seed }) => seed).sort()).toEqual([5, 6, 7]);
    expect([merged.exitCode, exit]).toEqual([0, 0]);
  });

  test('a missing shard fails the merge, also in the JUnit report', async () => {
    const merged = await faultline('merge', 'r2', '--reporter', 'junit=missing.xml');
    expect(merged.exitCode).toBe(2);
    expect(merged.stdout).toMatch(/missing: 1\/2/);
    expect(readFileSync(join(folder, 'missing.xml'), 'utf8')).toMatch(
      /errors="1".*[^]*shard 1\/2 is missing/,
    );
  });

  test('merge rejects a shard of another campaign, and names the setting that differs', async () => {
    await faultline(...RUN_ARGS, '--seed', '6', '--shard', '1/2', '--out', 'other');
    const merged = await faultline('merge', 'other', 'r2');
    expect(merged.exitCode).toBe(2);
    expect(merged.stdout).toMatch(/from a different campaign than the others: seed \d instead of \d/);
  });

  test('merge rejects a duplicate shard, an empty list and a missing folder', async () => {
    cpSync(join(folder, 'r1'), join(folder, 'copy'), { recursive: true });
    const duplicateMerge = await faultline('merge', 'r1', 'copy', 'r2');
    expect([duplicateMerge.exitCode, duplicateMerge.stderr]).toEqual([
      254,
      expect.stringMatching(/shard 1\/2 is given twice/),
    ]);
    const emptyResult = await faultline('merge', 'r1/small');
    expect([emptyResult.exitCode, emptyResult.stderr]).toEqual([254, expect.stringMatching(/no shard in/)]);
    expect((await faultline('merge', 'nowhere')).exitCode).toBe(254);
  });

  test('--shard requires a seed that all shards share', async () => {
    const run = await faultline('run', 'small.yaml', '--shard', '1/2');
    expect([run.exitCode, run.stderr]).toEqual([
      254,
      expect.stringMatching(/give all of them the same --seed/),
    ]);
  });
});
