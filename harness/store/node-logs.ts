/** The log files in a node's folder. */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { TIMESTAMPED_OUTPUT_FILE } from '../hosts/log-files.ts';

/** Returns the names of the nodes in a run's `nodes` folder, sorted. */
export function listNodes(folder: string): readonly string[] {
  return existsSync(folder) && statSync(folder).isDirectory() ? readdirSync(folder).sort() : [];
}

/** Returns the path of the log that has one timestamped JSON object per line. */
export function timestampedLogPath(nodeFolder: string): string {
  const output = join(nodeFolder, TIMESTAMPED_OUTPUT_FILE);
  return existsSync(output) ? output : join(nodeFolder, 'node.log');
}
