/** Decides whether the paths of `init --from` are compose files or a Go lab solution. */
import { statSync } from 'node:fs';
import { findMainFile } from '../system/compose/files.ts';
import { LabError, readLayout } from './go-lab/layout.ts';

/** Any file is read as a compose file. A folder is a compose project if it has a compose file and no lab. */
export function isComposeSource(path: string): boolean {
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true) return true;
  if (findMainFile(path) === undefined) return false;
  try {
    readLayout(path);
    return false;
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    return true;
  }
}
