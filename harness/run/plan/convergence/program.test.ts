/** The end of a run of a real program. */
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { smallStore } from '../../../cli/testing/small-store.ts';
import { lockstepAvailability } from '../../../hosts/programs/lockstep/support.ts';

const SERVER_PATH = fileURLToPath(new URL('../fixtures/backups.py', import.meta.url));
const { available } = await lockstepAvailability();

test.skipIf(!available)(
  'a run reports the node that never catches up, and the node whose copy differs',
  { tags: ['deep'] },
  async () => {
    const get = { do: 'GET /{key}', ok: { 200: 'text', 404: null } };
    const faultline = smallStore({
      system: {
        nodes: 3,
        command: `python3 ${SERVER_PATH} {node}`,
        ready: { port: 8080 },
        status: { http: 'GET :8080/status', leads: 'leads', commit: 'commit' },
        client: { to: 'n1', http: 8080, get, local: get, put: { do: 'POST /{key}/{value}', ok: 200 } },
      },
      plan: {
        host: 'lockstep',
        seed: 1,
        time: '1s',
        workload: { name: 'kv', keys: 1, clients: 1, rate: '10/s' },
      },
    });
    const { stdout, all } = await faultline('run', 'plan.yaml');
    expect(stdout, all).toMatch(/node left behind .*: n3 has commit 0, and its leader n1 had \d+/);
    expect(stdout).toMatch(/replicas differ .* n1 has "\d+", but n2 has null\n/);
  },
);

const LAST_CRASH = { fault: 'crash', target: 'n3', after: '1500ms', for: '1s', every: '10s' };
const SILENT_LOSS = {
  fault: 'power-loss',
  target: 'n1',
  silent: true,
  after: '500ms',
  for: '200ms',
  every: '10s',
};

test.skipIf(!available).each([
  ['lazy', [LAST_CRASH], /node behind while idle.*n3 has commit 0/],
  ['trusting', [SILENT_LOSS], /node left behind/],
  ['none', [SILENT_LOSS, LAST_CRASH], /^VALID/m],
])(
  'a run judges the progress of followers with the bug %s',
  { tags: ['deep'] },
  async (bug, nemesis, result) => {
    const faultline = smallStore({
      system: {
        nodes: 3,
        command: `python3 -S ${fileURLToPath(new URL('../fixtures/subscribers.py', import.meta.url))} {node} ${bug}`,
        status: { http: 'GET :8080/status', leads: 'leads', commit: 'commit' },
        client: {
          to: 'n1',
          http: 8080,
          add: { do: 'POST /{value}', ok: 200 },
          read: { do: 'GET /', ok: { 200: 'json' } },
        },
      },
      plan: { host: 'lockstep', seed: 1, time: '2s', calm: 'idle', nemesis },
    });
    expect((await faultline('run', 'plan.yaml')).all).toMatch(result);
  },
);
