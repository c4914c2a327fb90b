/** Shows the result of `faultline why`. Each statement carries the counts of the runs behind it. */
import {
  failingStartOf,
  functionsByTime,
  type BrokenInterval,
  type ProofInterval,
  type WhyReport,
  type WhyEvent,
  type WhyFactor,
  type WhyFunctions,
  type WhyPoint,
  type WhySpan,
  type WhyTimeline,
} from '../../store/why.ts';
import { formatWithCommas, plural } from '../../../platform/text/text.ts';
import type { WhyChart } from '../page/data.ts';
import { describeInterval, proofEventLines, rareCodeName } from '../terminal/interval-lines.ts';
import {
  chartFrame,
  code,
  codeBlock,
  collapsible,
  longTable,
  narrowColumn,
  note,
  numberColumn,
  ratioBar,
} from './components.ts';
import { badge, type Section, type Status } from './document.ts';
import { markup, type Content } from './markup.ts';

const MAX_ROWS = 10;
const STATUS_BY_CONCLUSION: { readonly [conclusion in WhyFactor['conclusion']]: Status } = {
  necessary: { text: 'necessary', tone: 'invalid' },
  undecided: { text: 'undecided', tone: 'unknown' },
  unnecessary: { text: 'not necessary', tone: 'neutral' },
};
const CHART_ID = 'why-chart';

export function whySection(whyReport: WhyReport): Section {
  return { id: 'cause', title: 'Cause', body: whyContent(whyReport) };
}

/** Returns the data of the chart that `whyContent` contains, if it has one. */
export function whyChart(whyReport: WhyReport | undefined, id = CHART_ID): WhyChart | undefined {
  const points = whyReport?.timeline?.points.filter(({ runs }) => runs > 0) ?? [];
  if (whyReport?.timeline === undefined || points.length === 0) return undefined;
  const { interval, end } = whyReport.timeline;
  return { id, points, end, interval: interval && { from: interval.from.at, until: interval.to.at } };
}

export function whyContent(whyReport: WhyReport, id = CHART_ID): Content {
  const { finding, runs, undecided, interrupted, timeline, factors, functions, notes } = whyReport;
  return [
    note([
      `From ${plural(runs, 'run')} of `,
      code('faultline why'),
      ' for ',
      code(finding.signature),
      undecided > 0 && `, of which ${formatWithCommas(undecided)} decided nothing`,
      interrupted ? '. It was interrupted.' : '.',
    ]),
    whyReport.broken && brokenContent(whyReport.broken),
    whyReport.proof && proofContent(whyReport.proof),
    timeline && whyChart(whyReport) && timelineContent(timeline, id),
    factors.length > 0 && factorsContent(factors),
    functions && functionsContent(whyReport, functions),
    notes.map(note),
  ];
}

function brokenContent(broken: BrokenInterval): Content {
  return [
    markup`<h3>Where the invariant broke</h3><p>${describeInterval(broken)}</p>`,
    broken.lines.length > 0 && codeBlock(broken.lines),
    codeTable('Rare code that ran then', broken.code),
  ];
}

function proofContent(proof: ProofInterval): Content {
  return [
    markup`<h3>Between the operations of the proof</h3>`,
    codeBlock(proofEventLines(proof)),
    codeTable('Code that ran then', proof.code),
  ];
}

function codeTable(title: string, entries: BrokenInterval['code'] = []): Content {
  const rows = entries.map((one) => [
    rareCodeName(one),
    one.place && code(one.place),
    formatPreciseSeconds(one.at),
    one.isCommon ? 'many' : String(one.earlierRuns),
  ]);
  return (
    rows.length > 0 &&
    longTable([title, 'Line', numberColumn('Time'), numberColumn('Earlier runs')], rows, MAX_ROWS)
  );
}

function timelineContent(timeline: WhyTimeline, id: string): Content {
  const { interval, horizon, rises = [] } = timeline;
  const start = failingStartOf(timeline);
  const method = [
    'Each run repeated the original until it branched, and then drew new random choices, without further faults.',
    interval !== null && ' The interval in which the failure became inevitable is shaded.',
    horizon !== undefined && ` Only failures until ${formatPreciseSeconds(horizon)} were counted.`,
  ];
  return [
    markup`<h3>When the failure became inevitable</h3>`,

    interval === null
      ? markup`<p>${start === undefined ? 'The runs show no interval in which the failure became inevitable.' : `No moment stands out: of the runs that were drawn anew from the start, ${start.failed} of ${start.runs} failed.`}</p>`
      : [
          rises.map((rise) => renderSpanEvents('more likely', rise, { ...rise, preceding: [] })),
          renderSpanEvents('inevitable', interval, timeline),
        ],
    chartFrame(id, 'Share of runs that failed, by the time at which they branched'),
    note(method),
  ];
}

