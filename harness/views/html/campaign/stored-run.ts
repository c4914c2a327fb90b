/** Reads a run that a campaign refers to. The campaign's page does without a run that is missing or damaged. */
import { SetupError } from '../../../../platform/node/setup-error.ts';
import { readVerdict } from '../../../store/read-verdict.ts';
import { findRunFolder, type RunFolder } from '../../../store/run-folder.ts';
import type { RunVerdict } from '../../../store/verdict.ts';

export interface StoredRun {
  readonly folder: RunFolder;
  readonly verdict: RunVerdict;
}

export function readRun(path: string | undefined): StoredRun | undefined {
  try {
    const folder = path === undefined ? undefined : findRunFolder(path);
    const read = folder && readVerdict(folder.verdict);
    return folder && read && 'verdict' in read ? { folder, verdict: read.verdict } : undefined;
  } catch (error) {
    if (error instanceof SetupError) return undefined;
    throw error;
  }
}
