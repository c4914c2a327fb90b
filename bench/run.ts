/**
 * `npm run bench -- run`: measures the harness against its performance goals, using baselines from the same run. `--only
 * noop|puts|start|small` runs one part.
 */
import { execa } from 'execa';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { startProcessHost } from '../harness/hosts/javascript/process/index.ts';
import { defaultOptions } from '../harness/plan/index.ts';
import { systems } from '../systems/index.ts';
import { startEtcd } from './etcd.ts';
import { putsPerSecond } from './puts.ts';

const selectedBenchmarkName = process.argv[process.argv.indexOf('--only') + 1] ?? '';
const isSelected = (part: string): boolean =>
  !process.argv.includes('--only') || selectedBenchmarkName === part;
const printFigure = (name: string, figure: string, goal: string): void =>
  console.log(`${name.padEnd(44)} ${figure.padEnd(34)} ${goal}`);
const median = (values: readonly number[]): number => [...values].sort((a, b) => a - b)[values.length >> 1]!;

// Use the results disk, since the temporary folder may be in memory.
mkdirSync('results', { recursive: true });
const resultsFolder = mkdtempSync(join('results', 'bench-'));
try {
  if (isSelected('noop')) await measureHarnessAlone();
  if (isSelected('puts')) await measurePuts();
  if (isSelected('start')) await measureStartup();
  if (isSelected('small')) await measureSmallCommands();
} finally {
  rmSync(resultsFolder, { recursive: true, force: true });
}

/** The harness alone, on one core, a million operations. */
async function measureHarnessAlone(): Promise<void> {
  const program = fileURLToPath(new URL('./noop.js', import.meta.url));
  const command = [process.execPath, program, '1000000', resultsFolder];
  const pinned = await execa('taskset', ['-c', '0', ...command], { reject: false });
  const { stdout } = pinned.failed ? await execa(command[0]!, command.slice(1)) : pinned;
  const result = JSON.parse(stdout) as {
    opsPerSecond: number;
    peakRssMB: number;
    ops: number;
    bytes: number;
  };
  printFigure(
    'harness alone, no-op system, one core',
    `${Math.round(result.opsPerSecond)} ops/s = ${(result.opsPerSecond / 50_000).toFixed(2)} × Jepsen’s 50,000`,
    'goal: at least 1',
  );
  printFigure(
    `  memory for ${result.ops} ops recorded`,
    `${Math.round(result.peakRssMB)} MB`,
    'goal: under 300 MB',
  );
}

/** Compares raft-kv with etcd, three nodes each, alternating on the same machine and disk. */
async function measurePuts(): Promise<void> {
  const rates: { raft: number[]; etcd: number[] } = { raft: [], etcd: [] };
  for (let round = 0; round < 3; round++) {
    rates.raft.push(await measureRaftPuts(join(resultsFolder, `raft-${round}`)));
    const etcd = await startEtcd(join(resultsFolder, `etcd-${round}`), 3);
    if (etcd === undefined) continue;
    rates.etcd.push(
      await putsPerSecond(etcd.system, { bugs: [], options: {} }, () => ({}) as never, resultsFolder, 5000),
    );
    await etcd.stop();
  }
  printFigure(
    'raft-kv, 3 nodes, fsync, 50 clients',
    `${Math.round(median(rates.raft))} puts/s`,
    `(${rates.raft.map(Math.round).join(', ')})`,
  );
  if (rates.etcd.length === 0)
    return printFigure('  against etcd', 'etcd is not installed', 'apt-get install etcd-server');
  printFigure(
    'etcd 3.4, the same, through its JSON gateway',
    `${Math.round(median(rates.etcd))} puts/s`,
    `(${rates.etcd.map(Math.round).join(', ')})`,
  );
  printFigure('  ratio', `${(median(rates.raft) / median(rates.etcd)).toFixed(2)}`, 'goal: at least 1');
}

async function measureRaftPuts(directory: string): Promise<number> {
  mkdirSync(directory, { recursive: true });
  const { system } = await systems['raft-kv']!();
  const config = { bugs: [], options: defaultOptions(system) };
  const host = await startProcessHost({
    system: 'raft-kv',
    ...config,
    nodes: ['n1', 'n2', 'n3'],
    directory,
    seed: 1,
    onEvent: (event) => console.error(event),
  });
  try {
    return await putsPerSecond(system, config, (process) => host.clientEnv(process), resultsFolder, 5000);
  } finally {
    await host.stop();
  }
}

/** Measures the time from the command to the first completed operation, with five nodes. */
async function measureStartup(): Promise<void> {
  const main = fileURLToPath(new URL('../harness/cli/main.js', import.meta.url));
  const times: number[] = [];
  for (let round = 0; round < 5; round++) {
    const begin = performance.now();
    const child = execa(
      process.execPath,
      [
        main,
        'run',
        'plans/raft-kv.yaml',
        '--time',
        '1s',
        '--set',
        'nemesis=[]',
        '--set',
        'require.okOps=1',
        '--out',
        resultsFolder,
      ],
      { reject: false },
    );
    for await (const text of child) {
      if (String(text).includes('first operation answered')) times.push(performance.now() - begin);
    }
    await child;
  }
  printFigure(
    'command to first operation answered, 5 nodes',
    `${(median(times) / 1000).toFixed(2)} s`,
    `goal: under 2 s (${times.map((t) => (t / 1000).toFixed(2)).join(', ')})`,
  );
}

/** Measures the CPU time of frequent, trivial commands, compared with starting Node alone. */
async function measureSmallCommands(): Promise<void> {
  const main = fileURLToPath(new URL('../harness/cli/main.js', import.meta.url));
  const commands = {
    'node -e 0': ['-e', '0'],
    'faultline --version': [main, '--version'],
    'faultline --help': [main, '--help'],
    'faultline run --re<TAB>': [main, 'complete', '--', 'run', '--re'],
  };
  const times = new Map(Object.keys(commands).map((name): [string, number[]] => [name, []]));
  for (let round = 0; round < 10; round++)
    for (const [name, args] of Object.entries(commands)) times.get(name)!.push(await measureCpuSeconds(args));
  for (const [name, all] of times) {
    const goal = name.startsWith('node') ? '' : 'goal: under 0.25 s';
    printFigure(name, `${median(all).toFixed(2)} s of processor time`, goal);
  }
}

/** Returns the CPU seconds of Node with these arguments. Uses a shell, which can time an exited child process. */
async function measureCpuSeconds(args: readonly string[]): Promise<number> {
  const timed = 'TIMEFORMAT="%U %S"; time "$0" "$@" >/dev/null';
  const { stderr } = await execa('bash', ['-c', timed, process.execPath, ...args]);
  const [user = 0, system = 0] = stderr.trim().split(/\s+/).map(Number);
  return user + system;
}
