/** Ends `exec` as if the command had run once: applies the changes of one seed to the user's files. */
import { printableLine } from '../../../../platform/text/printable.ts';
import type { SeedFiles } from '../../../run/command/seed-files.ts';
import type { SeedOptions } from '../../options/seed-options.ts';
import { humanOutput, stderr } from '../../output.ts';

const MAX_LISTED_FILES = 10;

export interface FileOptions {
  readonly discardChanges?: boolean;
  readonly shareFiles?: boolean;
}

export async function applyChanges(files: SeedFiles, options: FileOptions & SeedOptions): Promise<void> {
  const { seeds = options.for === undefined ? 1 : Infinity, discardChanges, json } = options;
  const result = discardChanges === true ? undefined : await files.apply(seeds === 1);
  if (result === undefined) return;
  const { seed, count, skipped, error, keptIn } = result;
  if (seeds > 1 && count > 0)
    humanOutput(json).line(
      `applied the changes of seed ${seed} to ${count} ${count === 1 ? 'file' : 'files'}`,
    );
  const more = skipped.length - MAX_LISTED_FILES;
  const warnings = [
    ...(error === undefined ? [] : [`no change of seed ${seed} was applied: ${error}`]),
    ...skipped.slice(0, MAX_LISTED_FILES).map(({ path, reason }) => `${path} was left as it is: ${reason}`),
    ...(more > 0 ? [`${more} more files were left as they are`] : []),
    ...(keptIn === undefined ? [] : [`what seed ${seed} wrote there is in ${keptIn}`]),
  ];
  for (const warning of warnings) stderr.line(`faultline: ${printableLine(warning)}`);
}
