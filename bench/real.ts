/**
 * `npm run bench -- real`: the harness's overhead when testing etcd. Measures the time from the command to the first
 * operation, and puts per second compared with the same client in a bare loop.
 */
import { execa } from 'execa';
import { spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { diskPlanOf } from '../harness/hosts/programs/fuse/disk-plan.ts';
import { startProgramHost } from '../harness/hosts/programs/nodes/host.ts';
import { sandboxCommand, SANDBOX_STDIO, sandboxEnvironment } from '../platform/sandbox/enter.ts';
import { Namespaces } from '../harness/hosts/programs/netns/namespaces.ts';
import { defaultOptions } from '../harness/plan/index.ts';
import type { ClientEnv } from '../systems/contract.ts';
import { system } from '../systems/programs/etcd/index.ts';
import { CLIENTS, putsPerSecond } from './puts.ts';

const IN_SANDBOX_FLAG = '--in-sandbox';
const ROUNDS = 3;
const DURATION_MS = 4000;
const config = { bugs: [], options: defaultOptions(system), workload: 'kv' };
const median = (values: readonly number[]): number => [...values].sort((a, b) => a - b)[values.length >> 1]!;
const formatValues = (values: readonly number[], digits = 0): string =>
  values.map((one) => one.toFixed(digits)).join(', ');

const [, , flag, argument] = process.argv;
if (flag === IN_SANDBOX_FLAG && argument !== undefined) {
  await measurePuts(argument);
  process.exit();
}
mkdirSync('results', { recursive: true });
const resultsFolder = mkdtempSync(join(process.cwd(), 'results', 'bench-'));
try {
  await measureStartup();
  const [program = '', ...args] = sandboxCommand([
    process.execPath,
    fileURLToPath(import.meta.url),
    IN_SANDBOX_FLAG,
    resultsFolder,
  ]);
  const sandbox = spawn(program, args, { stdio: [...SANDBOX_STDIO], env: sandboxEnvironment() });
  sandbox.stdout?.pipe(process.stdout);
  sandbox.stderr?.pipe(process.stderr);
  process.exitCode = await new Promise<number>((resolve) =>
    sandbox.once('close', (code) => resolve(code ?? 1)),
  );
} finally {
  rmSync(resultsFolder, { recursive: true, force: true });
}

/** Measures the time from the command to the first completed operation, with three nodes. */
async function measureStartup(): Promise<void> {
  const main = fileURLToPath(new URL('../harness/cli/main.js', import.meta.url));
  const settings = ['nemesis=[]', 'require.okOps=1'].flatMap((setting) => ['--set', setting]);
  const times: number[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    const begin = performance.now();
    const run = execa(
      process.execPath,
      [main, 'run', 'plans/real/etcd.yaml', '--time', '1s', ...settings, '--out', resultsFolder],
      { reject: false },
    );
    for await (const text of run) {
      if (String(text).includes('first operation answered')) times.push((performance.now() - begin) / 1000);
    }
    await run;
  }
  console.log(
    `command to first operation answered, etcd, 3 nodes: ${median(times).toFixed(2)} s (${formatValues(times, 2)}); goal: under 3 s`,
  );
}

/** Runs in the sandbox. Alternates between the harness's load and the bare loop on the same cluster. */
async function measurePuts(directory: string): Promise<void> {
  const nodes = ['n1', 'n2', 'n3'];
  const neededPaths = [directory, process.cwd(), process.execPath];
  const host = await startProgramHost(
    new Namespaces({ nodes, identities: {}, neededPaths, isShaped: false }),
    {
      system,
      nodes,
      directory,
      seed: 1,
      options: config.options,
      executable: undefined,
      disks: diskPlanOf([]),
      onEvent: ({ node, reason }) => console.error(node, reason),
    },
  );
  const rates: { harness: number[]; baseline: number[] } = { harness: [], baseline: [] };
  const env = (seed: number): ClientEnv => host.clientEnv(seed);
  for (let round = 0; round < ROUNDS; round++) {
    rates.harness.push(await putsPerSecond(system, config, env, directory, DURATION_MS));
    rates.baseline.push(await measureBaselinePuts(env));
  }
  await host.stop();
  const ratios = rates.harness.map((rate, round) => rate / rates.baseline[round]!);
  console.log(
    `puts a second through the harness: ${formatValues(rates.harness)}; the same client in a bare loop: ${formatValues(rates.baseline)}`,
  );
  console.log(`  ratio ${median(ratios).toFixed(2)} (${formatValues(ratios, 2)}); goal: at least 0.9`);
}

/** Returns the puts per second of a loop without generator or history, which only counts successes. */
async function measureBaselinePuts(env: (seed: number) => ClientEnv): Promise<number> {
  let ok = 0;
  let isOver = false;
  const clients = Array.from({ length: CLIENTS }, async (_, seed) => {
    const client = system.createClient(env(seed), config);
    for (let value = 0; !isOver; value++) {
      const invocation = { f: 'put', key: `k${1 + (value % 100)}`, value: `${seed}-${value}` };
      const { type } = await new Promise<{ readonly type: string }>((done) =>
        client.invoke(invocation, 5000, done),
      );
      if (type === 'ok') ok++;
    }
    client.close();
  });
  await new Promise((resolve) => setTimeout(resolve, DURATION_MS / 2));
  const before = ok;
  const from = performance.now();
  await new Promise((resolve) => setTimeout(resolve, DURATION_MS));
  const rate = (ok - before) / ((performance.now() - from) / 1000);
  isOver = true;
  await Promise.all(clients);
  return rate;
}
