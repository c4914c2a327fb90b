/** The faults of a cloud network do what docs/reference/faults.md says, as seen from inside a node. */
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { temporaryFolder } from '../../../testing/temporary-folder.ts';
import { faultlineIn } from '../../cli/testing/in-process.ts';
import { availableHosts } from './testing/probe-run.ts';

const available = await availableHosts();
const parent = temporaryFolder('faultline-cloud-');
const PROGRAM = readFileSync(join(import.meta.dirname, 'fixtures/cloud.mjs'));
const BOTH_WAYS = ['n1-n2'];

async function run(host: string, schedule: readonly object[], time = '6s') {
  const folder = mkdtempSync(join(parent, 'run-'));
  const client = {
    http: 8080,
    get: { do: 'GET /{key}', ok: { 200: 'text', 404: null } },
    put: { do: 'PUT /{key}/{value}', ok: 200 },
    refused: 503,
  };
  const plan = {
    system: { nodes: 2, command: 'node cloud.mjs {node} {ip} {data}', client },
    workload: { name: 'kv', clients: 1, rate: '10/s' },

    schedule: schedule.map((fault) => ({ at: '2s', for: '2s', ...fault })),
    time,
    host,
  };
  writeFileSync(join(folder, 'cloud.mjs'), PROGRAM);
  writeFileSync(join(folder, 'plan.yaml'), JSON.stringify(plan));
  const result = await faultlineIn(folder, 'run', 'plan.yaml', '--seed', '1');

  const read = (file: string): string[] =>
    readFileSync(join(folder, 'results/latest', file), 'utf8')
      .trim()
      .split('\n');
  const seen = (subject: string, node = 'n2'): string[] =>
    read(`nodes/${node}/output.log`).flatMap(
      (line) => new RegExp(`(?:^|\\s)${subject} (\\S+)$`).exec(line)?.[1] ?? [],
    );
  return { ...result, all: result.stdout + result.stderr, folder, seen, read };
}

describe.for(['sim', 'lockstep', 'netns'] as const)('on host %s', (host) => {
  const options = { skip: !available.includes(host), tags: ['deep'] };

  test('a node that moves keeps its name, and clients follow it', options, async () => {
    const { exitCode, all, seen, read } = await run(
      host,
      [{ fault: 'move', nodes: ['n1'], for: '500ms' }],
      '8s',
    );
    expect(exitCode, all).toBe(0);
    const addresses = seen('start', 'n1');
    expect(new Set(addresses).size).toBe(2);
    expect(seen('name')).toEqual(addresses);
    expect([seen('first-address').at(-1), seen('dial-7000').at(-1)]).toEqual(['silent', 'ok']);
    expect(read('history.jsonl').findLast((line) => /"process":\d.*"node":"n1"/.test(line))).toContain(
      '"ok"',
    );
  });

  test('a cut follows a node that moves', options, async () => {
    const { exitCode, all, seen } = await run(
      host,
      [
        { fault: 'partition', links: BOTH_WAYS, port: 7000, for: '7s' },
        { fault: 'move', nodes: ['n1'], at: '3s', for: '100ms' },
      ],
      '11s',
    );
    expect(exitCode, all).toBe(0);
    expect(seen('dial-7001').at(-1)).toBe('ok');
    expect(seen('dial-7000')).toEqual(['ok', 'silent', 'ok']);
  });

  test("`dns` fails the lookups of other nodes' names only", options, async () => {
    const { exitCode, all, seen } = await run(host, [{ fault: 'dns', nodes: ['n2'] }]);
    expect(exitCode, all).toBe(0);
    const [address] = seen('start', 'n1');
    expect(seen('name')).toEqual([address, 'EAI_AGAIN', address]);
    expect([seen('own-name'), seen('kept')]).toEqual([seen('start'), ['ok']]);
  });

  test('forgotten connections stay silent, new ones work, and keepalive notices', options, async () => {
    const { exitCode, all, seen } = await run(
      host,
      [{ fault: 'partition', links: ['n1>n2'], mode: 'forget' }],
      '16s',
    );
    expect(exitCode, all).toBe(0);
    expect([seen('kept'), seen('idle')]).toEqual([['ok', 'silent'], ['closed']]);
    expect(seen('dial-7000')).toEqual(['ok', 'silent', 'ok']);
  });

  test.for([
    { fault: 'partition' },
    { fault: 'partition', mode: 'forget' },
    { fault: 'partition', mode: 'reset' },
    { fault: 'delay', delay: '1s' },
    { fault: 'packet', loss: '100%' },
  ])('%j with `port` spares the other ports', options, async (fault) => {
    const { exitCode, all, seen } = await run(host, [{ ...fault, links: BOTH_WAYS, port: 7001 }]);
    expect(exitCode, all).toBe(0);
    expect([seen('dial-7000'), seen('kept')]).toEqual([['ok'], ['ok']]);
    // A lost segment is only a delay of 200 ms on `lockstep`.
    if (host !== 'lockstep' || fault.fault !== 'packet') expect(seen('dial-7001').length).toBeGreaterThan(2);
    expect(seen('dial-7001').at(-1)).toBe('ok');
  });

  if (host !== 'netns')
    test('a run with these faults replays exactly', options, async () => {
      const { folder } = await run(host, [
        { fault: 'dns', nodes: ['n2'], at: '1s', for: '1s' },
        { fault: 'partition', links: BOTH_WAYS, mode: 'forget', port: 7000 },
        { fault: 'move', nodes: ['n1'], at: '3s', for: '100ms' },
      ]);
      const { exitCode, stdout } = await faultlineIn(folder, 'replay');
      expect([exitCode, stdout]).toEqual([0, expect.stringMatching(/identical|same history|exactly/)]);
    });
});

test(
  'a cut of a port that nothing uses has no effect, so the run is unknown',
  { tags: ['deep'] },
  async () => {
    expect((await run('sim', [{ fault: 'partition', links: BOTH_WAYS, port: 7002 }])).exitCode).toBe(2);
  },
);

test.for([
  [{ fault: 'move', nodes: ['n1'] }, 'fault `move`'],
  [{ fault: 'dns', nodes: ['n1'] }, 'fault `dns`'],
  [{ fault: 'partition', links: BOTH_WAYS, mode: 'forget' }, 'mode `forget`'],
  [{ fault: 'delay', links: BOTH_WAYS, delay: '1s', port: 7000 }, '`port` on a fault'],
] as const)('another host refuses %j by name', async ([fault, words]) => {
  const folder = mkdtempSync(join(parent, 'refused-'));
  const plan = {
    system: 'raft-kv',
    workload: 'kv',
    host: 'process',
    schedule: [{ at: '1s', for: '1s', ...fault }],
  };
  writeFileSync(join(folder, 'plan.yaml'), JSON.stringify(plan));
  const { stdout, stderr } = await faultlineIn(folder, 'validate', 'plan.yaml');
  expect(stdout + stderr).toContain(`host \`process\` does not support ${words}`);
});
