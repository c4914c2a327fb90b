/** What a program finds after a power loss, on each host that has disks. */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { faultlineIn } from '../../harness/cli/testing/in-process.ts';
import { lockstepAvailability } from '../../harness/hosts/programs/lockstep/support.ts';
import { checkSandboxSupport } from '../sandbox/support.ts';

const PROGRAM_PATH = fileURLToPath(new URL('fixtures/power-loss.py', import.meta.url));
const IS_HOST_AVAILABLE = {
  lockstep: (await lockstepAvailability()).available,
  netns:
    (await checkSandboxSupport()).isSupported &&
    existsSync('/dev/fuse') &&
    process.getuid?.() === 0 &&
    process.arch === 'x64',
};

/** Crashes n1 and cuts the power of n2. Returns what each reports after its restart. */
async function reportsAfterRestart(host: string): Promise<readonly { files: object; machine: object }[]> {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-power-loss-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const timing = { for: '100ms', every: '1h' };
  const plan = {
    system: {
      nodes: 2,
      command: ['python3', PROGRAM_PATH, '{ip}', '{data}'],
      marks: { first: 'changed n1', second: 'changed n2' },
      ready: { port: 8080 },
      client: { http: 8080, get: { do: 'GET /{key}', ok: { 404: null } } },
    },
    workload: { name: 'kv', clients: 2, rate: '10/s', ops: { get: 1 } },
    nemesis: [
      { fault: 'crash', target: 'n1', on: 'first', ...timing },
      { fault: 'power-loss', target: 'n2', on: 'second', ...timing },
    ],
    time: host === 'lockstep' ? '3s' : '10s',
  };
  writeFileSync(join(folder, 'plan.yaml'), JSON.stringify(plan));
  const { stdout, stderr } = await faultlineIn(folder, 'run', 'plan.yaml', '--host', host, '--seed', '1');
  return ['n1', 'n2'].map((node) => {
    const log = join(folder, 'results/latest/nodes', node, 'output.log');
    const output = existsSync(log) ? readFileSync(log, 'utf8') : '';
    const [, report] = /left: (.*)/.exec(output) ?? expect.fail(stdout + stderr + output);
    return JSON.parse(report!);
  });
}

test.for(['lockstep', 'netns'] as const)(
  'on host %s, a power loss undoes exactly the unsynced changes and reboots the node, and a crash does neither',
  { tags: ['deep'] },
  async (host, { skip }) => {
    if (!IS_HOST_AVAILABLE[host]) skip();
    const [crashed, lost] = await reportsAfterRestart(host);
    const all = {
      truncated: 'o',
      relinked: 'n',
      'relinked-unsynced': 'n',
      range: 'nn',
      dsync: 'nn',
      unnamed: 'n',
      copied: 'n',
      spliced: 'n',
      sent: 'n',
      aio: 'n',
      'aio-synced': 'n',
      'unnamed-synced': 'n',
    };
    expect(crashed).toEqual({
      files: all,
      machine: { sameBoot: true, uptimeRestarted: false, sharedMemory: ['state'], segment: true },
    });
    expect(lost).toEqual({
      files: {
        ...all,
        'relinked-unsynced': 'o',
        unnamed: '',
        copied: 'o',
        spliced: 'o',
        sent: 'o',
        aio: 'o',
        // FUSE does not tell the disk which range a sync concerns, and the kernel may write back a mapped page early.
        range: host === 'lockstep' ? 'on' : expect.stringMatching(/^.n$/),
        dsync: host === 'lockstep' ? 'on' : 'nn',
      },
      machine: { sameBoot: false, uptimeRestarted: host === 'lockstep', sharedMemory: [], segment: false },
    });
  },
);
