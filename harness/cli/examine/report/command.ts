/** `faultline report [RUN|CAMPAIGN|HISTORY]`: writes a report in HTML or Markdown. */
import { Command } from 'commander';
import { addInterpretationOptions, type InterpretationNames } from '../../options/interpretation-options.ts';
import type { ReportCliOptions } from './report.ts';

export function reportCommand(names: InterpretationNames): Command {
  const command = new Command('report')
    .description('write a self-contained HTML report of a run, seed, campaign or history')
    .argument(
      '[run]',
      'folder of a run, failing seed or campaign, or a history file to check first',
      'results/latest',
    )
    .option(
      '--out <file>',
      'output file; with the ending .md, a bug report that needs no Faultline; defaults to report.html in the folder or next to the history',
    );
  command.option('--open', 'open the report in a browser');
  return addInterpretationOptions(command, names)
    .option('--replay', "replay the run for its cluster view, which executes the run's programs or modules")
    .addHelpText(
      'after',
      `
Examples:
  faultline report --open
  faultline report --out issue.md
  faultline report results/raft-kv/2026-11-25T234426Z-1 --out report.html
  faultline report results/etcd/explored-2026-11-25T234426Z-1 --open
  faultline report locks.edn --model mutex`,
    )
    .action(async (run: string, options: ReportCliOptions) => {
      const { report } = await import('./report.ts');
      process.exitCode = await report(run, options);
    });
}
