/** Shows the result of `faultline why`. Each statement carries the counts of the runs behind it. */
import type { Why, WhyFactor, WhyTimeline } from '../../store/why.ts';
import { count, moment, plural } from '../../words/text.ts';
import type { WhyChart } from '../page/data.ts';
import { chart, code, longTable, narrowColumn, note, numberColumn, ratio } from './components.ts';
import { badge, type Section, type Status } from './document.ts';
import { markup, type Content } from './markup.ts';

const MAX_ROWS = 10;
const CONCLUSIONS: { readonly [conclusion in WhyFactor['conclusion']]: Status } = {
  necessary: { text: 'necessary', tone: 'invalid' },
  undecided: { text: 'undecided', tone: 'unknown' },
  unnecessary: { text: 'not necessary', tone: 'neutral' },
};
const CHART_ID = 'why-chart';

export function whySection(why: Why): Section {
  return { id: 'cause', title: 'Cause', body: whyContent(why) };
}

/** Returns the data of the chart that `whyContent` contains, if it has one. */
export function whyChart(why: Why | undefined, id = CHART_ID): WhyChart | undefined {
  const points = why?.timeline?.points.filter(({ runs }) => runs > 0) ?? [];
  if (why?.timeline === undefined || points.length === 0) return undefined;
  const { interval } = why.timeline;
  return { id, points, interval: interval && { from: interval.from.at, until: interval.to.at } };
}

export function whyContent(why: Why, id = CHART_ID): Content {
  const { finding, runs, undecided, interrupted, timeline, factors, functions, notes } = why;
  return [
    note([
      `From ${plural(runs, 'run')} of `,
      code('faultline why'),
      ' for ',
      code(finding.signature),
      undecided > 0 && `, of which ${count(undecided)} decided nothing`,
      interrupted ? '. It was interrupted.' : '.',
    ]),
    timeline && whyChart(why) && timelineContent(timeline, id),
    factors.length > 0 && factorsContent(factors),
    functions && functionsContent(functions),
    notes.map(note),
  ];
}

function timelineContent({ interval, horizon, events, omitted }: WhyTimeline, id: string): Content {
  const conclusion =
    interval === null
      ? 'The runs show no interval in which the failure became inevitable.'
      : `The failure became inevitable between ${moment(interval.from.at)} and ${moment(interval.to.at)}: ${interval.from.failed} of ${plural(interval.from.runs, 'run')} that branched at the start failed, and ${interval.to.failed} of ${count(interval.to.runs)} that branched at the end.`;
  const rows = events.map(({ at, kind, node, text }) => [moment(at), kind, node, code(text)]);
  const columns = [numberColumn('Time'), narrowColumn('Kind'), narrowColumn('Node'), 'Event in the interval'];
  return [
    markup`<h3>When the failure became inevitable</h3><p>${conclusion}</p>`,
    chart(id, 'Share of runs that failed, by the time at which they branched'),
    note([
      'Each of these runs repeated the original up to that time, and continued with new random choices.',
      horizon !== undefined && ` Only failures until ${moment(horizon)} were counted.`,
    ]),
    rows.length > 0 && longTable(columns, rows, MAX_ROWS),
    omitted > 0 && note(`The interval has ${plural(omitted, 'more event')}.`),
  ];
}

function factorsContent(factors: readonly WhyFactor[]): Content {
  const order = Object.keys(CONCLUSIONS);
  const rows = factors
    .toSorted((a, b) => order.indexOf(a.conclusion) - order.indexOf(b.conclusion))
    .map((factor) => [
      factor.kind,
      factor.name,
      badge(CONCLUSIONS[factor.conclusion]),
      ...[factor.with, factor.without].map(({ failed, runs }) => ratio(failed, runs, 'invalid')),
    ]);
  const counts = ['Conclusion', 'Failed with it', 'Failed without it'].map(narrowColumn);
  const columns = [narrowColumn('Kind'), 'Factor', ...counts];
  return markup`<h3>What the failure needs</h3>${longTable(columns, rows, MAX_ROWS)}`;
}

function functionsContent({ neighbours, only }: NonNullable<Why['functions']>): Content {
  const compared = `in the failing run and in none of ${plural(neighbours, 'similar passing run')}`;
  if (only.length === 0) return note(`No function ran ${compared}.`);
  const rows = only.map(({ name, file }) => [code(name), file]);
  return markup`<h3>Functions of the failing run</h3><p>${plural(only.length, 'function')} ran ${compared}.</p>${longTable(['Function', 'File'], rows, MAX_ROWS)}`;
}
