/** The log files in a node's folder. */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';

/** Returns the names of the nodes in a run's `nodes` folder, sorted. */
export function nodesIn(folder: string): readonly string[] {
  return existsSync(folder) && statSync(folder).isDirectory() ? readdirSync(folder).sort() : [];
}

/** The timestamped copy of a Maelstrom node's output, whose `node.log` is plain text. */
export const TIMED_OUTPUT = 'output.jsonl';

/** Returns the path of the log that has one timestamped JSON object per line. */
export function timedLogIn(nodeFolder: string): string {
  const output = join(nodeFolder, TIMED_OUTPUT);
  return existsSync(output) ? output : join(nodeFolder, 'node.log');
}
