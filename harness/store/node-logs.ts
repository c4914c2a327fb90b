/** The log files in a node's folder. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';

/** The timestamped copy of a Maelstrom node's output, whose `node.log` is plain text. */
export const TIMED_OUTPUT = 'output.jsonl';

/** Returns the path of the log that has one timestamped JSON object per line. */
export function timedLogIn(nodeFolder: string): string {
  const output = join(nodeFolder, TIMED_OUTPUT);
  return existsSync(output) ? output : join(nodeFolder, 'node.log');
}
