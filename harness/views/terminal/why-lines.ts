/** The result of `why` as text. Each statement comes with the runs that support it. */
import chalk from 'chalk';
import {
  isDecided,
  failingStartOf,
  functionsByTime,
  type FailureTally,
  type WhyAnswers,
  type WhyReport,
  type WhyEvent,
  type WhyFactor,
  type WhyFunctions,
  type WhyPoint,
  type WhySpan,
  type WhyTimeline,
} from '../../store/why.ts';
import { printableLine } from '../../../platform/text/printable.ts';
import { shellWord } from '../../../platform/text/shell-words.ts';
import {
  formatWithCommas,
  elideMiddle,
  elidedSummary,
  formatMilliseconds,
  plural,
} from '../../../platform/text/text.ts';
import { intervalLines, proofLines } from './interval-lines.ts';
import { causeLines } from './cause-lines.ts';
import { debuggerLines } from './debug-lines.ts';

const MAX_FUNCTIONS = { earlier: 12, later: 3 } as const;
const MAX_LISTED_FACTORS = 6;

const formatFailureRatio = ({ runs, failed }: FailureTally): string =>
  `${formatWithCommas(failed)} of ${formatWithCommas(runs)}`;
const safeText = (text: string): string => printableLine(elideMiddle(text));

/** Returns a function that takes further answers, and returns the lines that it has not returned before. */
export function createAnswerLines({
  summary,
  signature,
}: WhyReport['finding']): (answers: WhyAnswers) => readonly string[] {
  const heading = [
    chalk.bold(printableLine(elidedSummary(summary))),
    chalk.dim(`signature: ${printableLine(shellWord(signature))}`),
  ];
  const shown = new Set<string>();
  let known: WhyAnswers = {};
  return (answers) => {
    const isRevised = known.timeline !== undefined;
    known = { ...known, ...answers };
    return [
      ...heading.splice(0),
      ...sectionsOf(known).flatMap(([title, lines]) => {
        const text = lines.join('\n');
        if (shown.has(text)) return [];
        shown.add(text);
        return sectionLines(title === 'When' && isRevised ? 'When, after more runs' : title, lines);
      }),
    ];
  };
}

function sectionsOf(answers: WhyAnswers): readonly (readonly [title: string, lines: readonly string[]])[] {
  const { broken, proof, cause, timeline, factors = [] } = answers;
  return [
    ['Where', broken ? intervalLines(broken) : proof ? proofLines(proof) : []],
    ['Cause', causeLines({ cause })],
    ['When', timeline === undefined || isTimeOpen(answers) ? [] : timelineLines(timeline)],
    // Holds and functions only hint at what a cause states, and may be those of a bystander.
    ['What it needs', cause === undefined ? factorLines(factors) : []],
    ['Functions', timeline === undefined || cause !== undefined ? [] : functionLines(answers)],
  ];
}

const isTimeOpen = ({ broken, proof, cause, timeline }: WhyAnswers): boolean =>
  (broken ?? proof ?? cause) !== undefined && !timeline?.interval && failingStartOf(timeline) === undefined;

/** Returns the answers that `answerLines` has not returned yet, and the notes. */
export function whyLines(
  whyReport: WhyReport,
  answerLines = createAnswerLines(whyReport.finding),
): readonly string[] {
  const { timeline, notes, runs, undecided, elapsedMs } = whyReport;
  const realTime = whyReport.isDeterministic
    ? []
    : ['Times and functions need a run that repeats exactly, on host sim or lockstep.'];
  return [
    ...answerLines(whyReport),
    '',
    ...notes,
    ...(isTimeOpen(whyReport) && timeline?.isCutShort === true
      ? ['A larger --budget may show when the failure became inevitable.']
      : []),
    ...realTime,
    `${plural(runs, 'run')} in ${formatMilliseconds(elapsedMs)}${whyReport.interrupted ? ', interrupted' : ''}` +
      (undecided === 0
        ? ''
        : `; ${formatWithCommas(undecided)} of them, unknown or with another finding, did not count`),
  ];
}

function sectionLines(title: string, lines: readonly string[]): readonly string[] {
  return lines.length === 0 ? [] : ['', chalk.bold(title), ...lines.map((line) => line && `  ${line}`)];
}

