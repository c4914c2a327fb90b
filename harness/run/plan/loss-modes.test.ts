/** What a real program finds after the power losses of a plan, in each mode of `loses`. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import type { Losses } from '../../../nemesis/loss-modes.ts';
import { smallStore } from '../../cli/testing/small-store.ts';
import { lockstepAvailability } from '../../hosts/programs/lockstep/support.ts';

const SERVER_PATH = fileURLToPath(new URL('./fixtures/unsynced.py', import.meta.url));
const { available } = await lockstepAvailability();

const DAMAGE: Record<Losses, string> = {
  unsynced: 'loss',
  torn: 'loss tear',
  names: 'loss name tear',
  pages: 'hole loss tear',
  any: 'hole loss name tear',
  folders: 'committed-name loss name tear',
};

test.skipIf(!available).each(Object.entries(DAMAGE))(
  '`loses: %s` causes exactly: %s',
  { tags: ['deep'] },
  async (loses, damage) => {
    const faultline = smallStore({
      system: { command: `python3 -S ${SERVER_PATH}`, ready: { port: 8080 } },
      plan: {
        host: 'lockstep',
        seed: 1,
        time: '12s',
        workload: { name: 'set', clients: 1, keys: 1, rate: '20/s', ops: { read: 1 } },
        nemesis: [{ fault: 'power-loss', loses, every: '1s', for: '10ms' }],
      },
    });
    const { cwd, all } = await faultline('run', 'plan.yaml');
    expect(all).toMatch(/operations/);
    const output = readFileSync(join(cwd, 'results/latest/nodes/n1/output.log'), 'utf8');
    const seen = new Set(output.match(/(?<=^damage: ).*/gm)?.flatMap((line) => line.split(' ')));
    expect([...seen].sort().join(' ')).toBe(damage);
  },
);
