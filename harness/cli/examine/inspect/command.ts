/** `faultline inspect [RUN|HISTORY]`: browses runs, interactively on a terminal and as text or JSON otherwise. */
import { Command } from 'commander';
import { FILTER_OPTIONS } from './inspect-filter.ts';
import { addInterpretationOptions, type InterpretationNames } from '../../options/interpretation-options.ts';
import type { InspectCliOptions } from './inspect.ts';

export function inspectCommand(names: InterpretationNames): Command {
  const command = new Command('inspect')
    .description('browse the verdict, operations, faults, counterexample and cluster of a run')
    .argument(
      '[run]',
      'folder of a run or failing seed, history file or directory of runs; defaults to the list of all runs',
    )
    .option('--cluster', "open the cluster view: the nodes' roles, states and messages")
    .option('--at <time>', 'open the cluster view at this time instead of at the violation')
    .option('--outline', 'open the cluster view with only faults, roles, marks and log lines')
    .option('--replay', "open the cluster view after a replay that executes the run's programs or modules")
    .option('--diff <run>', 'compare with another run')
    .option('--messages <op>', 'show the messages or SQL statements of the operation with this index')
    .option('--ops', 'print the operations that match the filters')
    .option('--filter <text>', 'filter expression, as typed after / in the inspector');
  for (const [flags, description] of FILTER_OPTIONS) command.option(flags, description);
  return addInterpretationOptions(command, names, '--keys')
    .option('--out <dir>', 'directory that contains the run folders', 'results')
    .option('--json', 'print JSON instead of opening the inspector; one line per operation with --ops')
    .addHelpText(
      'after',
      `
Opens an interactive viewer on a terminal (press ? for keys). Prints text when piped, and JSON with --json.
The y key shows the command that reopens a run, and copies it if the terminal supports OSC 52.

Examples:
  faultline inspect                                        # list all runs
  faultline inspect results/latest
  faultline inspect results/latest --cluster --at 1.5s --filter 'n2 vote'
  faultline inspect store/latest/history.edn.gz            # check and browse a Jepsen history
  faultline inspect locks.edn --model mutex                # takes the same options as "check"
  faultline inspect results/latest --fault partition --type info     # operations during a partition
  faultline inspect results/latest --ops --key k1 --time 1.5s..1.53s | less
  faultline inspect results/latest --messages 2630
  faultline inspect results/latest --filter 'f!=get text=timeout' --json
  faultline inspect results/raft-kv/2026-01-31T120000Z-42 --diff results/latest
  faultline inspect results/latest --json | jq .counterexamples

Exit codes: 0 success, regardless of the verdict; 130 interrupted; 254 run not found or invalid filter.`,
    )
    .action(async (run: string | undefined, options: InspectCliOptions) => {
      const { inspect } = await import('./inspect.ts');
      process.exitCode = await inspect(run, options);
    });
}
