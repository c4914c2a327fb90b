/** A line chart in the page's colours, with a legend and a readout that the pointer and the keyboard control. */
import uPlot from 'uplot';
import type { Interval } from './data.ts';
import { byId, element, bindKeyActions, onResize } from './dom.ts';
import type { TimeAxis } from './fault-band.ts';

export interface ChartLine {
  readonly name: string;
  /** The name of a colour of the stylesheet. */
  readonly colour: 'valid' | 'invalid' | 'unknown' | 'accent' | 'violet' | 'soft';
  /** One value for each x, or null if there is none. */
  readonly values: readonly (number | null)[];
  readonly dash?: readonly number[];
  /** Draws only small marks, which are not connected. */
  readonly isScattered?: boolean;
}

export interface ChartOptions {
  readonly x: readonly number[];
  readonly lines: readonly ChartLine[];
  /** `steps` holds each value until the next x. `points` marks each value and connects the marks. */
  readonly shape: 'steps' | 'points';
  readonly formatX: (x: number) => string;
  readonly formatY?: (y: number) => string;
  readonly maxY?: number;
  readonly isLogarithmic?: boolean;
  /** Whether both axes count things, so that only integers are labelled. */
  readonly isCount?: boolean;
  /** The number of points that can be selected. Defaults to all. */
  readonly selectable?: number;
  readonly describe: (index: number) => string;
  readonly shadedIntervals?: readonly Interval[];
  /** The name of the shading's colour. Defaults to that of faults. */
  readonly shadeColour?: string;
  /** Shaded more strongly, above the others. */
  readonly highlightedIntervals?: readonly Interval[];
  /** Draws labels above the chart. */
  readonly band?: (axis: TimeAxis, width: number) => Element;
  readonly onSelect?: (index: number) => void;
  /** Charts with the same key share their cursor and their zoom. */
  readonly syncKey?: string;
}

const HEIGHT = 190;
const DOUBLE_CLICK_MS = 400;
const FONT = '12px system-ui, sans-serif';
const USAGE_HINT = 'Point at the chart, or use the arrow keys, to see its values.';
const INTEGER_STEPS = Array.from({ length: 10 }, (_, power) => [1, 2, 5].map((n) => n * 10 ** power)).flat();

const themeColour = (name: string) => (): string =>
  getComputedStyle(document.documentElement).getPropertyValue(`--${name}`);

export function formatNumber(value: number): string {
  return Number(value.toPrecision(3)).toLocaleString('en', { maximumFractionDigits: 6 });
}

/** Draws the chart into the figure with this ID. */
export function lineChart(id: string, options: ChartOptions): void {
  const { x, lines, describe, onSelect, selectable = x.length } = options;
  const figure = byId(id);
  const band = element('div');
  const frame = element('div');
  const readout = element('p', { class: 'note readout', 'aria-live': 'polite' }, USAGE_HINT);
  if (lines.length > 1) figure.firstElementChild!.append(legend(lines));
  figure.append(band, frame, readout);
  let selected: number | undefined;
  const size = () => ({ width: Math.max(240, frame.clientWidth), height: HEIGHT });
  const hooks: uPlot.Hooks.Arrays = {
    drawClear: [
      (plot) => shadeIntervals(plot, options.shadedIntervals ?? [], options.shadeColour ?? 'shade'),
      (plot) => shadeIntervals(plot, options.highlightedIntervals ?? [], 'highlight'),
    ],
    draw: [(plot) => options.band && band.replaceChildren(options.band(axisOf(plot), plot.width))],
    setCursor: [
      ({ cursor: { left = -1, idx } }) => {
        selected = left < 0 || idx == null ? undefined : Math.min(idx, selectable - 1);
        readout.textContent = selected === undefined ? USAGE_HINT : describe(selected);
      },
    ],
  };
  const data = [[...x], ...lines.map(({ values }) => [...values])] as uPlot.AlignedData;
  const plot = new uPlot({ ...size(), ...plotOptions(options), hooks }, data, frame);
  const moveTo = (index: number): void => {
    const target = Math.max(0, Math.min(selectable - 1, index));
    const next = options.shape === 'steps' ? x[target + 1] : undefined;
    const value = (x[target]! + (next ?? x[target]!)) / 2;
    const { from, until } = axisOf(plot);
    if (value < from || value > until) plot.batch(() => plot.setData(data));
    plot.setCursor({ left: Math.max(0, plot.valToPos(value, 'x')), top: 0 });
  };
  const select = (): void => void (selected !== undefined && onSelect?.(selected));
  bindKeyActions(figure, {
    ArrowLeft: () => moveTo((selected ?? selectable) - 1),
    ArrowRight: () => moveTo((selected ?? -1) + 1),
    Home: () => moveTo(0),
    End: () => moveTo(selectable - 1),
    Escape: () => plot.setCursor({ left: -10, top: -10 }),
    Enter: select,
  });
  // A double click resets a zoomed chart, so a click on one waits for a second.
  let pendingClick: number | undefined;
  plot.over.addEventListener('click', ({ detail }) => {
    clearTimeout(pendingClick);
    const { from, until } = axisOf(plot);
    const index = selected;
    if (detail > 1 || index === undefined) return;
    if (from <= x[0]! && until >= x.at(-1)!) select();
    else pendingClick = window.setTimeout(() => onSelect?.(index), DOUBLE_CLICK_MS);
  });
  onResize(frame, () => plot.setSize(size()));
  // The canvas keeps the colours with which it was drawn.
  matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => plot.redraw(false));
}

