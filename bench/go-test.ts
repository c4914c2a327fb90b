/**
 * `npm run bench:go-test [-- PACKAGE [SEEDS]]`: virtual seconds per second of CPU time, on the tests of the Raft
 * fixture or of another package. Includes compiling the WebAssembly, but not the Go build. Exits with 1 below the goal.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { openPackage } from '../harness/run/go/go-package.ts';
import { runSeeds } from '../harness/run/command/seed-loop.ts';
import { wasmEngine } from '../harness/run/go/wasm/engine.ts';

const TARGET_SPEED = 20;
const RAFT_FIXTURE = fileURLToPath(new URL('../../harness/run/go/fixtures/lab/raft', import.meta.url));

const [path = RAFT_FIXTURE, seeds = '20'] = process.argv.slice(2);
const scratchFolder = mkdtempSync(join(tmpdir(), 'faultline-bench-go-test-'));
const options = {
  pattern: '',
  jobs: 1,
  settings: { timeout: 180_000, limit: 5000 },
  scratch: scratchFolder,
  folder: scratchFolder,
  sources: '',
};
const cpuAtStart = process.cpuUsage();
try {
  const engine = await wasmEngine(await openPackage(path, scratchFolder), options);
  const { signal } = new AbortController();
  const tally = await runSeeds(engine, {
    firstSeed: 1,
    seeds: Number(seeds),
    jobs: 1,
    failFast: false,
    knownSignatures: new Set(),
    maxUnknown: 0,
    signal,
    onRun() {},
  });
  const { user, system } = process.cpuUsage(cpuAtStart);
  await engine.close();
  const [virtual, cpu] = [tally.virtualMs / 1000, (user + system) / 1e6];
  console.log(
    `${tally.runs} runs, ${tally.failed} failed: ${virtual.toFixed(0)} virtual s in ${cpu.toFixed(1)} s of CPU, ` +
      `${(virtual / cpu).toFixed(0)} per second (goal: ${TARGET_SPEED})`,
  );
  if (virtual / cpu < TARGET_SPEED) process.exitCode = 1;
} finally {
  rmSync(scratchFolder, { recursive: true, force: true });
}
