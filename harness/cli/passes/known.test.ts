/** A known finding hides no other. */
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../../testing/temporary-folder.ts';
import { faultlineIn } from '../testing/in-process.ts';

const folder = temporaryFolder('known');
mkdirSync(join(folder, 'node_modules'));
symlinkSync(fileURLToPath(new URL('../../..', import.meta.url)), join(folder, 'node_modules/faultline'));
writeFileSync(join(folder, 'known.yaml'), "- 'linearizable: stale read'");

/** Some reads miss the last write, and a crash loses everything. */
writeFileSync(
  join(folder, 'forgetful.mjs'),
  `import { defineSystem } from 'faultline';
export default defineSystem({ nodes: 1, node() {
  const values = [];
  let reads = 0;
  const seen = () => (++reads % 5 === 0 ? values.slice(0, -1) : [...values]);
  const write = ({ value }) => void values.push(value);
  return { operations: { get: () => seen().at(-1), put: write, read: seen, add: write } };
} });`,
);

test.for([
  ['kv', 'lost write'],
  ['set', 'lost element'],
])(
  'shrink keeps a loss in a %s that follows a known stale read',
  { tags: ['deep'] },
  async ([name, kind]) => {
    writeFileSync(
      join(folder, 'plan.yaml'),
      `{ system: ./forgetful.mjs, host: sim, seed: 1, time: 1s, checks: [linearizable],
       workload: { name: ${name}, rate: 40/s, keys: 1, clients: 2 },
       nemesis: [{ fault: crash, after: 700ms, every: 10s, for: 100ms }] }`,
    );
    const run = await faultlineIn(folder, 'run', 'plan.yaml', '--known', 'known.yaml');
    expect([run.exitCode, run.stdout]).toEqual([1, expect.stringContaining(kind!)]);

    const { stdout } = await faultlineIn(folder, 'shrink');
    expect(stdout).not.toContain('finding changed');
    expect(stdout).toMatch(/shrunk to .*1 fault/);
  },
);
