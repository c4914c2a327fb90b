/** `faultline exec -- COMMAND`: runs any command deterministically, in virtual time. */
import { Command, Option } from 'commander';
import { formatDuration } from '../../fields/units.ts';
import { toCount, toDuration, toSeed } from '../options/parsers.ts';
import type { Defaults, ExecOptions } from './exec.ts';

const DEFAULTS: Defaults = { timeout: 3_600_000, limit: 10_000, out: 'results' };

export function execCommand(): Command {
  return new Command('exec')
    .description(
      'run any command or test binary in virtual time, with its threads in an order chosen by a seed',
    )
    .usage('[options] -- <command> [arguments...]')
    .argument('<command...>', 'the program and its arguments')
    .option(
      '--seed <number>',
      "first seed, 1 by default; without --seeds, run only this seed and print the command's output",
      toSeed,
    )
    .option('--seeds <count>', 'number of seeds to try', toCount)
    .option('--fail-fast', 'stop at the first failing seed')
    .option(
      '--jobs <count>',
      'number of seeds to run at a time; they share the files outside /tmp',
      toCount,
      1,
    )
    .addOption(
      new Option('--timeout <duration>', 'virtual time limit per seed')
        .argParser(toDuration)
        .default(DEFAULTS.timeout, formatDuration(DEFAULTS.timeout)),
    )
    .addOption(
      new Option('--limit <duration>', 'CPU time for which a thread may run without a system call')
        .argParser(toDuration)
        .default(DEFAULTS.limit, formatDuration(DEFAULTS.limit)),
    )
    .option('--out <dir>', 'directory for the output of failing seeds', DEFAULTS.out)
    .option('--json', 'print the summary as JSON; other output goes to stderr')
    .addHelpText(
      'after',
      `
The command and its child processes run one thread at a time. The seed determines that order and all random
bytes, and idle time is skipped. A seed fails if the command exits with an error, is killed, deadlocks or
exceeds --timeout. The command has its own loopback network and /tmp, no other network, and no input.
Requires Linux on x86-64. Threads switch only at system calls, so data races on memory are not found.

Examples:
  faultline exec --seeds 200 -- ./server.test -test.run Election
  faultline exec --seed 17 -- ./server.test -test.run Election    # repeat one seed
  faultline exec --seeds 50 --jobs 4 -- python3 -m unittest

Exit codes: 0 all seeds passed, 1 a seed failed, 2 the command used an unsupported system call or a thread
ran longer than --limit without a system call, 130 interrupted, 254 invalid arguments or not supported on
this machine, 255 internal error.`,
    )
    .action(async (argv: string[], options: ExecOptions) => {
      const { exec } = await import('./exec.ts');
      process.exitCode = await exec(argv, options, DEFAULTS);
    });
}
