/** `npm run bench -- servers`: what a deterministic seed of seven servers costs. `--help` lists the options. */
import { Command, InvalidArgumentError, Option } from 'commander';
import { execa } from 'execa';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { measureCheck, measureTestCommand, type Pair } from './commands.ts';
import { measureUntraced, measureWarmSeed, type SeedCounts } from './measure.ts';

const CHECKOUT = fileURLToPath(new URL('../../..', import.meta.url));
const SHORT_SEEDS: SeedCounts = { warmUp: 2, seeds: 4 };
/** One seed of half a minute warms the tracer up. */
const LONG_SEEDS: SeedCounts = { warmUp: 1, seeds: 1 };
/** By the name of a plan in this folder. `program` names the server's processes. */
const SERVERS: Readonly<Record<string, SeedCounts & { readonly program: string }>> = {
  etcd: { program: 'etcd', ...SHORT_SEEDS },
  redis: { program: 'redis-server', ...SHORT_SEEDS },
  python: { program: 'python3', ...SHORT_SEEDS },
  small: { program: 'small-server', ...SHORT_SEEDS },
  garage: { program: 'garage', ...LONG_SEEDS },
  postgres: { program: 'postgres', ...LONG_SEEDS },
  zookeeper: { program: 'java', ...LONG_SEEDS },
};

interface Options extends Partial<SeedCounts> {
  readonly only: readonly string[];
  readonly baseline?: string;
  readonly tests: readonly string[];
  readonly untraced: boolean;
  readonly hashes?: boolean;
}

const CHECK_ROW = 'check';
const names = [...Object.keys(SERVERS), CHECK_ROW];
const options = new Command('npm run bench -- servers')
  .description(
    'Prints the CPU time of a warm seed of explore. Needs the Debian packages etcd-server, redis-server, postgresql, zookeeper, gcc and python3, and garage 2 (conda-forge) on the PATH. The row "check" compares the wall time of that command on 10,000 keys with JSON.parse.',
  )
  .addOption(new Option('--only <servers...>', 'rows to measure').choices(names).default(names, 'all'))
  .option('--tests <commands...>', 'also measure these shell commands under exec, against a native run', [])
  .option('--baseline <dir>', 'also measure this built checkout')
  .option(
    '--seeds <count>',
    'seeds to measure; defaults to 4, to 1 for a slow server, and to 10 with --hashes',
    parseCount,
  )
  .option('--warm-up <count>', 'seeds to run before those; defaults to 2, or 1 for a slow server', parseCount)
  .option('--no-untraced', 'do not run the servers in real time')
  .addOption(
    new Option('--hashes', 'instead, compare each seed in a campaign with the same seed alone').conflicts([
      'baseline',
      'warmUp',
    ]),
  )
  .parse()
  .opts<Options>();
const servers = options.only.filter((name) => name !== CHECK_ROW);

if (servers.includes('small')) await buildSmallServer();
await (options.hashes ? compareHashes() : printTable());

async function buildSmallServer(): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-bench-'));
  process.on('exit', () => rmSync(folder, { recursive: true }));
  await execa('cc', [
    '-O1',
    '-g',
    '-o',
    join(folder, 'small-server'),
    join(CHECKOUT, 'bench/servers/small.c'),
  ]);
  process.env['PATH'] = `${folder}${delimiter}${process.env['PATH']}`;
}

async function compareHashes(): Promise<void> {
  const args = [
    join(CHECKOUT, 'dist/bench/lockstep-campaign.js'),
    '--seeds',
    String(options.seeds ?? 10),
    ...servers.map(planOf),
  ];
  process.exitCode = (await execa(process.execPath, args, { stdio: 'inherit', reject: false })).exitCode ?? 1;
}

async function printTable(): Promise<void> {
  const { only, baseline, tests } = options;
  const columns = ['server', 'seed', 'untraced', 'ratio', 'tracer', 'stops', 'per stop'];
  if (baseline !== undefined) columns.push('baseline', 'ratio');
  const print = (cells: readonly string[]): void =>
    console.log(`| ${columns.map((_, index) => (cells[index] ?? '–').padEnd(9)).join(' | ')} |`);
  print(columns);
  print(columns.map(() => '-'.repeat(9)));
  const problems: string[] = [];
  for (const name of servers) {
    const plan = planOf(name);
    const server = { ...SERVERS[name]!, ...options };
    const note = (part: string) => (error: Error) =>
      void problems.push(`${name}, ${part}: ${error.message.split('\n').slice(0, 20).join('\n  ')}`);
    const cost = await measureWarmSeed(CHECKOUT, plan, server).catch(note('this checkout'));
    if (cost === undefined) {
      print([name]);
      process.exitCode = 1;
      continue;
    }
    const earlier =
      baseline === undefined
        ? undefined
        : await measureWarmSeed(baseline, plan, server).catch(note('baseline'));
    const untraced = options.untraced
      ? await measureUntraced(CHECKOUT, plan, server.program).catch(note('untraced'))
      : undefined;
    const against = (other: number | undefined): readonly string[] =>
      other === undefined ? ['–', '–'] : [formatSeconds(other), (cost.seconds / other).toFixed(2)];
    print([
      name,
      formatSeconds(cost.seconds),
      ...against(untraced),
      formatSeconds(cost.tracerSeconds),
      Math.round(cost.stops).toLocaleString('en-US'),
      `${Math.round((cost.tracerSeconds / cost.stops) * 1e6)} µs`,
      ...against(earlier?.seconds),
    ]);
  }
  const printPair = (name: string, pair: Promise<Pair>): Promise<void> =>
    pair.then(
      ({ measured, reference }) =>
        print([name, ...[measured, reference].map(formatSeconds), (measured / reference).toFixed(2)]),
      (error: Error) => void problems.push(`${name}: ${error.message}`),
    );
  for (const command of tests) await printPair(command, measureTestCommand(CHECKOUT, command));
  if (only.includes(CHECK_ROW)) await printPair(CHECK_ROW, measureCheck(CHECKOUT));
  for (const problem of problems) console.error(`\nNot measured: ${problem}`);
}

function planOf(name: string): string {
  return join(CHECKOUT, 'bench/servers', `${name}.yaml`);
}

function formatSeconds(seconds: number): string {
  return `${seconds.toFixed(2)} s`;
}

function parseCount(text: string): number {
  if (!/^[1-9]\d*$/.test(text)) throw new InvalidArgumentError('Expected a positive integer.');
  return Number(text);
}
