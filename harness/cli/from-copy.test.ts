/** Runs that start from a copy of a prepared cluster, through the built command. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { lockstepAvailability } from '../hosts/programs/lockstep/support.ts';
import { smallStore } from './testing/small-store.ts';

const { available } = await lockstepAvailability();
const EXPLORE_MOMENTS_ARGS = [
  'explore',
  'plan.yaml',
  '--moments',
  '--loses',
  'nothing',
  '--no-shrink',
  '--seed',
  '1',
];
const PLAN = { time: '1500ms', checks: ['set'] };

function createProject() {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-copy-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

describe.runIf(available)('explore --moments', { tags: ['deep'] }, () => {
  test('explore --moments initializes the cluster once and copies it for each seed, and a finding replays exactly', async () => {
    const out = createProject();
    const log = join(out, 'steps');
    const system = {
      setup: ['sh', '-c', `echo setup $(date -u +%Y) >>${log}; echo [] >set`],
      prepare: { command: ['sh', '-c', `echo prepare >>${log}`] },
    };
    const faultline = smallStore({ isBuggy: true, plan: PLAN, system });
    const { stdout, all } = await faultline(
      ...EXPLORE_MOMENTS_ARGS,
      '--host',
      'lockstep',
      '--share-files',
      '--out',
      out,
    );

    expect(stdout, all).toContain('lost element');
    // The second run of the finding prepares a cluster too, but writes to a copy of the log.
    // One more run starts from nothing, to see whether the finding needs the copy.
    expect(readFileSync(log, 'utf8')).toBe('setup 2029\nprepare\nsetup 2030\nprepare\n');
    expect(readdirSync(out).filter((name) => name.startsWith('.'))).toEqual([]);
    const replayed = await faultline('replay', / replay (\S+)/.exec(stdout)![1]!, '--out', 'again');
    expect(replayed.stdout, replayed.all).toMatch(/identical, byte for byte$/);
  });

  test('explore --moments initializes the cluster for each seed if the program cannot start from a copy', async () => {
    const startOnceScript = 'mkdir started && exec "$0" -e "$1" "$2"';
    const server = `require('http').createServer((_, r) => r.end('[]')).listen(8080, process.argv[1])`;
    const faultline = smallStore({
      plan: { ...PLAN, workload: { name: 'set', keys: 1, rate: '20/s', ops: { read: 1 } } },
      system: { command: ['sh', '-c', startOnceScript, process.execPath, server, '{ip}'] },
    });
    const { stdout, all } = await faultline(...EXPLORE_MOMENTS_ARGS, '--seeds', '1');

    expect(stdout, all).toContain('each run sets up its own cluster');
    expect(stdout).toContain('the first run showed');
  });
});

describe.runIf(available)('fromCopy', { tags: ['deep'] }, () => {
  test('the preparation signs a request with the date that the server has', async () => {
    const server = `require('http').createServer(({ headers }, response) => {
      const today = new Date().toISOString().slice(0, 10).replaceAll('-', '');
      if (!(headers['x-amz-date'] ?? today).startsWith(today)) response.statusCode = 403;
      response.end('[]');
    }).listen(8080, process.argv[1])`;
    const faultline = smallStore({
      plan: { ...PLAN, fromCopy: true, workload: { name: 'set', keys: 1, rate: '20/s', ops: { read: 1 } } },
      system: {
        command: [process.execPath, '-e', server, '{ip}'],
        prepare: { http: 'PUT :8080/bucket', aws: { service: 's3', accessKey: 'a', secretKey: 'b' } },
      },
    });
    const { all } = await faultline('run', 'plan.yaml', '--host', 'lockstep', '--seed', '1');

    expect(all).not.toContain('403');
    expect(all).toMatch(/ \d+ operations/);
  });
});
