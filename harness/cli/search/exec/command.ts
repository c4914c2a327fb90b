/** `faultline exec -- COMMAND`: runs any command deterministically, in virtual time. */
import { Command, Option, InvalidArgumentError } from 'commander';
import { addSeedOptions } from '../../options/seed-options.ts';
import { EXEC_DEFAULTS } from './defaults.ts';
import type { ExecOptions } from './exec.ts';
import { checkOption, faultsOption } from './fault-options.ts';
import { DATE_FORMS, parseStartDate } from '../../../plan/fields/start-date.ts';

export function execCommand(): Command {
  const command = new Command('exec')
    .description(
      'run any command or test binary in virtual time, with its threads in an order chosen by a seed',
    )
    .usage('[options] -- <command> [arguments...]')
    .argument('<command...>', 'the program and its arguments');
  return addSeedOptions(command, EXEC_DEFAULTS, {
    seed: "first seed, 1 by default; without --seeds or --for, run only this seed and print the command's output",
    seeds: 'number of seeds to try',
    jobs: 'number of seeds to run at a time; with --share-files, 1 unless given',
    timeout: 'virtual time limit per seed',
    limit: 'CPU time for which a thread may run without a system call',
    holds: 'hold threads for a moment at instructions that the seed picks, to find races',
  })
    .addOption(faultsOption())
    .addOption(checkOption())
    .addOption(
      new Option('--only <test>', 'run only this test of a suite, as the summary names it')
        .conflicts('skip')
        .argParser((name, earlier?: string) => {
          if (earlier !== undefined)
            throw new InvalidArgumentError(`--only takes one test, and ${earlier} is already given`);
          return name;
        }),
    )
    .option(
      '--skip <test>',
      'leave out this test of a suite; can be repeated',
      (name, names: string[] = []) => [...names, name],
    )
    .addOption(
      new Option(
        '--date <date>',
        'start the clock at this date or time, such as 2031-03-12 or 2031-03-12T10:00:00Z, instead of today',
      )
        .env('FAULTLINE_DATE')
        .argParser(checkDate),
    )
    .option(
      '--keep-written',
      'copy the files that a failing seed wrote in the project to the results; they may hold secrets',
    )
    .option('--no-split', 'run the whole command with each seed, instead of searching test by test')
    .option(
      '--fail-on-crash',
      'fail a seed that prints a panic, an uncaught exception or a sanitizer report, even if it exits with 0',
    )
    .option(
      '--discard-changes',
      'leave all files as they are, instead of running one seed on the real files at the end',
    )
    .addOption(
      new Option(
        '--share-files',
        "let the seeds change the real files outside /tmp, and see each other's changes",
      )
        .conflicts('discardChanges')
        // Seeds that ran at the same time would overwrite each other's files.
        .implies({ jobs: 1 }),
    )
    .addHelpText(
      'after',
      `
The command and its child processes run one thread at a time. The seed determines that order and all random
bytes, and idle time is skipped. A seed fails if the command exits with an error, is killed, deadlocks,
exceeds --timeout, or reports a failed assertion through an Antithesis SDK. The command has its own loopback
network and /tmp, no other network, and no input. Requires Linux.

Every seed starts from the same files, in a copy-on-write view. If the only seed, or else the first whole run that
passed, has changed a file, it runs once more on the real files. The exit code is 2 if that fails or cannot start.

Most seeds also hold threads between system calls, in executables and libraries from C, C++, Rust, Go and Java,
and make file calls and TCP data late. A failure is explained by both sides of its race, or else by the holds that
it needs. "go test" and "cargo test" build once, and each seed runs only the tests.

With enough seeds, the tests of Go, cargo, GoogleTest, CTest, JUnit, pytest and "node --test" run one by one, and
together in every fourth seed. Slow tests, and those without threads or waits, get fewer seeds.

With --faults, the command's file operations are logged, and each distinct state that a kill, a power loss or a disk
error could leave is judged: by --check, or else by whether a file that the command replaces is lost. Each seed gets
about 1,000 states, simplest first; --for tries more. Your files stay as they are.

Examples:
  faultline exec --seeds 200 -- ./server.test -test.run Election
  faultline exec --seed 17 -- ./server.test -test.run Election    # repeat one seed
  faultline exec --seeds 100 -- go test ./...
  faultline exec --seeds 500 --holds-in libsqlite3 -- ./store_test  # hold threads only there
  faultline exec --seeds 50 -- python3 -m unittest
  faultline exec --faults power-loss -- gzip data.txt
  faultline exec --faults crash,power-loss,disk --check './store verify' -- ./store add 5
  faultline exec --for 10m --shard 3/8 -- ./server.test           # then: faultline merge
  faultline exec --for 1h --from results -- ./server.test         # continue last night's seeds
  faultline exec --seeds 50 --discard-changes -- make test          # change no file
  faultline exec --seeds 50 --known known.yaml --reporter junit=junit.xml -- ./server.test

Exit codes: 0 no finding, or only known ones; 1 a new finding; 2 too many seeds were unknown, because the
command used an unsupported system call or a thread ran longer than --limit without one, or a test was too slow
to finish; 130 interrupted; 254 invalid arguments or not supported on this machine; 255 internal error.`,
    )
    .action(async (argv: string[], options: ExecOptions) => {
      const { exec } = await import('./exec.ts');
      process.exitCode = await exec(argv, options);
    });
}

function checkDate(text: string): string {
  if (parseStartDate(text) === undefined) throw new InvalidArgumentError(`expected ${DATE_FORMS}`);
  return text;
}
