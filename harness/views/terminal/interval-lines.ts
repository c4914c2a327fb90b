/** The part of `why` on the interval in which a node broke an invariant. */
import chalk from 'chalk';
import { printableLine } from '../../../platform/text/printable.ts';
import { elideMiddle, formatRunTime, formatWithCommas, plural } from '../../../platform/text/text.ts';
import { describeChanges } from '../../judge/explain/checks/status-interval.ts';
import type { BrokenInterval, RareCode } from '../../store/why.ts';

const MAX_FUNCTIONS = 10;

export function describeInterval({ node, from, until, changes }: BrokenInterval): string {
  const what = changes.length === 0 ? 'reported no change' : `changed ${describeChanges(changes)}`;
  return `Between ${formatRunTime(from)} and ${formatRunTime(until)}, ${node} ${what}.`;
}

export const rareCodeName = ({ name, isBranch }: RareCode): string =>
  isBranch ? `a branch of ${name}` : name;

export function intervalLines(interval: BrokenInterval): readonly string[] {
  const { node, lines, lineCount, code = [] } = interval;
  const row = (one: RareCode): string => {
    const rarity = one.earlierRuns === 0 ? 'never before' : `${plural(one.earlierRuns, 'time')} before`;
    const text = `${elideMiddle(rareCodeName(one))}${one.place === undefined ? '' : ` (${one.place})`}`;
    return `  ${printableLine(text)}  ${chalk.dim(`${formatRunTime(one.at)}, ${rarity}`)}`;
  };
  return [
    printableLine(describeInterval(interval)),
    ...(lineCount === 0
      ? []
      : [`It printed ${plural(lineCount, 'line')}${lineCount > lines.length ? ', ending with' : ''}:`]),
    ...lines.map((line) => `  | ${printableLine(line)}`),
    ...(code.length === 0
      ? []
      : [printableLine(`Code that ran on ${node} then, and rarely before on any node:`)]),
    ...code.slice(0, MAX_FUNCTIONS).map(row),
    ...(code.length > MAX_FUNCTIONS
      ? [`  and ${formatWithCommas(code.length - MAX_FUNCTIONS)} more in why.json`]
      : []),
  ];
}
