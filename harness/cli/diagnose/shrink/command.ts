/** `faultline shrink [RUN]`: reduces a failing run to a minimal plan. */
import { Command, InvalidArgumentError } from 'commander';
import { experimentJobsOption } from '../../options/jobs-option.ts';
import { binOption } from '../../options/overrides.ts';
import { DEFAULT_CONFIRMATIONS, type ShrinkCliOptions } from './options.ts';
import { verboseOption } from '../../options/verbose-option.ts';

export function shrinkCommand(): Command {
  return new Command('shrink')
    .description('reduce a failing run to a minimal case')
    .argument('[run]', 'folder of a run or a failing seed, plan file or built-in plan name', 'results/latest')
    .option(
      '--budget <duration>',
      'time limit, apart from the runs that check the failure, save the result and --confirm it; defaults to 60s, or 5m for a program or Maelstrom nodes',
    )
    .option(
      '--host <name>',
      'how nodes run; defaults to sim or lockstep if the failure occurs there, and otherwise to real time',
    )
    .option(
      '--finding <signature>',
      "the finding to preserve, such as 'set: lost element'; defaults to the run's first that is not known",
    )
    .addOption(experimentJobsOption())
    .addOption(binOption())
    .option(
      '--confirm <count>',
      `for an external program, how many times to run the shrunk plan in real time to see how often it fails; defaults to ${DEFAULT_CONFIRMATIONS}`,
      parseNonNegativeCount,
    )
    .option('--seed <number>', "override the plan's seed")
    .option(
      '--yes',
      'do not ask before connecting to the servers or machines that the plan names, and running its commands',
    )
    .option('--out <dir>', 'directory for run folders', 'results')
    .addOption(
      verboseOption('each shrinking step, each refused proof of a cause, latency tables and all checks'),
    )
    .option('--json', 'print the report as JSON')
    .addHelpText(
      'after',
      `
Removes nodes, clients, faults, keys and operations as long as the same finding occurs. The result is
saved as a new run in <out>/<plan>-shrunk/. Its plan.yaml lists every operation and fault with its time,
and shrink.json lists the reductions. Ctrl-C keeps the smallest case found so far.
A run of Maelstrom nodes is shrunk in lockstep mode, which runs the nodes deterministically in virtual time.
Trying one smaller plan takes about a second.

For an external program, the operations of the proof and the faults near them are tried first. The shrunk
plan is then run in real time (see --confirm), and the report says how many of those runs failed.

If an SQL database violated its isolation level, the run is reduced to an SQL script, reproducer.sql in
the run's folder. If no script reproduces the anomaly, or if --host or --seed is given, the result is a
shrunk plan, as for any other run.

For a seed that failed in "exec" or "go-test", the thread holds are reduced to those that the failure
needs. The result is saved in the seed's folder, as shrunk/.

Exit codes: 0 a case was saved, which is minimal unless the time ran out, 2 the plan does not fail, 254 invalid arguments or plan.

Examples:
  faultline shrink
  faultline shrink results/raft-kv/2026-01-31T120000Z-42 --budget 5m
  faultline shrink plans/bugs/raft-kv/stale-read.yaml --seed 7
  faultline shrink results/exec/store_test-5c1f09ab/seed-17
  faultline replay results/latest --host process -n 10       # confirm the result on real processes`,
    )
    .action(async (path: string, options: ShrinkCliOptions) => {
      const { shrink } = await import('./shrink.ts');
      process.exitCode = await shrink(path, options);
    });
}

function parseNonNegativeCount(text: string): number {
  if (!/^\d{1,4}$/.test(text)) throw new InvalidArgumentError('expected an integer from 0 to 9999');
  return Number(text);
}
