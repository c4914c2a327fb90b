/**
 * The memory of all processes of a long campaign on host `lockstep`. Prints the peak of each fifth of its duration.
 *
 *   npm run bench -- lockstep-memory [SEEDS]
 */
import { execa } from 'execa';
import { chmodSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const CLI_PATH = fileURLToPath(new URL('../harness/cli/main.js', import.meta.url));
const PLAN_TEXT = `name: redis
system: { name: redis }
workload: { name: set, clients: 2, keys: 1 }
time: 1s
explore: { clients: [2], rate: [20/s], time: [1s], faults: [crash, power-loss] }
`;
const TIME_SLICE_COUNT = 5;
const [seeds = '300'] = process.argv.slice(2);

const cwd = mkdtempSync(join(tmpdir(), 'faultline-bench-'));
chmodSync(cwd, 0o711);
writeFileSync(join(cwd, 'plan.yaml'), PLAN_TEXT);
const args = `explore plan.yaml --seed 1 --seeds ${seeds} --jobs 1 --no-shrink --keep-going`.split(' ');
const campaignProcess = execa(process.execPath, [CLI_PATH, ...args], { cwd, reject: false });
const memorySamples: number[] = [];
const samplingTimer = setInterval(() => memorySamples.push(residentKiB(String(campaignProcess.pid))), 500);
const { stdout, stderr, exitCode = 255 } = await campaignProcess;
clearInterval(samplingTimer);
rmSync(cwd, { recursive: true, force: true });
if (exitCode > 2) throw new Error(stderr);
const peakMemoryByTimeSlice = Array.from({ length: TIME_SLICE_COUNT }, (_, part) =>
  Math.max(
    0,
    ...memorySamples.slice(
      (memorySamples.length * part) / TIME_SLICE_COUNT,
      (memorySamples.length * (part + 1)) / TIME_SLICE_COUNT,
    ),
  ),
);
console.log(/^[\d,]+ seeds,.*/m.exec(stdout)?.[0] ?? stdout);
console.log(
  `peak resident memory: ${peakMemoryByTimeSlice.map((peak) => Math.round(peak / 1024)).join(', ')} MiB`,
);

/** Returns the sum for a process and its descendants. One that has just ended counts as 0. */
function residentKiB(pid: string): number {
  try {
    const ownKiB = /^VmRSS:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? 0;
    return readdirSync(`/proc/${pid}/task`)
      .flatMap((tid) => readFileSync(`/proc/${pid}/task/${tid}/children`, 'utf8').match(/\d+/g) ?? [])
      .reduce((sum, child) => sum + residentKiB(child), Number(ownKiB));
  } catch {
    return 0;
  }
}