function renderSpanEvents(
  change: string,
  { from, to }: { readonly from: WhyPoint; readonly to: WhyPoint },
  { events, omitted, preceding = [] }: WhySpan,
): Content {
  const list = (title: string, shownEvents: readonly WhyEvent[]): Content =>
    longTable(
      [numberColumn('Time'), narrowColumn('Kind'), narrowColumn('Node'), title],
      shownEvents.map(({ at, kind, node, text }) => [formatPreciseSeconds(at), kind, node, code(text)]),
      MAX_ROWS,
    );
  return [
    markup`<p><b>The failure became ${change} between ${formatPreciseSeconds(from.at)} and ${formatPreciseSeconds(to.at)}.</b> Of the runs that branched at the first time, ${from.failed} of ${from.runs} failed; at the second, ${to.failed} of ${to.runs}.</p>`,
    preceding.length > 0 && collapsible('The events just before', list('Event', preceding)),
    events.length > 0
      ? list('Event in the interval', events)
      : note('The run recorded no event in that interval.'),
    omitted > 0 && note(`The interval has ${plural(omitted, 'more event')}.`),
  ];
}

/** An interval can be shorter than a millisecond. */
const formatPreciseSeconds = (ms: number): string => `${(ms / 1000).toFixed(ms < 100 ? 6 : 4)} s`;

function factorsContent(factors: readonly WhyFactor[]): Content {
  const order = Object.keys(STATUS_BY_CONCLUSION);
  const untested = factors.filter(
    (factor) => factor.with.runs + factor.without.runs === 0 && factor.leadsTo === undefined,
  );
  const rows = factors
    .filter((factor) => !untested.includes(factor))
    .toSorted((a, b) => order.indexOf(a.conclusion) - order.indexOf(b.conclusion))
    .map((factor) => [
      factor.kind,
      factor.leadsTo === undefined
        ? factor.name
        : `${factor.name} (without it, another fault, the ${factor.leadsTo}, did not take place)`,
      badge(STATUS_BY_CONCLUSION[factor.conclusion]),
      ...[factor.with, factor.without].map(({ failed, runs }) =>
        runs === 0 ? note('no runs') : ratioBar(failed, runs, 'invalid'),
      ),
    ]);
  const counts = ['Conclusion', 'Failed with it', 'Failed without it'].map(narrowColumn);
  const columns = [narrowColumn('Kind'), 'Factor', ...counts];
  return [
    markup`<h3>What the failure needs</h3>`,
    rows.length > 0 && longTable(columns, rows, MAX_ROWS),
    untested.length > 0 &&
      collapsible(
        `${plural(untested.length, 'factor')} not tested within the budget`,
        markup`<ul>${untested.map(({ name }) => markup`<li>${name}</li>`)}</ul>`,
      ),
  ];
}

function functionsContent(whyReport: WhyReport, { neighbours, only }: WhyFunctions): Content {
  const others = plural(neighbours, 'similar passing run');
  if (only.length === 0) return undefined;
  const { earlier, later } = functionsByTime(whyReport);
  const rows = [...earlier, ...later].map(({ name, file, node, at }) => [
    code(name),
    file,
    node,
    at !== undefined && formatPreciseSeconds(at),
  ]);
  const entered = only.some(({ at }) => at !== undefined)
    ? [narrowColumn('Node'), numberColumn('First entered')]
    : [];
  const timing =
    later.length > 0 &&
    ` ${earlier.length === 0 ? 'All' : `The last ${formatWithCommas(later.length)}`} of them first ran after the failure had become inevitable.`;
  return markup`<h3>Functions of the failing run</h3><p>${plural(only.length, 'function')} ran in the failing run and in none of ${others}, as a cause or as a consequence.${timing}</p>${longTable(['Function', 'File', ...entered], rows, MAX_ROWS)}`;
}
