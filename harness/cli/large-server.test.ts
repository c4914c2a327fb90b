/** Shared code and batched output make a run of a server faster, and must not change it. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { buildFixtures, isInstalled } from '../../tracer/client/holds/testing/compile.ts';
import { lockstepAvailability } from '../hosts/programs/lockstep/support.ts';
import { faultlineIn } from './testing/in-process.ts';

const { available } = await lockstepAvailability();
const SOURCE = join(import.meta.dirname, 'testing/large-server.c');

test.runIf(available && isInstalled('cc')).for([
  { action: 'fork', answer: 1 },
  { action: 'patch', answer: 2 },
])(
  'a server with holds runs alike under trace after a $action, and its log has the time of each line',
  { tags: ['deep'] },
  async ({ action, answer }) => {
    const folder = await buildFixtures(`cc -w -pthread -o server '${SOURCE}'`);
    const client = {
      http: 8080,
      add: { do: 'POST /{value}', ok: 200 },
      read: { do: 'GET /', ok: { 200: 'json' } },
    };
    const plan = {
      system: { nodes: 1, command: [join(folder, 'server'), action], ready: { http: 'GET :8080/' }, client },
      workload: { name: 'set', clients: 1, keys: 1, rate: '5/s' },
      holds: true,
      time: '2s',
      settle: '100ms',
    };
    writeFileSync(join(folder, 'plan.yaml'), JSON.stringify(plan));
    const read = (file: string) => readFileSync(join(folder, 'results/latest', file), 'utf8');
    // A third of the seeds hold no thread.
    for (let seed = 1; seed === 1 || (seed < 10 && read('holds.json').includes('"held":[]')); seed++)
      await faultlineIn(folder, 'run', 'plan.yaml', '--host', 'lockstep', '--seed', String(seed));
    expect(read('holds.json')).not.toContain('"held":[]');

    const lines = read('nodes/n1/node.log')
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line) as { time: number; event: string });
    expect(lines[0]!.event).toBe('code in server');
    expect(lines.at(-1)!.event).toContain(`answer ${answer}`);
    const lags = lines
      .filter(({ event }) => event.includes('answer'))
      .map(({ time, event }) => time - parseInt(event) / 1000);
    expect(Math.max(...lags) - Math.min(...lags), 'at most a hold').toBeLessThan(100);
    expect(await faultlineIn(folder, 'trace', 'results/latest', '--syscalls')).toMatchObject({ exitCode: 0 });
  },
);
