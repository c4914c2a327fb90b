/** `npm run bench:lockstep`: the cost of three etcd members on host `lockstep`, beside the same plans on `netns`. */
import { execa } from 'execa';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const MAIN = fileURLToPath(new URL('../harness/cli/main.js', import.meta.url));
const ROUNDS = 3;
const CASES = [
  { name: '12 s with faults, 20 operations/s', target: 4, time: '12s', set: ['workload.rate=20/s'] },
  {
    name: '60 s idle',
    target: 5,
    time: '60s',
    set: ['workload.rate=0.1/s', 'workload.ops={put: 1}', 'nemesis=[]', 'require.okOps=1'],
  },
];

interface Cost {
  readonly cpu: number;
  readonly wall: number;
}

const out = mkdtempSync(join(tmpdir(), 'faultline-bench-'));
try {
  console.log('Seconds from the command to the verdict, for all processes.');
  for (const { name, target, time, set } of CASES) {
    const args = ['run', 'etcd', '--time', time, '--out', out, ...set.flatMap((one) => ['--set', one])];
    const costs: Cost[] = [];
    for (let seed = 1; seed <= ROUNDS; seed++)
      costs.push(await costOf([...args, '--host', 'lockstep', '--seed', String(seed)]));
    const median = costs.sort((a, b) => a.cpu - b.cpu)[ROUNDS >> 1]!;
    const real = await costOf([...args, '--host', 'netns', '--seed', '1']);
    console.log(
      `${name}: lockstep ${shown(median)} (median of ${ROUNDS}; target CPU ${target}); netns ${shown(real)}`,
    );
  }
} finally {
  rmSync(out, { recursive: true, force: true });
}

async function costOf(args: readonly string[]): Promise<Cost> {
  const [cpu, start] = [childrenCpu(), performance.now()];
  await execa(process.execPath, [MAIN, ...args]);
  return { cpu: childrenCpu() - cpu, wall: (performance.now() - start) / 1000 };
}

/** Returns the user and system time of all descendants that have ended, in seconds. */
function childrenCpu(): number {
  const stat = readFileSync('/proc/self/stat', 'utf8');
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return (Number(fields[13]) + Number(fields[14])) / 100;
}

function shown({ cpu, wall }: Cost): string {
  return `CPU ${cpu.toFixed(1)}, wall ${wall.toFixed(1)}`;
}
