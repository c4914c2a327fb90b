/** Formats caveats for the terminal. */
import chalk from 'chalk';
import type { Caveat } from '../../../checkers/caveats.ts';
import { printable } from '../../../platform/text/printable.ts';
import { describeCountedCaveat, type CountedCaveat } from '../../campaign/report/caveats.ts';
import { wrapText } from './terminal-size.ts';

/** These describe the scope of a plan rather than something that happened, so they are dimmed. */
const SCOPE_CAUSES: readonly Caveat['cause'][] = [
  'no-faults',
  'late-work',
  'by-plan',
  'advice',
  'unknown',
  'absent-reads',
];

export function formatCaveats(
  caveats: readonly CountedCaveat[],
  indent = '  ',
  columns = Infinity,
): readonly string[] {
  return caveats.flatMap((caveat) => {
    const isScope =
      caveat.stance === 'scope' && (SCOPE_CAUSES.includes(caveat.cause) || caveat.part === 'outage');
    const text = `${indent}${isScope ? '·' : chalk.yellow('!')} ${printable(describeCountedCaveat(caveat))}`;
    return wrapText(text, columns, `${indent}  `).map((line) => (isScope ? chalk.dim(line) : line));
  });
}
