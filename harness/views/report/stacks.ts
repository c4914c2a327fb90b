import { join } from 'node:path';
import { readDumps, STACKS_FILE } from '../../../tracer/client/stacks/dump.ts';
import { stackLines } from '../../../tracer/client/stacks/stack-text.ts';
import { isSafeFile } from '../../store/run-files.ts';

/** Returns the stacks of a run's crashes, deadlocks, spins and stalls as lines of text. */
export function readStackLines(folder: string): readonly string[] {
  return stackLines(isSafeFile(folder, join(folder, STACKS_FILE)) ? readDumps(folder) : [], folder);
}
