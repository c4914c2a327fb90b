/**
 * `npm run bench -- go-test [PACKAGE [SEEDS]]`: virtual seconds per second of CPU time, on the tests of the Raft
 * fixture or of another package. Includes compiling the WebAssembly, but not the Go build. Exits with 1 below the goal.
 */
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { openPackage } from '../harness/run/go/go-package.ts';
import { wasmEngine } from '../harness/run/go/wasm/engine.ts';

const TARGET_SPEED = 20;
const RAFT_FIXTURE = fileURLToPath(new URL('../../harness/run/go/fixtures/lab/raft', import.meta.url));

const [path = RAFT_FIXTURE, seeds = '20'] = process.argv.slice(2);
using temporary = mkdtempDisposableSync(join(tmpdir(), 'faultline-bench-go-test-'));
const scratchFolder = temporary.path;
const options = {
  pattern: '',
  jobs: 1,
  settings: { timeout: 180_000, limit: 5000 },
  scratch: scratchFolder,
  folder: scratchFolder,
  sources: '',
};
const cpuAtStart = process.cpuUsage();
const engine = await wasmEngine(await openPackage(path, scratchFolder), options);
const { signal } = new AbortController();
const tally = { runs: 0, failed: 0, virtualMs: 0 };
for (let seed = 1; seed <= Number(seeds); seed++)
  for (const test of engine.tests) {
    const { status, virtualMs } = await engine.run({ test, seed }, signal);
    tally.runs++;
    tally.failed += Number(status !== 'passed');
    tally.virtualMs += virtualMs;
  }
const { user, system } = process.cpuUsage(cpuAtStart);
await engine.close();
const virtual = tally.virtualMs / 1000;
const cpu = (user + system) / 1e6;
console.log(
  `${tally.runs} runs, ${tally.failed} failed: ${virtual.toFixed(0)} virtual s in ${cpu.toFixed(1)} s of CPU, ` +
    `${(virtual / cpu).toFixed(0)} per second (goal: ${TARGET_SPEED})`,
);
if (virtual / cpu < TARGET_SPEED) process.exitCode = 1;
