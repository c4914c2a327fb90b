/** A plan whose program has threads that spin. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { buildFixtures, isInstalled } from '../../../tracer/client/holds/testing/compile.ts';
import { faultlineIn } from '../../cli/testing/in-process.ts';
import { lockstepAvailability } from '../../hosts/programs/lockstep/support.ts';

const { available } = await lockstepAvailability();
const canRun = available && isInstalled('cc') && isInstalled('redis-server');

const PLAN = `system:
  name: redis
  setup: ./stress correct
workload: { name: kv, clients: 1, rate: 20/s }
time: 500ms
host: lockstep
seed: 1`;

test.runIf(canRun)(
  'a run in lockstep preempts a loop without system calls, and replays without finding it again',
  { tags: ['deep'], timeout: 600_000 },
  async () => {
    const folder = await buildFixtures('cc -O2 -g -pthread -o stress stress.c');
    writeFileSync(join(folder, 'plan.yaml'), PLAN);
    const run = await faultlineIn(folder, 'run', 'plan.yaml');
    expect([run.exitCode, run.stdout + run.stderr]).toEqual([0, expect.stringContaining('was preempted')]);
    expect(readFileSync(join(folder, 'results/latest/plan.yaml'), 'utf8')).toMatch(/spinLoops:.*sites/s);

    const { stdout, stderr } = await faultlineIn(folder, 'replay');
    expect(stdout).toContain('identical');
    expect(stdout + stderr).not.toContain('begins again');
  },
);

const STORE = `import { createServer } from 'node:http';
const data = new Map();
createServer(({ url }, response) => {
  const [, key, value] = url.split('/');
  if (value !== undefined) data.set(key, value);
  response.writeHead(data.has(key) ? 200 : 404).end(data.get(key));
}).listen(8080, process.argv[2]);`;

const retryingPlan = (mode: string): string => `system:
  nodes: 1
  processes: { store: 'node store.mjs {ip}', reader: ./retrying ${mode} }
  client:
    http: 8080
    get: { do: 'GET /{key}', ok: { 200: text, 404: null } }
    put: { do: 'PUT /{key}/{value}', ok: 200 }
workload: { name: kv, clients: 1, rate: 20/s }
time: 1s
host: lockstep
holds: { in: main.replace }
cpus: 2
seed: 1`;

test.runIf(available && isInstalled('go')).each([
  ['for a held thread', 'ends'],
  ['for ever', 'stuck'],
])(
  'a run in which a goroutine waits in a loop %s ends, and replays exactly',
  { tags: ['deep'], timeout: 600_000 },
  async (_, mode) => {
    const folder = await buildFixtures('CGO_ENABLED=0 go build -o retrying retrying.go');
    writeFileSync(join(folder, 'store.mjs'), STORE);
    writeFileSync(join(folder, 'plan.yaml'), retryingPlan(mode));
    const run = await faultlineIn(folder, 'run', 'plan.yaml');
    expect([run.exitCode, run.stdout + run.stderr]).toEqual([0, expect.stringContaining('was preempted')]);
    expect((await faultlineIn(folder, 'replay')).stdout).toContain('identical');
  },
);
