/**
 * `npm run bench -- mapreduce`: compares a 100 MB word count by a coordinator and two worker processes with a sequential
 * run in one process. The two alternate on the same files, and the result is their ratio.
 *
 * The input is on every worker's disk beforehand, as in a shared file system. The outputs are compared. `--mb N` sets
 * the size and `--rounds N` the number of repetitions.
 */
import { execa } from 'execa';
import { linkSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { startProcessHost } from '../harness/hosts/javascript/process/index.ts';
import { defaultOptions } from '../harness/plan/index.ts';
import type { Json } from '../systems/contract.ts';
import { systems } from '../systems/index.ts';
import { processorTimeInDirectory } from './mapreduce/processor-time.ts';
import { makeText } from './mapreduce/text.ts';

const INPUT_FILE_COUNT = 16;
const REDUCER_COUNT = 4;
const SEQUENTIAL_SCRIPT = fileURLToPath(new URL('./mapreduce/sequential.js', import.meta.url));
const OPERATION_TIMEOUT_MS = 600_000;

const { values } = parseArgs({
  options: { mb: { type: 'string', default: '100' }, rounds: { type: 'string', default: '3' } },
});
const megabytes = Number(values.mb);
const rounds = Number(values.rounds);
const median = (times: readonly number[]): number => [...times].sort((a, b) => a - b)[times.length >> 1]!;

/** Use the results disk, since the temporary folder may be in memory. */
mkdirSync('results', { recursive: true });
const resultsFolder = mkdtempSync(join('results', 'bench-mapreduce-'));
try {
  const names = Array.from({ length: INPUT_FILE_COUNT }, (_, at) => `input-${at}`);
  const input = join(resultsFolder, 'input');
  mkdirSync(input);
  for (const [at, name] of names.entries()) {
    writeFileSync(join(input, name), makeText(at, (megabytes * 1e6) / INPUT_FILE_COUNT));
  }
  console.log(
    `word count of ${megabytes} MB in ${INPUT_FILE_COUNT} files, ${REDUCER_COUNT} partitions; load ${loadavg()[0]!.toFixed(1)}`,
  );
  const times: { sequential: number[]; workers: number[] } = { sequential: [], workers: [] };
  for (let round = 0; round < rounds; round++) {
    const sequential = await runSequentially(input, names);
    const workers = await runOnWorkers(join(resultsFolder, `round-${round}`), input, names);
    if (workers.output !== sequential.output) throw new Error('the outputs differ');
    times.sequential.push(sequential.ms);
    times.workers.push(workers.ms);
    console.log(`  sequential ${formatTimes(sequential)}, two workers ${formatTimes(workers)}`);
  }
  const ratio = median(times.sequential) / median(times.workers);
  console.log(
    `medians: sequential ${formatSeconds(median(times.sequential))}, two workers ${formatSeconds(median(times.workers))}: ${ratio.toFixed(2)} × as fast (goal: more than 1)`,
  );
} finally {
  rmSync(resultsFolder, { recursive: true, force: true });
}

interface TimedRun {
  /** Wall time from the first byte read until the output is on disk. */
  readonly ms: number;
  /** CPU time in ms, including startup. With several workers, the maximum. */
  readonly cpuMs: number;
  /** Lengths and checksums of the partitions. */
  readonly output: string;
}

async function runSequentially(input: string, names: readonly string[]): Promise<TimedRun> {
  const { stdout } = await execa(process.execPath, [
    SEQUENTIAL_SCRIPT,
    input,
    String(REDUCER_COUNT),
    ...names,
  ]);
  return JSON.parse(stdout) as TimedRun;
}

async function runOnWorkers(directory: string, input: string, names: readonly string[]): Promise<TimedRun> {
  const { system } = await systems['mapreduce']!();
  const config = { bugs: [], options: { ...defaultOptions(system), attemptTimeout: OPERATION_TIMEOUT_MS } };
  for (const worker of ['n2', 'n3']) {
    const data = join(directory, worker, 'data');
    mkdirSync(data, { recursive: true });
    for (const name of names) linkSync(join(input, name), join(data, name));
  }
  const host = await startProcessHost({
    system: 'mapreduce',
    ...config,
    nodes: ['n1', 'n2', 'n3'],
    directory,
    seed: 1,
    onEvent: (event) => console.error(event),
  });
  try {
    const client = system.createClient(host.clientEnv(1), config);
    const spec: Json = { kind: 'word-count', reducers: REDUCER_COUNT, files: [...names] };
    const begin = performance.now();
    const answer = await new Promise<Json>((resolve, reject) => {
      client.invoke(
        { f: 'run', key: 'bench', value: spec },
        OPERATION_TIMEOUT_MS,
        ({ type, value = null, error }) => {
          if (type === 'ok') resolve(value);
          else reject(new Error(`the run ended as ${type}: ${error ?? ''}`));
        },
      );
    });
    const ms = performance.now() - begin;
    const used = ['n2', 'n3'].map((worker) => processorTimeInDirectory(resolve(directory, worker)) ?? NaN);
    const { parts, failed } = answer as { readonly parts?: Json; readonly failed?: string };
    if (parts === undefined) throw new Error(`the job failed: ${failed ?? ''}`);
    return { ms, cpuMs: Math.max(...used), output: JSON.stringify(parts) };
  } finally {
    await host.stop();
  }
}

/** Formats wall time and CPU time. CPU time is more reliable on a busy machine. */
function formatTimes({ ms, cpuMs }: TimedRun): string {
  return `${formatSeconds(ms)} (processor ${formatSeconds(cpuMs)})`;
}

function formatSeconds(ms: number): string {
  return `${(ms / 1000).toFixed(2)} s`;
}
