import type { Selection } from '../../../run/runners/suite/suite.ts';
import { formatRerunCommand } from '../../options/seed-options.ts';
import type { FileOptions } from './final-run.ts';
import { EXEC_DEFAULTS } from './defaults.ts';
import type { FaultOptions } from './fault-options.ts';

/** Returns the command line that runs one seed of `argv` again. */
export function formatExecCommand(
  argv: readonly string[],
  seed: number,
  options: Parameters<typeof formatRerunCommand>[2] &
    FaultOptions &
    FileOptions &
    Selection & { readonly failOnCrash?: boolean; readonly date?: string },
): string {
  const head = [
    'exec',
    ...(options.faults === undefined ? [] : ['--faults', options.faults.join(',')]),
    ...(options.check === undefined ? [] : ['--check', options.check]),
    ...(options.only === undefined ? [] : ['--only', options.only]),
    ...(options.skip ?? []).flatMap((name) => ['--skip', name]),
    ...(options.failOnCrash === true ? ['--fail-on-crash'] : []),
    ...(options.discardChanges === true ? ['--discard-changes'] : []),
    ...(options.shareFiles === true ? ['--share-files'] : []),
  ];
  const date = options.date === undefined ? [] : ['--date', options.date];
  return formatRerunCommand(head, seed, options, EXEC_DEFAULTS, [...date, '--', ...argv]);
}
