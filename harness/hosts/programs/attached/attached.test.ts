/** `system.at` through the CLI, against a store that the test starts. */
import { execaSync } from 'execa';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { FaultLog } from '../../../../checkers/run/faults.ts';
import type { Op } from '../../../../history/op.ts';
import { readProcessState } from '../../../../platform/os/process-table.ts';
import { pidsWithArgument } from '../../../../platform/os/testing/proc.ts';
import { TEST_SECRET, AttachedTestProject, untilListening, POLL_OPTIONS } from './testing/site.ts';
import { freePort } from '../../../../testing/ports.ts';

const STORE_PATH = join(import.meta.dirname, 'fixtures', 'store.mjs');
const shellCommand = (script: string): string[] => ['sh', '-c', script];
const singleFault = (fault: string, fields: object = {}) => ({
  fault,
  after: '300ms',
  for: '200ms',
  every: '1m',
  ...fields,
});
const PAUSE_COMMANDS = {
  start: shellCommand('kill -STOP $(cat pid)'),
  stop: shellCommand('kill -CONT $(cat pid)'),
};

async function startStore() {
  const site = new AttachedTestProject();
  const port = await freePort();
  const start = `'${process.execPath}' '${STORE_PATH}' '${site.folder}' ${port} "$SECRET" >/dev/null 2>&1 &`;
  execaSync('sh', ['-c', start], { env: { SECRET: TEST_SECRET } });
  onTestFinished(() =>
    pidsWithArgument(`${STORE_PATH}\0${site.folder}`).forEach((pid) => process.kill(pid, 'SIGKILL')),
  );
  await untilListening(port);
  const system = {
    at: { db: `127.0.0.1:${port}` },
    tls: { ca: 'cert.pem' },
    login: { token: '${SECRET}' },
    ready: { http: 'PUT :443/ready', within: '1s' },
    client: {
      http: 443,
      get: { do: 'GET /{key}', ok: { 200: 'text', 404: null } },
      put: { do: 'PUT /{key}', body: '{value}', ok: 204 },
    },
  };
  return { site, system, start };
}

test(
  'on running servers, a second run ignores old data, no secret is recorded, and a replay needs confirmation',
  { tags: ['deep'] },
  async () => {
    const { site, system } = await startStore();
    const first = await site.run(system);
    expect(first.exitCode, first.all).toBe(0);
    const [, prefix = ''] = /"prefix":"(\w+)"/.exec(site.readRunFiles()) ?? [];
    expect(site.read('data')).toContain(`/${prefix}k1`);
    expect(site.readRunFiles()).toContain('exits of nodes are not visible');
    expect(site.readRunFiles()).not.toContain(TEST_SECRET);

    const stored = site.read('data');
    const refused = await site.faultline(['replay', 'out/latest', '--out', 'out']);
    expect(refused).toMatchObject({
      exitCode: 254,
      all: expect.stringMatching(/connects to 127\.0\.0\.1[^]*\$\{SECRET\}[^]*--yes/),
    });
    expect(site.read('data')).toBe(stored);

    const second = await site.faultline(['replay', 'out/latest', '--out', 'out', '--yes']);
    expect(second.exitCode, second.all).toBe(0);
    expect(site.read('data').slice(stored.length)).not.toContain(prefix);
  },
);

test(
  'a wrong token, a missing variable and an untrusted certificate are reported without printing the secret',
  { tags: ['deep'] },
  async () => {
    const { site, system } = await startStore();
    const wrongSecretRun = await site.run(system, {}, { SECRET: 'wrong-secret' });
    expect(wrongSecretRun.all).toMatch(/cannot use db at .*401: unknown: Bearer \*\*\*/);
    const unchecked = await site.run(
      { ...system, ready: undefined },
      { settle: '1s' },
      { SECRET: 'wrong-secret' },
    );
    expect(unchecked.exitCode, unchecked.all).toBe(2);
    expect(site.readRunFiles()).toContain('Bearer ***');
    expect(wrongSecretRun.all + unchecked.all + site.readRunFiles()).not.toContain('wrong-secret');
    expect((await site.run(system, {}, { SECRET: undefined })).all).toContain('environment variable SECRET');
    expect((await site.run({ ...system, tls: true })).all).toMatch(/self.signed certificate/);
    expect((await site.run({ ...system, tls: { ca: 'cert.pem', name: 'other.test' } })).all).toContain(
      'other.test',
    );
  },
);

