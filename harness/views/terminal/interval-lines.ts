/** The part of `why` on the interval in which a node broke an invariant, or in which a wrong result arose. */
import chalk from 'chalk';
import { printableLine } from '../../../platform/text/printable.ts';
import { elideMiddle, formatRunTime, formatWithCommas, plural } from '../../../platform/text/text.ts';
import { describeChanges } from '../../judge/explain/circumstances/status-interval.ts';
import type { BrokenInterval, ProofInterval, RareCode } from '../../store/why.ts';

const MAX_FUNCTIONS = { rare: 10, common: 20 } as const;
/** If more functions ran that rarely do, as in a restart or an election, a list of a few points nowhere. */
const MAX_TELLING_FUNCTIONS = 100;

export function describeInterval({ node, from, until, changes }: BrokenInterval): string {
  const what = changes.length === 0 ? 'reported no change' : `changed ${describeChanges(changes)}`;
  return `Between ${formatRunTime(from)} and ${formatRunTime(until)}, ${node} ${what}.`;
}

export const rareCodeName = ({ name, isBranch }: RareCode): string =>
  isBranch ? `a branch of ${name}` : name;

export function intervalLines(interval: BrokenInterval): readonly string[] {
  const { node, lines, lineCount, code = [] } = interval;
  return [
    printableLine(describeInterval(interval)),
    ...(lineCount === 0
      ? []
      : [`It printed ${plural(lineCount, 'line')}${lineCount > lines.length ? ', ending with' : ''}:`]),
    ...lines.map((line) => `  | ${printableLine(line)}`),
    ...codeLines(`Code that ran on ${node} then, and rarely before on any node:`, code),
  ];
}

/** Returns what the history and the logs say, without the code. */
export function proofEventLines({
  from,
  until,
  operations,
  faults,
  events,
  omitted,
}: ProofInterval): readonly string[] {
  const time = (ms: number): string => `${(ms / 1000).toFixed(4)} s`;
  const row = (...cells: readonly (string | undefined)[]): string =>
    `  ${elideMiddle(cells.filter(Boolean).join('  '))}`;
  return [
    'The operations of the proof:',
    ...operations.map((one) =>
      row(
        `${time(one.from)} to ${one.until === undefined ? 'the end' : time(one.until)}`,
        one.node,
        one.text,
      ),
    ),
    `Between ${time(from)} and ${time(until)}${faults.length + events.length === 0 ? ', no fault was active, and no node printed a line.' : ':'}`,
    ...faults.map((fault) => row('already active:', fault)),
    ...events.map(({ at, node, text }) => row(time(at), node, text)),
    ...(omitted === 0 ? [] : [row(`and ${plural(omitted, 'more event')}`)]),
  ].map((line) => printableLine(line));
}

export function proofLines(proof: ProofInterval): readonly string[] {
  const { code = [], events } = proof;
  const rare = code.filter(({ isCommon }) => !isCommon);
  const disturbances = events.filter(({ kind }) => kind === 'fault' || kind === 'node');
  if (rare.length > MAX_TELLING_FUNCTIONS && disturbances.length > 0)
    return [
      ...proofEventLines({
        ...proof,
        events: disturbances,
        omitted: proof.omitted + events.length - disturbances.length,
      }),
      `More than ${MAX_TELLING_FUNCTIONS} functions ran then that had rarely run before; why.json lists them.`,
    ];
  return [
    ...proofEventLines(proof),
    ...codeLines('Code that ran then, and rarely before:', rare),
    ...codeLines(
      'Functions that ran then, and often before, in order:',
      code.filter(({ isCommon }) => isCommon),
    ),
  ];
}

function codeLines(heading: string, code: readonly RareCode[]): readonly string[] {
  const shown = MAX_FUNCTIONS[code[0]?.isCommon ? 'common' : 'rare'];
  const row = (one: RareCode): string => {
    const rarity = one.isCommon
      ? ''
      : `, ${one.earlierRuns === 0 ? 'never' : plural(one.earlierRuns, 'time')} before`;
    const text = `${elideMiddle(rareCodeName(one))}${one.place === undefined ? '' : ` (${one.place})`}`;
    return `  ${printableLine(text)}  ${chalk.dim(formatRunTime(one.at) + rarity)}`;
  };
  return [
    ...(code.length === 0 ? [] : [printableLine(heading)]),
    ...code.slice(0, shown).map(row),
    ...(code.length > shown ? [`  and ${formatWithCommas(code.length - shown)} more in why.json`] : []),
  ];
}
