import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { smallStore } from '../../cli/testing/small-store.ts';
import { lockstepAvailability } from '../../hosts/programs/lockstep/support.ts';

const { available } = await lockstepAvailability();

test.skipIf(!available).each([
  [true, ['probing', 'writing']],
  [false, ['probing', 'reading', 'writing']],
])(
  'after a power loss with silent: %s, the peers that notice are those that are %j',
  { tags: ['deep'] },
  async (silent, ended) => {
    const faultline = smallStore({
      system: {
        nodes: 2,
        command: `python3 -Su ${join(import.meta.dirname, 'fixtures/half-open.py')} {node}`,
        ready: { port: 8080 },
        client: {
          to: 'n2',
          http: 8080,
          get: { do: 'GET /{key}', ok: { 404: null } },
          put: { do: 'PUT /{key}', ok: 200 },
        },
      },
      plan: {
        host: 'lockstep',
        seed: 1,
        workload: { name: 'kv', keys: 1, clients: 1, rate: '5/s' },
        nemesis: [{ fault: 'power-loss', target: 'n1', after: '1s', every: '10s', for: '500ms', silent }],
      },
    });
    const { cwd, all } = await faultline('run', 'plan.yaml');
    const outputOf = (node: string): string =>
      readFileSync(join(cwd, 'results/latest/nodes', node, 'output.log'), 'utf8');
    expect(
      outputOf('n2')
        .match(/\w+(?= ended)/g)
        ?.sort(),
      all,
    ).toEqual(ended);
    if (silent) expect(outputOf('n1')).not.toContain('Address already in use');
  },
);

test.skipIf(!available)(
  'a campaign goes on after a seed in which both ends of a connection lost power',
  { tags: ['deep'] },
  async () => {
    const faultline = smallStore({
      system: {
        nodes: 2,
        command: `python3 -S ${join(import.meta.dirname, 'fixtures/subscribers.py')} {node} none`,
        client: {
          to: 'n1',
          http: 8080,
          add: { do: 'POST /{value}', ok: 200 },
          read: { do: 'GET /', ok: { 200: 'json' } },
        },
      },
      plan: {
        host: 'lockstep',
        time: '2s',
        schedule: [{ fault: 'power-loss', nodes: ['n1', 'n2'], at: '1s', for: '100ms', silent: true }],
        explore: { keys: [1] },
      },
    });
    const { all } = await faultline('explore', 'plan.yaml', '--seed', '1', '--seeds', '2', '--jobs', '1');
    expect(all).toMatch(/^2 seeds, 0 violations, 2 valid$/m);
  },
);
