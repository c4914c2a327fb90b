/** @module-tag deep */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { faultlineIn } from '../../testing/in-process.ts';

/** Both sides of the partition commit. A client gets a wrong result after that with seed 10, and before it with seed 3. */
const PLAN = `
system: { name: raft-kv, nodes: 3, bugs: [minority-quorum] }
host: sim
workload: { name: kv, clients: 6, rate: 100/s, keys: 1 }
nemesis: [{ fault: partition, shape: isolate-leader, after: 500ms, for: 1s, every: 10s }]
checks: [linearizable, invariants]
time: 3s`;
const CAUSE = 'invariants: committed-entries-survive';

test.each([
  [CAUSE, '10', 0, /known: linearizable: .* \(follows from invariants: committed-entries-survive\)/],
  [CAUSE, '3', 1, /✗ linearizable: /],
  ['invariants: states-match', '10', 1, /✗ linearizable: /],
])('`run --known` with %s and seed %s exits with %i', async (signature, seed, exitCode, output) => {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-known-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'plan.yaml'), PLAN);
  writeFileSync(join(folder, 'known.yaml'), JSON.stringify([signature]));
  const run = await faultlineIn(
    folder,
    'run',
    'plan.yaml',
    '--known',
    'known.yaml',
    '--seed',
    seed,
    '--verbose',
  );
  expect(run.stdout).toMatch(output);
  // Without the option, the run would stop at the known finding.
  if (exitCode === 1) expect(run.stdout).toContain(` run plan.yaml --known known.yaml --seed ${seed}`);
  expect(run.exitCode).toBe(exitCode);
});