function timelineLines(timeline: WhyTimeline): readonly string[] {
  const { end, horizon, interval, rises = [] } = timeline;
  const time = (ms: number): string => (end < 1000 ? `${ms.toFixed(3)} ms` : `${(ms / 1000).toFixed(4)} s`);
  const describePoint = (point: WhyPoint): string =>
    `kept until ${time(point.at)}, ${formatFailureRatio(point)} runs failed`;
  const eventLine = ({ at, node, text }: WhyEvent): string =>
    `  ${time(at)}  ${safeText(node === undefined ? text : `${node}  ${text}`)}`;
  const eventLines = ({ events, omitted, preceding = [] }: WhySpan): readonly string[] => [
    ...(preceding.length === 0
      ? []
      : ['Just before:', ...preceding.map((event) => chalk.dim(eventLine(event)))]),
    events.length === 0 ? 'The run recorded no event in that interval.' : 'In that interval:',
    ...events.map(eventLine),
    ...(omitted === 0 ? [] : [`  and ${plural(omitted, 'more event')}`]),
  ];
  const method = [
    'Each run repeats the original until a time, and draws the rest anew without further faults.',
    ...(horizon === undefined
      ? []
      : [`Many runs fail sooner or later, so only failures until ${time(horizon)} count.`]),
  ];
  if (interval === null) {
    const start = failingStartOf(timeline);
    const verdict =
      start === undefined
        ? `Undecided: the runs show no interval.${timeline.isCutShort === true ? ' A larger --budget may.' : ''}`
        : `${start.failed === start.runs ? 'It fails whatever the schedule' : 'No moment stands out'}: drawn anew from the start, ${formatFailureRatio(start)} runs failed.`;
    return [verdict, ...method.map((line) => chalk.dim(line))];
  }
  return [
    ...rises.flatMap((rise) => [
      `The failure became more likely between ${time(rise.from.at)} and ${time(rise.to.at)}:`,
      `${describePoint(rise.from)}; ${describePoint(rise.to)}.`,
      ...eventLines({ ...rise, preceding: [] }),
      '',
    ]),
    `The failure became inevitable between ${time(interval.from.at)} and ${time(interval.to.at)}; the run ended at ${time(end)}:`,
    `${describePoint(interval.from)}; ${describePoint(interval.to)}.`,
    ...eventLines(timeline),
    ...method.map((line) => chalk.dim(line)),
  ];
}

function factorLines(factors: readonly WhyFactor[]): readonly string[] {
  const having = (conclusion: WhyFactor['conclusion']): readonly WhyFactor[] =>
    factors.filter((factor) => factor.conclusion === conclusion);
  const counts = (factor: WhyFactor): string =>
    factor.leadsTo !== undefined
      ? `without it, another fault, the ${safeText(factor.leadsTo)}, did not take place`
      : factor.without.failed > 0 && factor.with.runs === 0
        ? 'a run without it failed'
        : `runs that failed: ${formatFailureRatio(factor.with)} with it, ${formatFailureRatio(factor.without)} without`;
  const line = (label: string, factor: WhyFactor): string =>
    `${label}  ${safeText(factor.name)}  ${chalk.dim(`(${counts(factor)})`)}`;
  const unnecessary = having('unnecessary');
  const undecided = having('undecided');
  const isPartOfRun = ({ kind }: WhyFactor): boolean => kind !== 'setting';
  const isReduced =
    unnecessary.some(isPartOfRun) &&
    factors.some((factor) => isPartOfRun(factor) && factor.with.runs > 0 && factor.without.failed === 0);
  const untested = undecided.filter((factor) => factor.with.runs === 0 && factor.leadsTo === undefined);
  return [
    ...having('necessary').map((factor) => line(chalk.bold('necessary  '), factor)),
    ...undecided.filter((factor) => !untested.includes(factor)).map((factor) => line('undecided  ', factor)),
    ...(untested.length === 0 && undecided.some(({ leadsTo }) => leadsTo === undefined)
      ? [chalk.dim('A larger --budget may decide.')]
      : []),
    ...(untested.length === 0
      ? []
      : [`not tested   ${summarizeFactors(untested)}  ${chalk.dim('(a larger --budget may decide)')}`]),
    ...(unnecessary.length <= MAX_LISTED_FACTORS
      ? unnecessary
      : unnecessary.filter(({ kind }) => kind === 'setting')
    ).map((factor) => line('unnecessary', factor)),
    ...(unnecessary.length <= MAX_LISTED_FACTORS
      ? []
      : groupLines(unnecessary.filter(({ kind }) => kind !== 'setting'))),
    ...(isReduced
      ? [chalk.dim('The unnecessary ones, except settings, were removed before the others were tested.')]
      : []),
  ];
}

