/** @module-tag deep */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { smallStore } from '../../../cli/testing/small-store.ts';
import { availableHosts } from '../../probe/testing/probe-run.ts';

const available = await availableHosts();
const SERVER = join(import.meta.dirname, 'fixtures/localhost.py');
const LAUNCHER = join(import.meta.dirname, 'fixtures/launcher.py');
const REFUSAL = /n2 could not connect to port 8080 of n1, where the server listens only on\s+localhost/;

describe.each(['lockstep', 'netns'] as const)('on %s', (host) => {
  async function run(serverArguments: string, system: object = {}, plan: object = {}) {
    const faultline = smallStore({
      system: {
        nodes: 1,
        command: `python3 -Su ${SERVER} {data} ${serverArguments}`,
        client: {
          to: 'n1',
          http: 8080,
          get: { do: 'GET /{key}', ok: { 200: 'text', 404: null } },
          put: { do: 'PUT /{key}', body: '{value}', ok: 200 },
        },
        ready: { port: 8080 },
        ...system,
      },
      plan: {
        host,
        seed: 1,
        time: '2s',
        workload: { name: 'kv', keys: 1, clients: 2, rate: '30/s', ops: { get: 1, put: 1 } },
        require: { okOps: 1 },
        nemesis: [],
        ...plan,
      },
    });
    const { cwd, all, exitCode } = await faultline('run', 'plan.yaml');
    const read = (file: string): string => readFileSync(join(cwd, 'results/latest', file), 'utf8');
    const served = (): readonly string[] => [...new Set(read('nodes/n1/output.log').match(/served .*/g))];
    return { all, exitCode, read, served };
  }
  const onHost = test.runIf(available.includes(host));

  onHost.each([
    ['127.0.0.1', 'served on 127.0.0.1 from localhost as localhost:8080'],
    ['127.0.0.2', 'served on 127.0.0.2 from localhost as localhost:8080'],
    ['::1', 'served on ::1 from localhost as localhost:8080'],
    ['{ip},127.0.0.1', 'served on 10.9.0.1 from elsewhere as 10.9.0.1:8080'],
    ['0.0.0.0,::1', 'served on 10.9.0.1 from elsewhere as 10.9.0.1:8080'],
  ])('clients reach a server on %s, also after a crash', async (addresses, line) => {
    const nemesis = [{ fault: 'crash', after: '300ms', every: '10s', for: '200ms' }];
    const { all, exitCode, served } = await run(`${addresses} none`, {}, { nemesis });

    expect(exitCode, all).toBe(0);
    expect(served()).toEqual([line]);
  });

  // The first server has data of its own, so a client that reached it would lose writes.
  const local = `python3 -Su ${SERVER} $(mktemp -d -p {data}) 127.0.0.1 none`;
  const final = (address: string): string => `python3 -Su ${SERVER} {data} ${address} none`;
  const shell = (script: string): object => ({ command: ['sh', '-c', script] });

  onHost.each([
    ['a background job', shell(`${local} & sleep 7; kill $!; wait; exec ${final('0.0.0.0')}`)],
    ['a daemon', shell(`(${local} & echo $! >pid); sleep 7; kill $(cat pid); sleep 1; ${final('0.0.0.0')}`)],
    ['the child of a script in Python', { command: ['python3', '-S', LAUNCHER, local, final('0.0.0.0')] }],
    ['a short foreground command', shell(`timeout 2 ${local}; ${final('0.0.0.0')}`)],
  ])('clients never reach a server that is set up on localhost as %s', async (_, system) => {
    const nemesis = [{ fault: 'crash', after: '300ms', every: '30s', for: '200ms' }];
    const { all, exitCode, served } = await run('', system, { nemesis });

    expect(exitCode, all).toBe(0);
    expect(served()).toEqual(['served on 10.9.0.1 from elsewhere as 10.9.0.1:8080']);
  });

  onHost.each([
    ['during the run', 0],
    ['after the run', 9],
  ])(
    'the run begins again if a long setup that cannot be seen gives way to the real server %s',
    async (_, pause) => {
      const script = `timeout 6.5 ${local}; sleep ${pause}; exec ${final('0.0.0.0')}`;
      const { all, exitCode, read, served } = await run('', shell(script), { time: '4s' });

      expect([exitCode, all]).toEqual([0, expect.stringContaining('the run begins again')]);
      expect(served()).toEqual(['served on 10.9.0.1 from elsewhere as 10.9.0.1:8080']);
      expect(read('plan.yaml')).toContain('privateLocalhost: true');
    },
  );

  onHost.each([
    ['at `ready.within` if it is in the background', `${final('127.0.0.1')} & sleep 600`, true],
    ['before that in a pipeline beside a helper', `sleep 600 & ${final('::1')} | cat`, false],
    ['before that under a reloader', `python3 -S ${LAUNCHER} reload '${final('127.0.0.1')}'`, false],
    ['before that beside a daemon', `(sleep 600 &); ${final('127.0.0.1')}; echo ended`, false],
  ])('a server that stays on localhost is ready %s', async (_, script, isAwaited) => {
    const { all, exitCode } = await run('', { ...shell(script), ready: { port: 8080, within: '12s' } });

    expect([exitCode, all.includes('may be a setup')], all).toEqual([0, isAwaited]);
  });

  onHost.each(['127.0.0.1', '::1'])(
    'a partition cuts the clients off from a server on %s',
    async (address) => {
      const schedule = [{ at: '0s', for: '2s', fault: 'partition', links: ['clients>n1'], mode: 'reset' }];
      const { all, read } = await run(`${address} none`, {}, { nemesis: undefined, schedule });

      expect(read('history.jsonl'), all).toMatch(/ECONNREFUSED/);
    },
  );

  onHost.each(['127.0.0.1', '::1'])(
    'another node cannot reach a server on %s, and a caveat says why',
    async (address) => {
      const { all, read } = await run(`${address} n1`, { nodes: 2 });

      expect(all).toMatch(REFUSAL);
      expect(read('nodes/n2/output.log')).not.toContain('reached');
    },
  );

  onHost('the error says so too if that keeps the node from starting', async () => {
    const { all, exitCode } = await run('127.0.0.1 n1', {
      nodes: 2,
      ready: { log: 'reached', within: '5s' },
    });

    expect([exitCode, all]).toEqual([254, expect.stringMatching(REFUSAL)]);
  });

  onHost('a server on all addresses gets no such caveat', async () => {
    const { all, read } = await run('0.0.0.0 n1', { nodes: 2 });

    expect(all).not.toContain('only on');
    expect(read('nodes/n2/output.log')).toContain('reached');
  });
});
