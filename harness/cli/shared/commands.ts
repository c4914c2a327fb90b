/** Commands that repeat a recorded run. */
import { relative } from 'node:path';
import { shellWord } from '../../../platform/text/shell-words.ts';

export function replayCommandFor(folder: string): string {
  return `faultline replay ${shellWord(relative(process.cwd(), folder) || '.')}`;
}