test('a fault on running servers counts only if its effect is observed', { tags: ['deep'] }, async () => {
  const { site, system, start } = await startStore();
  const partition = {
    start: 'touch cut-{from}-{to}',
    stop: 'rm -f cut-{from}-{to}',
    seen: 'test -e cut-{from}-{to}',
  };
  const working = [
    ['pause', PAUSE_COMMANDS, {}],
    ['crash', { start: shellCommand('kill -KILL $(cat pid)'), stop: shellCommand(start) }, {}],
    ['partition', partition, { shape: 'clients' }],
  ] as const;
  for (const [fault, commands, fields] of working) {
    const { exitCode, all } = await site.run(
      { ...system, faults: { [fault]: commands } },
      { nemesis: [singleFault(fault, fields)], time: '3s' },
    );
    expect(exitCode, all).toBe(0);
    expect(all).toContain('1 fault observed');
  }
  expect(existsSync(join(site.folder, 'cut-clients-db'))).toBe(false);

  const idle = await site.run(
    { ...system, faults: { crash: { start: 'true', stop: 'touch undone' } } },
    { nemesis: [singleFault('crash')], time: '3s' },
  );
  expect(idle.exitCode, idle.all).toBe(2);
  expect(site.readRunFiles()).toContain('the effect of the crash of db did not appear');
  expect(existsSync(join(site.folder, 'undone'))).toBe(true);
});

test(
  "a fault's start time is when its command ran, not when its effect was confirmed",
  { tags: ['deep'] },
  async () => {
    const { site, system } = await startStore();
    await site.run(
      { ...system, faults: { pause: PAUSE_COMMANDS } },
      { nemesis: [singleFault('pause')], time: '3s' },
    );
    const ops = site
      .read('out/latest/history.jsonl')
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as Op);
    const log = new FaultLog();
    for (const op of ops) log.push(op);
    const { index, started } = log.faults[0]!;
    const confirmed = ops.find(({ f, type }) => f === 'pause.start' && type === 'ok')!;
    // The confirmation waits 1.5 s for a response.
    expect(confirmed.time - started!.time).toBeGreaterThan(1e9);
    expect(started!.index).toBeGreaterThan(index);
    expect(ops[started!.index - 1]!.time).toBeLessThanOrEqual(started!.time);
    expect(ops[started!.index]!.time).toBeGreaterThanOrEqual(started!.time);
  },
);

test(
  'a fault on running servers is undone even if the harness is killed with SIGKILL',
  { tags: ['deep'] },
  async () => {
    const { site, system } = await startStore();
    const running = site.run(
      { ...system, faults: { pause: PAUSE_COMMANDS } },
      { nemesis: [singleFault('pause', { for: '5m', every: '10m' })], time: '10m' },
    );
    const state = (): string | undefined => readProcessState(Number(site.read('pid')));
    await vi.waitUntil(() => state() === 'T', POLL_OPTIONS).finally(() => running.kill('SIGKILL'));
    await expect.poll(state, POLL_OPTIONS).toMatch(/[SR]/);
  },
);

/** A client program behind a wrapper. It answers `init` and one operation, and then blocks. */
function stuckClient(site: AttachedTestProject) {
  const mark = join(site.folder, 'stuck');
  const answer = `read -r _; echo '{"id":1,"type":"ok"}'; read -r _; echo '{"id":2,"type":"ok","value":'$$'}'`;
  const program = ['sh', '-c', `${answer}; sh -c ': > "$0"; sleep 600; :' "$0"; :`, mark];
  onTestFinished(() => pidsWithArgument(mark).forEach((pid) => process.kill(pid, 'SIGKILL')));
  return { mark, system: { at: { n1: '127.0.0.1:1' }, client: { program, operations: ['generate'] } } };
}

test.for(['ends', 'is killed'])(
  'no process of a client program remains when Faultline %s',
  { tags: ['deep'] },
  async (endKind) => {
    const site = new AttachedTestProject();
    const { mark, system } = stuckClient(site);
    const workload = { name: 'unique-ids', clients: 1, opTimeout: '1s' };
    const run = site.run(system, { workload, time: endKind === 'ends' ? '1s' : '10m', settle: '1s' });
    await expect.poll(() => existsSync(mark)).toBe(true);
    if (endKind !== 'ends') run.kill('SIGKILL');
    await run;
    await expect.poll(() => pidsWithArgument(mark)).toEqual([]);
  },
);

test('explore runs one seed at a time on running servers', { tags: ['deep'] }, async () => {
  const { site, system } = await startStore();
  await site.run(system);
  const { all } = await site.faultline([
    'explore',
    'plan.yaml',
    '--jobs',
    '2',
    '--seeds',
    '1',
    '--out',
    'out',
  ]);
  expect(all).toContain('1 at a time');
});
