/**
 * `npm run bench -- lockstep [--baseline CHECKOUT] [--rounds COUNT] [--only WORD]`: the CPU time of campaigns on host
 * `lockstep`, for all processes, beside that of another built checkout.
 */
import { execa } from 'execa';
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';

const { values } = parseArgs({
  options: {
    baseline: { type: 'string' },
    rounds: { type: 'string', default: '3' },
    only: { type: 'string', default: '' },
  },
});
const CLI_PATHS = [
  fileURLToPath(new URL('../harness/cli/main.js', import.meta.url)),
  ...(values.baseline === undefined ? [] : [resolve(values.baseline, 'dist/harness/cli/main.js')]),
];
const C_SOURCE = `#include <pthread.h>
#include <stdio.h>
static void *work(void *name) { for (int i = 0; i < 20; i++) dprintf(1, "%s", (char *)name); return 0; }
int main(void) { pthread_t other; pthread_create(&other, 0, work, "a"); work("b"); return pthread_join(other, 0); }
`;
const ETCD_PLAN = `name: etcd
system: { name: etcd, nodes: 3 }
workload: { name: kv, clients: 4, keys: 3, rate: 40/s }
time: 5s
nemesis:
  - { fault: partition, target: leader, after: 500ms, for: 1500ms, every: 1h }
  - { fault: power-loss, target: one, after: 2500ms, for: 500ms, every: 1h }
explore: { nodes: [3], clients: [4], keys: [3], rate: [40/s], time: [5s], faults: [partition, power-loss] }
`;
const exploreArguments = (plan: string, seeds: number): string[] =>
  `explore ${plan} --seed 1 --seeds ${seeds} --jobs 1 --no-steer --no-shrink --keep-going`.split(' ');
const HIGH_RATE_OPTIONS = ['workload.rate=1000/s', 'workload.clients=32', 'nemesis=[]'].flatMap((one) => [
  '--set',
  one,
]);
const cpuPerSeedFormatter = (seeds: number) => (cpu: number) => `${((cpu / seeds) * 1000).toFixed(0)} ms`;
const formatOpsPerSecond = (cpu: number): string => (countOperations() / cpu).toFixed(0);
/** Turns off what searches do by default to find races and to steer. */
const NO_INSTRUMENTATION_ARGS = ['--no-holds', '--no-coverage', '--cpus', '1'];

interface Case {
  readonly name: string;
  readonly args: readonly string[];
  readonly formatCpu: (cpu: number) => string;
  /** Set if the case has options that a baseline may lack. */
  readonly skipsBaseline?: boolean;
}

const CASES: readonly Case[] = [
  {
    name: 'a seed of exec on a C program',
    args: 'exec --seeds 200 -- ./program'.split(' '),
    formatCpu: cpuPerSeedFormatter(200),
  },
  {
    name: 'a seed of three etcd members, 5 s at 40/s',
    args: exploreArguments('./etcd.yaml', 12),
    formatCpu: cpuPerSeedFormatter(12),
  },
  {
    name: 'a seed of three etcd members, without holds or coverage, on one processor',
    args: [...exploreArguments('./etcd.yaml', 12), ...NO_INSTRUMENTATION_ARGS],
    formatCpu: cpuPerSeedFormatter(12),
    skipsBaseline: true,
  },
  {
    name: 'a seed of the Redis swarm',
    args: exploreArguments('redis', 12),
    formatCpu: cpuPerSeedFormatter(12),
  },
  {
    name: 'operations per CPU second, three etcd members at 40/s, with faults',
    args: 'run ./etcd.yaml --host lockstep --seed 1'.split(' '),
    formatCpu: formatOpsPerSecond,
  },
  {
    name: 'operations per CPU second, three etcd members at 1000/s',
    args: ['run', './etcd.yaml', '--host', 'lockstep', '--seed', '1', ...HIGH_RATE_OPTIONS],
    formatCpu: formatOpsPerSecond,
  },
];

const cwd = mkdtempSync(join(tmpdir(), 'faultline-bench-'));
try {
  chmodSync(cwd, 0o711);
  writeFileSync(join(cwd, 'etcd.yaml'), ETCD_PLAN);
  await execa('cc', ['-O2', '-pthread', '-x', 'c', '-', '-o', 'program'], { cwd, input: C_SOURCE });
  console.log(`median of ${values.rounds} | this checkout${CLI_PATHS.length > 1 ? ' | baseline' : ''}`);
  for (const { name, args, formatCpu, skipsBaseline } of CASES.filter((benchmarkCase) =>
    benchmarkCase.name.includes(values.only),
  )) {
    const cells: string[] = [];
    for (const main of skipsBaseline ? CLI_PATHS.slice(0, 1) : CLI_PATHS)
      cells.push(formatCpu(await medianCpu(main, args)));
    console.log([name, ...cells].join(' | '));
  }
} finally {
  rmSync(cwd, { recursive: true, force: true });
}

async function medianCpu(main: string, args: readonly string[]): Promise<number> {
  const times: number[] = [];
  while (times.length < Number(values.rounds)) {
    const before = readChildCpuSeconds();
    const { exitCode = 255, stderr } = await execa(process.execPath, [main, ...args], { cwd, reject: false });
    // Codes up to 2 are verdicts, and a finding costs as much as a valid run.
    if (exitCode > 2) throw new Error(stderr);
    times.push(readChildCpuSeconds() - before);
  }
  return times.sort((a, b) => a - b)[times.length >> 1]!;
}

function countOperations(): number {
  return readFileSync(join(cwd, 'results/latest/history.jsonl'), 'utf8').split('"invoke"').length - 1;
}

/** Returns the user and system time of all descendants that have ended, in seconds. */
function readChildCpuSeconds(): number {
  const stat = readFileSync('/proc/self/stat', 'utf8');
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return (Number(fields[13]) + Number(fields[14])) / 100;
}
