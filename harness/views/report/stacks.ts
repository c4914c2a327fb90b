import { join } from 'node:path';
import { STACKS_FILE, readDumps, stackLines } from '../../../tracer/index.ts';
import { isSafeFile } from '../../store/run-files.ts';

/** Returns the stacks of a run's crashes, deadlocks, spins and stalls as lines of text. */
export function readStackLines(folder: string): readonly string[] {
  return stackLines(isSafeFile(folder, join(folder, STACKS_FILE)) ? readDumps(folder) : [], folder);
}
