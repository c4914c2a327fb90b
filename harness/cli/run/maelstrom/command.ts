/** `faultline maelstrom [test] -w WORKLOAD --bin NODE`: accepts the command line of Maelstrom. */
import { Command, InvalidArgumentError, Option } from 'commander';
import { parseDuration } from '../../../plan/fields/units.ts';
import { LATENCY_DISTRIBUTIONS } from '../../../hosts/stdio/settings.ts';
import { TOPOLOGIES } from '../../../hosts/stdio/topologies.ts';
import { CHALLENGES } from '../../../plan/starters/maelstrom/challenges.ts';
import { describeIgnoredOption } from './maelstrom-options.ts';
import type { MaelstromCliOptions } from './maelstrom.ts';
import { reporterOption } from '../../options/reporter-option.ts';
import { portOption } from '../../examine/serve/command.ts';
import { RUN_VERBOSE_HELP, verboseOption } from '../../options/verbose-option.ts';

const WORKLOADS = [
  'echo',
  'unique-ids',
  'broadcast',
  'g-set',
  'g-counter',
  'pn-counter',
  'lin-kv',
  'kafka',
  'txn-list-append',
  'txn-rw-register',
];
/** Maelstrom's names for faults. */
const NEMESIS_NAMES = ['partition', 'kill', 'pause'];

export function maelstromCommand(): Command {
  return new Command('maelstrom')
    .description('test a Maelstrom node, using the same options as Maelstrom')
    .argument(
      '[words...]',
      '`serve` to browse all runs, or the optional word `test`; arguments after `test` or `--` are passed to the node',
    )
    .addOption(new Option('-w, --workload <name>', 'workload to run').choices(WORKLOADS).default('lin-kv'))
    .option('--bin <path>', 'node executable; required for a test')
    .addOption(
      new Option(
        '--challenge <number>',
        'use the options and performance goals of this Gossip Glomers challenge',
      ).choices(Object.keys(CHALLENGES)),
    )
    .option('--node-count <n>', 'number of nodes, named n0, n1, …', integerAtLeast(1))
    .option('--nodes <names>', 'comma-separated node names, such as a,b,c; defaults to n1 to n5')
    .option('--time-limit <seconds>', 'duration of the workload', seconds, 60)
    .option('--rate <n>', 'total requests per second across all clients', parsePositive, 5)
    .option('--concurrency <n>', 'number of clients; 4n means four per node', parseConcurrency, '1n')
    .option('--latency <ms>', 'mean latency of messages between nodes', milliseconds, 0)
    .addOption(
      new Option('--latency-dist <name>', 'latency distribution')
        .choices(LATENCY_DISTRIBUTIONS)
        .default('constant'),
    )
    .option('--nemesis <faults>', `faults to inject: ${NEMESIS_NAMES.join(', ')}`, parseNemeses)
    .option(
      '--nemesis-interval <seconds>',
      'duration of each fault and of the gap between faults; defaults to 10, or to a quarter of --time-limit if that is under 40 seconds',
      seconds,
    )
    .addOption(
      new Option('--topology <name>', 'topology that the broadcast workload sends to the nodes').choices(
        TOPOLOGIES,
      ),
    )
    .option('--key-count <n>', 'number of keys', integerAtLeast(1))
    .option('--max-txn-length <n>', 'maximum number of steps in a transaction', integerAtLeast(1))
    .option(
      '--max-writes-per-key <n>',
      'number of writes after which a new key replaces a key',
      integerAtLeast(1),
    )
    .option('--consistency-models <names>', 'required isolation level; defaults to strict-serializable')
    .option(
      '--availability <share>',
      'fraction of requests that must succeed: total, or a number from 0 to 1',
      parseAvailability,
    )
    .option(
      '--settle <seconds>',
      'maximum time for the nodes to converge at the end of the test',
      seconds,
      15,
    )
    .option('--lockstep', 'run in virtual time, one thread at a time, so that a seed repeats exactly')
    .option('--test-count <n>', 'number of runs, with consecutive seeds', integerAtLeast(1), 1)
    .option('--log-stderr', 'print the stderr of the nodes')
    .option('--log-net-send', 'print each message when it is sent')
    .option('--log-net-recv', 'print each message when it is received')
    .option('--seed <number>', 'seed for requests, faults, latencies and message loss; random by default')
    .option('--out <dir>', 'directory for run folders', 'results')
    .option('--plan', 'print the equivalent plan and exit')
    .addOption(reporterOption('additional reporter: junit=FILE or github'))
    .option('--plain', 'print plain text instead of showing the live dashboard')
    .addOption(verboseOption(RUN_VERBOSE_HELP))
    .option('--json', 'print the verdict as JSON; progress goes to stderr')
    .addOption(portOption('port for `serve`, on 127.0.0.1'))
    .addHelpText(
      'after',
      `
Examples:
  faultline maelstrom test -w echo --bin ./node --node-count 1 --time-limit 10
  faultline maelstrom -w broadcast --bin ./node --node-count 5 --time-limit 20 --rate 10 --nemesis partition
  faultline maelstrom --challenge 3d --bin ./node
  faultline maelstrom -w unique-ids --bin ./node.py --node-count 3 -- --verbose
  faultline maelstrom -w broadcast --bin ./node --node-count 25 --latency 100 --plan > plan.yaml
  faultline maelstrom serve
  alias maelstrom='faultline maelstrom'        # keeps existing Maelstrom commands working`,
    )
    .action(async (words: string[], given: ParsedOptions, command: Command) => {
      const isGiven = (name: string): boolean => command.getOptionValueSource(name) === 'cli';
      if (words.join(' ') === 'serve' && !isGiven('bin')) {
        const unused = command.options.find(
          (option) => isGiven(option.attributeName()) && !/^(out|port)$/.test(option.name()),
        );
        if (unused !== undefined) command.error(`error: ${unused.long} has no effect on \`serve\``);
        process.exitCode = await (await import('../../examine/serve/serve.ts')).serve(given.out, given.port);
        return;
      }
      if (!isGiven('bin')) command.error("error: required option '--bin <path>' not specified");
      if (isGiven('port')) command.error('error: --port applies only to `serve`');
      const options = { ...given, ...challengeOptions(given, command) };
      const ignored = describeIgnoredOption(options, isGiven);
      if (ignored !== undefined) command.error(`error: ${ignored}`);
      const { maelstrom } = await import('./maelstrom.ts');
      process.exitCode = await maelstrom(words, options);
    });
}

