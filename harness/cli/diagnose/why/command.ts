/** `faultline why [RUN]`: finds the cause of a failure by experiments. */
import { Command } from 'commander';
import { experimentJobsOption } from '../../options/jobs-option.ts';
import type { WhyOptions } from './why.ts';

export function whyCommand(): Command {
  return new Command('why')
    .description('find out when a failure became inevitable, and what it needs')
    .argument('[run]', 'folder of a run, or of a failing seed of exec or go-test', 'results/latest')
    .option(
      '--budget <duration>',
      'time limit, which only the runs that check the recording can exceed; defaults to 1m, or to 5m if the nodes are processes',
    )
    .option(
      '--finding <signature>',
      "the finding to explain, such as 'set: lost element'; defaults to the run's first that is not known",
    )
    .addOption(experimentJobsOption())
    .option('--bin <dir>', "the folder of the system's executables, if they have moved")
    .option(
      '--yes',
      'do not ask before connecting to the servers or machines that the plan names, and running its commands',
    )
    .option('--json', 'print the result as JSON; progress goes to stderr')
    .addHelpText(
      'after',
      `
First lists what ran between the operations or statuses that show the failure, or proves the race of a seed.
Then runs variations, and prints each of these answers when it has it, with the counts behind it:
  - when the failure became inevitable, with the events and log lines of that interval;
  - which faults, holds, settings and statement forms it needs;
  - which functions ran in the failing run and in none of its passing neighbours.
A run in real time gets only the second. What the runs do not decide is reported as undecided.

The result is saved as why.json in the run folder, where "faultline report" draws it. Ctrl-C reports what
is known so far.

Exit codes: 0 the runs support a statement, 2 they support none or the run does not replay exactly,
130 interrupted, 254 invalid arguments or a run without a finding.

Examples:
  faultline why
  faultline why results/etcd/2026-01-31T120000Z-42 --budget 10m
  faultline why results/exec/store_test-5c1f09ab/seed-17`,
    )
    .action(async (path: string, options: WhyOptions) => {
      const { why } = await import('./why.ts');
      process.exitCode = await why(path, options);
    });
}