function groupLines(unnecessary: readonly WhyFactor[]): readonly string[] {
  return unnecessary.length === 0
    ? []
    : [`unnecessary  ${summarizeFactors(unnecessary)}  ${chalk.dim('(for each, a run without it failed)')}`];
}

/** Names a few factors, and counts many by their kinds. */
function summarizeFactors(factors: readonly WhyFactor[]): string {
  const nouns = { fault: 'fault', hold: 'hold', setting: 'setting', statement: 'statement form' };
  return Object.entries(nouns)
    .flatMap(([kind, noun]) => {
      const ofKind = factors.filter((factor) => factor.kind === kind);
      return ofKind.length > 2 ? plural(ofKind.length, noun) : ofKind.map(({ name }) => safeText(name));
    })
    .join('; ');
}

function functionLines(whyReport: WhyAnswers): readonly string[] {
  if (whyReport.functions === undefined) return [];
  const others = plural(whyReport.functions.neighbours, 'passing neighbour');
  const { earlier, later } = functionsByTime(whyReport);
  if (earlier.length + later.length === 0) return [];
  const listed = (functions: WhyFunctions['only'], maxCount: number): readonly string[] => [
    ...functions
      .slice(0, maxCount)
      .map(
        ({ name, file, at, node }) =>
          `  ${safeText(name)}  ${chalk.dim(safeText([file, node, at === undefined ? '' : formatMilliseconds(at)].filter(Boolean).join(', ')))}`,
      ),
    ...(functions.length > maxCount
      ? [`  and ${formatWithCommas(functions.length - maxCount)} more in why.json`]
      : []),
  ];
  const summary = `${plural(earlier.length + later.length, 'function')} ran in the failing run and in none of ${others}`;
  if (later.length === 0)
    return [`${summary}, as a cause or as a consequence:`, ...listed(earlier, MAX_FUNCTIONS.earlier)];
  if (earlier.length === 0)
    return [
      `${summary}, but only after the failure had become inevitable:`,
      ...listed(later, MAX_FUNCTIONS.later),
    ];
  return [
    `${summary}. Until the failure became inevitable:`,
    ...listed(earlier, MAX_FUNCTIONS.earlier),
    'Only afterwards:',
    ...listed(later, MAX_FUNCTIONS.later),
  ];
}

/** Returns the commands that show the interval in detail. `path` is the folder as the user named it. */
export function nextStepLines(
  { broken, proof, timeline }: WhyReport,
  path: string,
  isTraced: boolean,
): readonly string[] {
  const place = broken ?? (timeline?.interval ? undefined : proof);
  const interval = place ? { from: { at: place.from }, to: { at: place.until } } : timeline?.interval;
  if (!interval) return [];
  const { from, to } = interval;
  const run = shellWord(path);
  const timeOf = (ms: number): string => `${Number(ms.toFixed(3))}ms`;
  const nodeOption = (name: string | undefined): string =>
    name === undefined ? '' : ` --node ${printableLine(shellWord(name))}`;
  // A node that a fault stops would next run after the fault, so `debug` then starts at the failing operation.
  const hasFault = !place && timeline!.events.some(({ kind }) => kind === 'fault');
  // By itself, `debug` may choose the node of another finding.
  const operation = place
    ? proof?.operations.find((one) => one.from === place.from)
    : proof?.operations.at(-1);
  const start = hasFault ? operation?.from : from.at;
  const moment = start === undefined ? '' : ` --at ${timeOf(start)}`;
  return [
    `timeline:      faultline trace ${run}${nodeOption(broken?.node)} --time ${timeOf(from.at)}..${timeOf(to.at)}${isTraced ? ' --syscalls' : ''}`,
    ...(isTraced ? debuggerLines(`${run}${nodeOption(broken?.node ?? operation?.node)}${moment}`) : []),
  ];
}

export function shrinkAdviceLines(report: WhyReport, path: string): readonly string[] {
  return isDecided(report)
    ? []
    : [`a smaller run needs fewer experiments: faultline shrink ${shellWord(path)}`];
}
