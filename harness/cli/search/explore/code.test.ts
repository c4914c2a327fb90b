/** The code coverage of `explore` and `merge`, on a server that is compiled here. */
import { execa } from 'execa';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { CampaignReport } from '../../../campaign/report/report.ts';
import { buildFixtures, isInstalled } from '../../../../tracer/client/holds/testing/compile.ts';
import { lockstepAvailability } from '../../../hosts/programs/lockstep/support.ts';
import { faultlineIn } from '../../testing/in-process.ts';

const canRun = (await lockstepAvailability()).available && isInstalled('cc');
const EXPLORE_ARGS = ['explore', 'plan.yaml', '--jobs', '1'];

/** The plan never writes, so the server never calls `put` and `persist`. */
async function createProject(): Promise<string> {
  const cwd = await buildFixtures('chmod 755 . && cc -g -DFIXED -pthread -o server server.c');
  const client = { http: 8080, get: { do: 'GET /', ok: { 404: null } } };
  const system = { nodes: 1, command: './server {data}', client };
  const workload = { name: 'kv', rate: '50/s', ops: { get: 1 } };
  const plan = { system, workload, time: '300ms', seed: 1, explore: { faults: [] } };
  writeFileSync(join(cwd, 'plan.yaml'), JSON.stringify(plan));
  return cwd;
}

describe.runIf(canRun)('the code coverage of a campaign', { tags: ['deep'] }, () => {
  test('the coverage report names the functions that no seed entered, also after a merge of shards', async () => {
    const cwd = await createProject();
    const neverEnteredPattern = /server\.c: no seed entered persist, put$/m;
    for (const shard of ['1', '2']) {
      const { stdout, stderr } = await faultlineIn(
        cwd,
        ...EXPLORE_ARGS,
        '--seeds',
        '2',
        '--shard',
        `${shard}/2`,
        '--out',
        shard,
      );
      expect(stdout, stderr).toMatch(neverEnteredPattern);
    }
    const { stdout } = await faultlineIn(cwd, 'merge', '1', '2', '--out', 'merged');
    expect(stdout).toMatch(neverEnteredPattern);
    const lcov = /merged\/\S+lcov\.info/.exec(stdout)![0];
    expect(readFileSync(join(cwd, lcov), 'utf8')).toMatch(/^FNDA:1,get\n[^]*^FNDA:0,persist$/m);
    if (isInstalled('genhtml'))
      expect((await execa('genhtml', ['-o', 'html', lcov], { cwd })).stdout).toContain('(4 of 6 functions)');
  });

  test('the LCOV file names the sources of this build, although an equal binary was built elsewhere', async () => {
    for (const cwd of [await createProject(), await createProject()]) {
      const { stdout } = await faultlineIn(cwd, ...EXPLORE_ARGS, '--seeds', '1');
      const lcov = readFileSync(join(cwd, /\S+lcov\.info/.exec(stdout)![0]), 'utf8');
      expect(lcov).toContain(`SF:${join(cwd, 'server.c')}\n`);
    }
  });

  test('no coverage is recorded with --no-coverage', async () => {
    const { stdout } = await faultlineIn(
      await createProject(),
      ...EXPLORE_ARGS,
      '--seeds',
      '1',
      '--no-coverage',
      '--json',
    );
    const { tally, code } = JSON.parse(stdout) as CampaignReport;
    expect([tally.seeds, code]).toEqual([1, undefined]);
  });
});
