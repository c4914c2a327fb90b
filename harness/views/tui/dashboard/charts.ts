/** Per-second throughput and latency charts. Seconds with an active fault are shaded. */
import { formatWithCommas, formatMilliseconds } from '../../../../platform/text/text.ts';
import { cell, span, type Line, type Style } from '../spans.ts';
import { sparkline, type SparklineColumn } from '../sparkline.ts';
import { faultsDuring, faultLetter, type FaultView } from './fault-views.ts';
import type { DashboardState, PerSecondSample } from './state.ts';

const LABEL_WIDTH = 17;

/** One column of the charts. On a wide screen, a second spans several columns. */
interface ChartColumn {
  readonly second: PerSecondSample;
  readonly faults: readonly FaultView[];
}

/**
 * Renders three charts of `height` lines each, scaled so that the plan's duration fills the width. Below them
 * are the faults, with a row per nemesis entry if there are at most `lanes` entries, and a legend.
 */
export function chartLines(
  picture: DashboardState,
  width: number,
  height: number,
  lanes: number,
): readonly Line[] {
  const slices = chartColumns(picture, Math.max(1, width - LABEL_WIDTH));
  const last = picture.seconds.at(-1);
  const chart = (
    name: string,
    valueOf: (second: PerSecondSample) => number | undefined,
    format: (value: number) => string,
  ): readonly Line[] => {
    const columns = slices.map(({ second, faults }): SparklineColumn => ({
      value: second.isPaused ? undefined : valueOf(second),
      style: columnStyle(second, faults),
    }));
    const max = Math.max(0, ...columns.map(({ value }) => value ?? 0));
    const label = (title: string, value: number | undefined, style: Style): Line => [
      cell(` ${title}`, 7, style),
      span(
        `${(value === undefined ? '' : format(value)).padStart(LABEL_WIDTH - 8)} `,
        style === 'dim' ? 'dim' : 'plain',
      ),
    ];
    const labels = [label(name, last && valueOf(last), 'title'), label(' peak', max || undefined, 'dim')];
    return sparkline(columns, max, height).map((bars, row) => [
      ...(labels[row] ?? [span(' '.repeat(LABEL_WIDTH))]),
      ...bars,
    ]);
  };
  return [
    ...chart('ops/s', ({ ok, fail, info }) => ok + fail + info, formatWithCommas),
    ...chart('p50', ({ p50 }) => p50, formatMilliseconds),
    ...chart('p99', ({ p99 }) => p99, formatMilliseconds),
    ...laneLines(picture, slices, lanes),
    ...legendLines(slices),
  ];
}

/**
 * Maps the run's seconds to chart columns. A run with more seconds than columns gets one column per second and scrolls.
 */
function chartColumns({ seconds, faults, plan }: DashboardState, room: number): readonly ChartColumn[] {
  const visibleSeconds = seconds.slice(-room);
  const total = Math.min(room, Math.max(visibleSeconds.length, Math.ceil((plan?.time ?? 0) / 1000)));
  const columnOf = (index: number): number => Math.floor((index * room) / total);
  return visibleSeconds.flatMap((second, index) => {
    const length = columnOf(index + 1) - columnOf(index);
    const timeAt = (part: number): number => second.ms - 1000 + (1000 * part) / length;
    return Array.from({ length }, (_, part) => ({
      second,
      faults: faultsDuring(faults, timeAt(part), timeAt(part + 1)),
    }));
  });
}

function columnStyle({ isPaused }: PerSecondSample, faults: readonly FaultView[]): Style {
  if (faults.length > 0) return 'shaded';
  return isPaused ? 'dim' : 'chart';
}

/** Marks each active fault with its letter (lowercase if manual), or with a count if several overlap. Dots mark a paused workload. */
function laneLines(
  { faults, plan }: DashboardState,
  slices: readonly ChartColumn[],
  lanes: number,
): readonly Line[] {
  const planned = (plan?.nemesis ?? []).map((_, lane): FaultView['lane'] => lane);
  const allLanes = [...new Set([...planned, ...faults.map(({ lane }) => lane)])];
  if (allLanes.length < 2 || allLanes.length > lanes)
    return [faultRow('faults', slices, (slice) => slice.faults)];
  return allLanes.map((lane) => {
    const name =
      lane === 'hand'
        ? 'by hand'
        : (plan?.nemesis[lane]?.fault ?? faults.find((fault) => fault.lane === lane)!.name);
    return faultRow(name, slices, (slice) => slice.faults.filter((fault) => fault.lane === lane));
  });
}

function faultRow(
  name: string,
  slices: readonly ChartColumn[],
  faultsOf: (slice: ChartColumn) => readonly FaultView[],
): Line {
  const text = slices.map((slice) => {
    const active = faultsOf(slice);
    if (active.length > 1) return active.length > 9 ? '+' : String(active.length);
    if (active.length === 0) return slice.second.isPaused ? '·' : ' ';
    return faultSymbol(active[0]!);
  });
  return [cell(` ${name}`, LABEL_WIDTH, 'title'), span(text.join(''), 'fault')];
}

function faultSymbol({ name, lane }: FaultView): string {
  return lane === 'hand' ? faultLetter(name).toLowerCase() : faultLetter(name);
}

/** Explains the letters that are on the screen. */
function legendLines(slices: readonly ChartColumn[]): readonly Line[] {
  const visible = slices.flatMap(({ faults }) => faults);
  const entries = new Set(
    visible.map((fault) => `${faultSymbol(fault)} ${fault.name}${fault.lane === 'hand' ? ' by hand' : ''}`),
  );
  return entries.size === 0 ? [] : [[span(' '.repeat(LABEL_WIDTH)), span([...entries].join('  '), 'dim')]];
}
