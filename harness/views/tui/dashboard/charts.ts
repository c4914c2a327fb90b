/** The charts of throughput and latency, on the time axis of the role bands. */
import { formatWithCommas, formatMilliseconds } from '../../../../platform/text/text.ts';
import type { Scale } from '../cluster/band-lines.ts';
import { cell, span, type Line, type Style } from '../spans.ts';
import { sparkline, type SparklineColumn } from '../sparkline.ts';
import { faultsDuring } from './fault-views.ts';
import type { DashboardState, PerSecondSample } from './state.ts';

export const LABEL_WIDTH = 16;
/** With more time in a column, an election would no longer show. A longer run scrolls. */
const MAX_COLUMN_MS = 250;

interface Chart {
  readonly name: string;
  readonly field: 'ok' | 'p50' | 'p99';
  readonly format: (value: number) => string;
}

export const CHARTS: readonly Chart[] = [
  { name: 'ok/s', field: 'ok', format: formatWithCommas },
  { name: 'p50', field: 'p50', format: formatMilliseconds },
  { name: 'p99', field: 'p99', format: formatMilliseconds },
];

export function timeScale({ plan, nodesUpAt = 0 }: DashboardState, now: number, columns: number): Scale {
  const width = Math.max(1, columns - LABEL_WIDTH);
  const step = Math.min(MAX_COLUMN_MS, ((plan?.time ?? 0) + 1000) / width);
  const until = nodesUpAt + Math.max(width, Math.ceil((now - nodesUpAt) / step)) * step;
  return { from: until - width * step, until, width };
}

/** Columns with an active fault have its colour. */
export function chartLines(
  { name, field, format }: Chart,
  { seconds, faults }: DashboardState,
  scale: Scale,
  height: number,
): readonly Line[] {
  const step = (scale.until - scale.from) / scale.width;
  const visible = seconds.filter(({ ms }) => ms > scale.from);
  const recentFaults = faultsDuring(faults, scale.from, scale.until);
  const columns: SparklineColumn[] = [];
  for (let time = scale.from; columns.length < scale.width; time += step) {
    const second = visible.find(({ ms }) => ms > time);
    if (second === undefined) break;
    const style = faultsDuring(recentFaults, time, time + step).length > 0 ? 'fault' : 'chart';
    columns.push({ value: second.isPaused ? undefined : second[field], style });
  }
  const maxOf = (samples: readonly PerSecondSample[]): number =>
    Math.max(0, ...samples.map((second) => second[field] ?? 0));
  // The first operations wait for the first election, and would flatten all later bars.
  const warmUpEnd = seconds.find(({ ok }) => ok > 0)?.ms ?? 0;
  const max = maxOf(visible.filter(({ ms }) => ms > warmUpEnd)) || maxOf(visible);
  const label = (title: string, value: number | undefined, style: Style): Line => [
    cell(` ${title}`, 6, style),
    span(
      `${(value === undefined ? '' : format(value)).padStart(LABEL_WIDTH - 7)} `,
      style === 'dim' ? 'dim' : 'plain',
    ),
  ];
  const labels = [label(name, seconds.at(-1)?.[field], 'title'), label(' top', max || undefined, 'dim')];
  return sparkline(columns, max, height).map((bars, row) => [
    ...(labels[row] ?? [cell('', LABEL_WIDTH)]),
    ...bars,
  ]);
}