function plotOptions(options: ChartOptions): Omit<uPlot.Options, 'width' | 'height'> {
  const { x, lines, shape, formatX, formatY = formatNumber, maxY, isCount, syncKey } = options;
  const axis = (format: (value: number) => string): uPlot.Axis => ({
    font: FONT,
    stroke: themeColour('soft'),
    grid: { stroke: themeColour('grid'), width: 1 },
    ticks: { show: false },
    // A logarithmic axis has null for the ticks that it leaves without a label.
    values: (_, ticks: readonly (number | null)[]) =>
      ticks.map((tick) => (tick === null ? '' : format(tick))),
    ...(isCount && { incrs: INTEGER_STEPS }),
  });
  return {
    legend: { show: false },
    padding: [10, 24, 0, 0],
    cursor: {
      y: false,
      points: { show: false },
      ...(syncKey !== undefined && { sync: { key: syncKey } }),
      // A step belongs to the x at its left end, even if the next x is closer.
      dataIdx: (_, __, closest, value) =>
        shape === 'steps' && closest > 0 && x[closest]! > value ? closest - 1 : closest,
    },
    scales: {
      x: { time: false, range: (_, min, max) => (min < max ? [min, max] : [0, 2 * max || 1]) },
      y: options.isLogarithmic
        ? { distr: 3, range: (_, min, max) => [(min || 1) / 1.5, (max || 1) * 1.5] }
        : { range: (_, __, max) => [0, maxY ?? (max * 1.08 || 1)] },
    },
    axes: [
      { ...axis(formatX), size: 28, space: 70 },
      { ...axis(formatY), size: 54, space: 28 },
    ],
    series: [
      {},
      ...lines.map(({ name, colour: stroke, dash, isScattered }): uPlot.Series => ({
        label: name,
        stroke: themeColour(stroke),
        width: isScattered ? 0 : 2,
        spanGaps: shape === 'points',
        ...(dash && { dash: [...dash] }),
        ...(shape === 'steps' && { paths: uPlot.paths.stepped!({ align: 1, alignGaps: 1 }) }),
        points: { show: shape === 'points', size: isScattered ? 4 : 7, fill: themeColour(stroke) },
      })),
    ],
  };
}

function legend(lines: readonly ChartLine[]): HTMLElement {
  const keys = lines.map(({ name, colour, dash, isScattered }) =>
    element(
      'span',
      {
        class: `line ${colour === 'soft' ? 'neutral' : colour}${dash ? ' dashed' : isScattered ? ' dotted' : ''}`,
      },
      name,
    ),
  );
  return element('span', { class: 'legend end' }, ...keys);
}

function axisOf(plot: uPlot): TimeAxis {
  const { min, max } = plot.scales['x']!;
  const left = plot.bbox.left / uPlot.pxRatio;
  return { from: min ?? 0, until: max ?? 0, x: (value) => left + plot.valToPos(value, 'x') };
}

function shadeIntervals(plot: uPlot, intervals: readonly Interval[], fill: string): void {
  const { ctx, bbox } = plot;
  const x = (value: number): number =>
    Math.max(bbox.left, Math.min(bbox.left + bbox.width, plot.valToPos(value, 'x', true)));
  const { from: min, until: max } = axisOf(plot);
  // A single path, so that overlapping intervals are no darker than others.
  const path = new Path2D();
  for (const { from, until } of intervals)
    if (until >= min && from <= max)
      path.rect(x(from), bbox.top, Math.max(3, x(until) - x(from)), bbox.height);
  ctx.save();
  ctx.fillStyle = themeColour(fill)();
  ctx.fill(path);
  ctx.restore();
}