interface ParsedOptions extends MaelstromCliOptions {
  readonly challenge?: string;
  readonly port: number;
}

/** Returns the options of the challenge, except those given explicitly on the command line. */
function challengeOptions({ challenge }: ParsedOptions, command: Command): Partial<MaelstromCliOptions> {
  if (challenge === undefined) return {};
  const options = Object.entries(CHALLENGES[challenge]!);
  return Object.fromEntries(options.filter(([name]) => command.getOptionValueSource(name) !== 'cli'));
}

function integerAtLeast(minimum: number): (text: string) => number {
  return (text) => {
    if (/^\d+$/.test(text) && Number(text) >= minimum) return Number(text);
    throw new InvalidArgumentError(`expected an integer of at least ${minimum}`);
  };
}

function parseNonNegative(text: string): number {
  const value = Number(text);
  if (text.trim() !== '' && Number.isFinite(value) && value >= 0) return value;
  throw new InvalidArgumentError('expected a non-negative number');
}

function parsePositive(text: string): number {
  const value = parseNonNegative(text);
  if (value > 0) return value;
  throw new InvalidArgumentError('expected a number greater than 0');
}

/** Maelstrom's options are bare numbers. A duration with units, such as `1m30s`, is accepted too. */
function milliseconds(text: string): number {
  const parsed = parseDuration(text);
  return 'value' in parsed ? parsed.value : parseNonNegative(text);
}

function seconds(text: string): number {
  const parsed = parseDuration(text, { positive: true });
  return 'value' in parsed ? parsed.value / 1000 : parsePositive(text);
}

function parseAvailability(text: string): number {
  if (text === 'total') return 1;
  const value = parseNonNegative(text);
  if (value <= 1) return value;
  throw new InvalidArgumentError('expected total, or a number from 0 to 1');
}

function parseConcurrency(text: string): string {
  if (/^[1-9]\d*n?$/.test(text)) return text;
  throw new InvalidArgumentError('expected a number such as 10, or 4n for four per node');
}

function parseNemeses(text: string): string {
  const unknown = text.split(/[\s,]+/).find((name) => name !== '' && !NEMESIS_NAMES.includes(name));
  if (unknown === undefined) return text;
  throw new InvalidArgumentError(`expected one or more of ${NEMESIS_NAMES.join(', ')}`);
}
