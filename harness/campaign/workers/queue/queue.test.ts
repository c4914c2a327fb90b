/** End-to-end tests of a campaign on a real Redis server, with worker processes. */
import { execa, type Result } from 'execa';
import { once } from 'node:events';
import {
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  statSync,
  watch,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { lockstepAvailability } from '../../../hosts/programs/lockstep/support.ts';
import type { CampaignReport } from '../../report/report.ts';
import { hasRedis, needsRedis, startRedis, type TestServer } from './testing/redis-server.ts';

const { available } = await lockstepAvailability();
const cliPath = fileURLToPath(new URL('../../../../dist/harness/cli/main.js', import.meta.url));
const BUGGY_PLAN = `
name: small
system: { name: raft-kv, nodes: 5, bugs: [minority-quorum] }
workload: { name: kv, clients: 10, rate: 400/s, keys: 3, ops: { get: 3, put: 3 } }
nemesis: [{ fault: partition, shape: majority-minority, every: 1500ms, for: 1s, after: 500ms }]
time: 2s
seed: 5
explore: { nodes: 5, clients: [8, 10], rate: 400/s, ops: { get: 3, put: 3 }, keys: 3, opTimeout: 1s }
`;

const OWN_FILES = {
  'own.yaml': `extends: ./small.yaml
name: own
workload: { name: ./register.mjs }
nemesis: [{ fault: ./split.mjs, every: 1500ms, after: 500ms }]
explore: { faults: [] }`,
  'split.mjs': `export default async function ({ inject, sleep }) {
  await inject({ fault: 'partition', shape: 'majority-minority' });
  await sleep('1s');
}`,
  'register.mjs': `export const workload = {
  functions: { get: 1, put: 1 },
  model: 'kv',
  generator({ drawFunction }) {
    let count = 0;
    const put = () => ({ f: 'put', key: 'k1', value: String(++count) });
    return { next: () => (drawFunction() === 'get' ? { f: 'get', key: 'k1' } : put()), final: () => [] };
  },
};`,
};

/** A server that forgets every write, and that needs a file from above the plan's folder. */
const PROGRAM_FILES = {
  'forget.mjs': 'export const status = (method) => (method === "PUT" ? 204 : 404);',
  'app/server.mjs': `import { createServer } from 'node:http';
import { status } from '../forget.mjs';
createServer((request, response) => response.writeHead(status(request.method)).end()).listen(8080);`,
  'app/plan.yaml': `system:
  nodes: 1
  command: node server.mjs
  client:
    http: 8080
    get: { do: 'GET /kv/{key}', ok: { 200: text, 404: null } }
    put: { do: 'PUT /kv/{key}', body: '{value}', ok: 204 }
workload: { name: kv, clients: 1, keys: 1, rate: 20/s }
explore: { faults: [], clients: 1, keys: 1, rate: 20/s, ops: { get: 1, put: 1 } }
time: 1s
seed: 1`,
};

describe.skipIf(!hasRedis)(needsRedis, { tags: ['deep'] }, () => {
  let folder: string;
  let server: TestServer;
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'faultline-queue-'));
    writeFileSync(join(folder, 'small.yaml'), BUGGY_PLAN);
    server = await startRedis(folder);
  });
  afterAll(async () => {
    await server.end();
    rmSync(folder, { recursive: true });
  });

  const start = (...args: string[]) =>
    execa(process.execPath, [cliPath, ...args], {
      cwd: folder,
      reject: false,
      env: { NO_COLOR: '1', FAULTLINE_QUEUE: server.url },
    });
  const reportIn = (run: Result): CampaignReport => {
    expect(run.stdout, String(run.stderr)).toMatch(/^\{/);
    return JSON.parse(String(run.stdout)) as CampaignReport;
  };
  const EXPLORE = ['explore', 'small.yaml', '--seeds', '9', '--keep-going', '--json'];

  test('workers find the same failures as one machine, and explore receives the folder of a failing run and shrinks it', async () => {
    const worker = start('worker', '--jobs', '1');
    const exploreProcess = await start(...EXPLORE);
    worker.kill('SIGTERM');
    expect((await worker).stdout).toMatch(/9 seeds run/);
    const report = reportIn(exploreProcess);
    const localReport = reportIn(
      await execa(process.execPath, [cliPath, ...EXPLORE, '--no-shrink'], { cwd: folder, reject: false }),
    );
    expect({ ...report.tally, virtual: 0 }).toEqual({ ...localReport.tally, virtual: 0 });
    expect(report.marks).toEqual(localReport.marks);
    const [{ seed, folder: recorded, confirmed }] = report.recorded as [CampaignReport['recorded'][number]];
    expect(confirmed).toBe(true);
    const saved = report.failures
      .flatMap((group) => group.failures)
      .find((failure) => failure.seed === seed)!;
    await start('run', saved.plan!, '--out', 'again');
    const history = (run: string): string => readFileSync(join(folder, run, 'history.jsonl'), 'utf8');
    expect(history('again/latest') === history(recorded)).toBe(true);
    expect(exploreProcess.stderr).toMatch(/to run again: +.*results\/small-shrunk/);
    expect(existsSync(join(folder, 'results/small-shrunk'))).toBe(true);
  });

  test('a worker runs a procedure and a workload from its copy of the project, and returns runs that replay without it', async () => {
    const copy = join(folder, 'modules');
    mkdirSync(copy);
    for (const project of [folder, copy])
      for (const [name, text] of Object.entries(OWN_FILES)) writeFileSync(join(project, name), text);
    const worker = start('worker', '--jobs', '1', '--allow-modules', copy);
    const search = await start(
      'explore',
      'own.yaml',
      '--seeds',
      '20',
      '--json',
      '--no-shrink',
      '--out',
      'own',
    );
    worker.kill('SIGTERM');
    await worker;
    rmSync(copy, { recursive: true });

    const [{ folder: recorded }] = reportIn(search).recorded as [CampaignReport['recorded'][number]];
    expect((await start('replay', recorded)).stdout).toMatch(/identical/);
    expect(readFileSync(join(folder, recorded, 'plan.yaml'), 'utf8')).toContain('../../../split.mjs');
  });

  test.for(available ? ['sim', 'lockstep'] : ['sim'])(
    'on %s, a worker shrinks the failure of a program in its own copy of the project, and both runs replay without that copy',
    async (host) => {
      const own = join(folder, host, 'own');
      const copy = join(folder, host, 'worker/copy');
      for (const project of [own, copy]) {
        mkdirSync(join(project, 'app'), { recursive: true });
        for (const [name, text] of Object.entries(PROGRAM_FILES)) writeFileSync(join(project, name), text);
      }
      const inProject = (...args: string[]) =>
        execa(process.execPath, [cliPath, ...args], { cwd: own, reject: false, all: true });
      const worker = start('worker', '--jobs', '1', '--allow-programs', copy);
      const search = await inProject(
        'explore',
        'app/plan.yaml',
        '--host',
        host,
        '--seeds',
        '1',
        '--queue',
        server.url,
      );
      worker.kill('SIGTERM');
      await worker;
      rmSync(copy, { recursive: true });

      expect(search.exitCode, search.all).toBe(1);
      const runs = globSync('results/*/*/verdict.json', { cwd: own }).map(dirname);
      expect(runs.toSorted().map(dirname), search.all).toEqual(['results/plan-shrunk', 'results/plan']);
      for (const run of runs) expect((await inProject('replay', run)).all).toMatch(/identical/);
    },
  );

  test.runIf(available)(
    'a worker runs the seeds of exec in its copy of the project, unless that copy differs, and returns recordings that replay',
    async () => {
      const copy = join(folder, 'copy');
      mkdirSync(copy);
      for (const project of [folder, copy]) writeFileSync(join(project, 'check.sh'), 'echo broken; exit 3\n');
      const worker = start('worker', '--jobs', '1', '--allow-programs', copy);
      const exec = () =>
        start('exec', '--seeds', '2', '--json', '--no-shrink', '--queue', '--', 'sh', 'check.sh');
      const found = await exec();
      writeFileSync(join(folder, 'check.sh'), 'exit 4\n');
      const stale = await exec();
      worker.kill('SIGTERM');
      expect((await worker).stdout).toMatch(/joined/);
      expect(found.exitCode, found.stderr).toBe(1);
      const { findings } = JSON.parse(found.stdout) as { findings: { output: string }[] };
      expect(findings).toMatchObject([{ seeds: [1, 2], reproduced: true }]);
      expect(readFileSync(join(folder, findings[0]!.output), 'utf8')).toBe('broken\n');
      expect([stale.exitCode, stale.stderr]).toEqual([
        255,
        expect.stringContaining('another version of check.sh'),
      ]);
    },
  );

  test('a campaign is not resumed with a changed plan', async () => {
    const runs = join(folder, 'results/small');
    rmSync(runs, { recursive: true, force: true });
    const exploreProcess = start('explore', 'small.yaml', '--seeds', '9', '--no-steer');
    await new Promise((resolve) => exploreProcess.stdout.once('data', resolve));
    // The campaign can be resumed once its journal has a header, which is written after its folder is created.
    const hasJournal = (): boolean =>
      existsSync(runs) &&
      readdirSync(runs).some(
        (run) => statSync(join(runs, run, 'campaign.jsonl'), { throwIfNoEntry: false })?.size,
      );
    await vi.waitUntil(hasJournal, { timeout: 120_000 });
    exploreProcess.kill('SIGINT');
    await exploreProcess;
    const other = await start('explore', 'small.yaml', '--no-steer', '--resume', '--time', '3s');
    expect([other.exitCode, other.stderr]).toEqual([
      254,
      expect.stringMatching(/belongs to a different campaign: the plan’s text is \w+, and \w+ when it began/),
    ]);
  });

  test('a seed whose queue worker is stopped three times is retried, and its next result is used', async () => {
    const correct = ['--set', 'system.bugs=[]', '--out', 'handed-over'];
    const exploreProcess = start(
      'explore',
      'small.yaml',
      '--host',
      'process',
      '--seeds',
      '1',
      '--json',
      ...correct,
    );
    // Stop a worker three times, which is as many attempts as a job has.
    for (let stops = 0; stops < 3; stops++) {
      const scratch = mkdtempSync(join(folder, 'tmp-'));
      const watcher = watch(scratch);
      const stopped = execa(process.execPath, [cliPath, 'worker', '--queue', server.url], {
        reject: false,
        env: { TMPDIR: scratch },
      });
      await once(watcher, 'change');
      watcher.close();
      stopped.kill('SIGTERM');
      expect((await stopped).stdout).toMatch(/0 seeds run/);
    }
    const last = start('worker');
    const report = reportIn(await exploreProcess);
    last.kill('SIGTERM');
    expect((await last).stdout).toMatch(/1 seed run/);
    expect(report.failures).toEqual([]);
    expect(report.tally).toMatchObject({ seeds: 1, crashed: 0 });
  });

  test('without a worker, explore explains how to start one and ends at --for without passing', async () => {
    const files = ['--out', 'unattended', '--trend', 'trend.jsonl'];
    const exploreProcess = await start('explore', 'small.yaml', '--for', '6s', '--json', ...files);
    expect(exploreProcess.stderr).toMatch(/0 seeds · no worker: .* worker --queue redis:/);
    expect(exploreProcess.stderr).toContain('no seed ran');
    expect(existsSync(join(folder, 'trend.jsonl'))).toBe(false);
    expect([exploreProcess.exitCode, reportIn(exploreProcess).tally.seeds]).toEqual([2, 0]);
  });

  test('when --for expires, a running seed finishes and queued seeds do not start', async () => {
    const worker = start('worker');
    await once(worker.stdout, 'data');
    const correct = ['--set', 'system.bugs=[]', '--time', '8s', '--out', 'timed'];
    const exploreProcess = await start(
      'explore',
      'small.yaml',
      '--host',
      'process',
      '--for',
      '5s',
      '--json',
      ...correct,
    );
    worker.kill('SIGTERM');
    expect((await worker).stdout).toMatch(/^1 seed run/m);
    expect(reportIn(exploreProcess).tally).toMatchObject({ seeds: 1, crashed: 0 });
  });

  test('a queue URL with a database number that the server lacks is rejected', async () => {
    const run = await start('worker', '--idle', '1s', '--queue', `${server.url}/99`);
    expect([run.exitCode, run.stderr]).toEqual([255, expect.stringMatching(/no database with that number/)]);
  });

  test('using TLS with a server that lacks it gives an error that names the scheme', async () => {
    const run = await start('worker', '--queue', server.url.replace('redis:', 'rediss:'));
    expect([run.exitCode, run.stderr]).toEqual([255, expect.stringContaining('use redis:// instead')]);
  });

  test.each(['/', '?', '#', '%'])(
    'a password with an unescaped %s is rejected and not printed',
    async (sign) => {
      const run = await start('worker', '--queue', server.url.replace('//', `//:top${sign}secret@`));
      expect([run.exitCode, run.stderr]).toEqual([254, expect.stringContaining(encodeURIComponent(sign))]);
      expect(run.stderr).not.toContain('secret');
    },
  );

  test('a queue server that is out of memory is reported', async () => {
    const full = await startRedis(folder, '--maxmemory', '1mb');
    const run = await start('explore', 'small.yaml', '--seeds', '1', '--queue', full.url);
    await full.end();
    expect([run.exitCode, run.stderr]).toEqual([255, expect.stringMatching(/the server is out of memory/)]);
  });
});
