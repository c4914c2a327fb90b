/** A run folder that has lost a log or a line of its history may pass a second check, so the run's own verdict is compared. */
import { existsSync } from 'node:fs';
import { findRunFolder } from '../../store/run-folder.ts';
import { unpassedChecks } from '../findings/undecided.ts';
import type { CheckResult } from '../../../checkers/types.ts';

/** Returns a warning for a history that is valid now, unless its run has recorded the same. */
export async function whyVerdictDiffers(history: string): Promise<string | undefined> {
  const file = findRunFolder(history)?.verdict;
  if (file === undefined || !existsSync(file)) return undefined;
  const { readVerdict } = await import('../../store/read-verdict.ts');
  const read = readVerdict(file);
  if (!('verdict' in read)) return `${file} cannot be read, so it was not compared with this verdict`;
  const [check] = unpassedChecks(read.verdict.checks as readonly CheckResult[]);
  return (
    check &&
    `the run itself was ${check.verdict} (${check.checker}: ${check.summary}); its files, the options or Faultline have changed since`
  );
}
