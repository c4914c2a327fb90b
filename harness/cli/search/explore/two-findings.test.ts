/** A server with a shallow bug that fails every run, and a deeper one that needs a restart. */
import { execaNode } from 'execa';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { lockstepAvailability } from '../../../hosts/programs/lockstep/support.ts';
import type { WhyReport } from '../../../store/why.ts';

const CLI_PATH = fileURLToPath(new URL('../../../../dist/harness/cli/main.js', import.meta.url));
const SOURCE = fileURLToPath(new URL('fixtures/two-bugs.c', import.meta.url));
const SHALLOW = 'log-pattern: n# logged, on line # of node.log: BUG wrong counter';
const DEEP = 'log-pattern: n# logged, on line # of node.log: BUG wrong checksum';
const { available } = await lockstepAvailability();

let folder: string;
const faultline = (...args: string[]) => execaNode(CLI_PATH, args, { cwd: folder, reject: false });

function writePlan(atRestart: 'log' | 'abort'): void {
  const plan = `
host: lockstep
system:
  nodes: 1
  command: ./server {data}/value ${atRestart}
  ready: { port: 8080 }
  client:
    http: 8080
    get: { do: 'GET /{key}', ok: { 200: text, 404: null } }
    put: { do: 'PUT /{key}?{value}', ok: 200 }
workload: { name: kv, clients: 1, keys: 1, rate: 40/s }
nemesis: [{ fault: crash, after: 1200ms, for: 10ms, every: 1h }]
explore: { faults: [crash] }
logPattern: BUG
time: 2s
seed: 1
`;
  writeFileSync(join(folder, 'plan.yaml'), plan);
  writeFileSync(join(folder, 'known.yaml'), JSON.stringify([SHALLOW]));
}

async function why(...args: string[]): Promise<WhyReport> {
  return JSON.parse((await faultline('why', '--json', '--budget', '20m', ...args)).stdout) as WhyReport;
}

describe.skipIf(!available)('a run with two findings', { tags: ['deep'], timeout: 600_000 }, () => {
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'faultline-two-findings-'));
    execFileSync('cc', ['-g', '-o', join(folder, 'server'), SOURCE]);
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  test('is explained for the new one, although the known one of the same check occurs in every run', async () => {
    writePlan('log');
    const { stdout } = await faultline('run', 'plan.yaml', '--known', 'known.yaml');
    expect(stdout).toMatch(/Result: .*wrong checksum/);
    const { finding, timeline, undecided } = await why();
    expect([finding.signature, undecided]).toEqual([DEEP, 0]);
    expect(timeline!.interval!.from.at).toBeGreaterThanOrEqual(1200);
  });

  test('does not date the first by the second, which has ended the run', async () => {
    writePlan('abort');
    await faultline('run', 'plan.yaml', '--known', 'known.yaml');
    expect((await why('--finding', SHALLOW)).timeline!.interval).toBeNull();
  });

  test('gives each a command and its own explanation in a campaign', async () => {
    writePlan('log');
    const { stdout } = await faultline(
      'explore',
      'plan.yaml',
      '--seeds=1',
      '--no-shrink',
      '--reporter=junit=junit.xml',
    );
    expect(stdout).toContain(`--finding '${DEEP}'`);
    const results = readFileSync(join(folder, 'junit.xml'), 'utf8').matchAll(/Result: .*?wrong (\w+)/g);
    expect(Array.from(results, ([, word]) => word).sort()).toEqual(['checksum', 'counter']);
  });
});
