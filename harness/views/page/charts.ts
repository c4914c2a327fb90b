/** The charts of the pages: a run's throughput and latency, the result of `why`, and a campaign's coverage. */
import type { Bucket, GrowthChart, RunData, WhyChart } from './data.ts';
import { formatSeconds } from './dom.ts';
import { faultBand, faultText } from './fault-band.ts';
import { formatNumber, lineChart, type ChartLine } from './line-chart.ts';
import type { SelectionListener } from './log-view.ts';
import { formatTickSeconds } from './ticks.ts';

export function performanceCharts(
  { series: { width, end, buckets }, faults }: RunData,
  select: SelectionListener,
): void {
  if (buckets.length === 0) return;
  // The last x closes the last step.
  const x = [...buckets.map((_, index) => index * width), end];
  const period = (index: number) => ({ from: x[index]!, until: x[index + 1]! });
  const values = (valueOf: (bucket: Bucket, duration: number) => number | null): (number | null)[] => {
    const bucketValues = buckets.map((bucket, index) => valueOf(bucket, (x[index + 1]! - x[index]!) / 1000));
    return [...bucketValues, bucketValues.at(-1)!];
  };
  const draw = (id: string, unit: string, lines: readonly ChartLine[]): void =>
    lineChart(id, {
      x,
      lines,
      shape: 'steps',
      formatX: formatTickSeconds,
      selectable: buckets.length,
      shadedIntervals: faults,
      syncKey: 'run',
      ...(id === 'rate' && { band: (axis, bandWidth) => faultBand(faults, axis, bandWidth) }),
      describe(index) {
        const { from, until } = period(index);
        const parts = lines.map(({ name, values }) => {
          const value = values[index];
          return `${name} ${value == null ? '–' : formatNumber(value)}`;
        });
        const active = faults.filter((fault) => fault.from < until && fault.until > from);
        return [`${formatSeconds(from)}: ${parts.join(', ')} ${unit}`, ...active.map(faultText)].join(' · ');
      },
      onSelect: (index) => select({ ...period(index), name: 'the interval', node: null }),
    });
  draw('rate', 'operations/s', [
    { name: 'ok', colour: 'valid', values: values(({ ok }, duration) => ok / duration) },
    {
      name: 'failed',
      colour: 'invalid',
      dash: [6, 3],
      values: values(({ fail }, duration) => fail / duration),
    },
    {
      name: 'unknown',
      colour: 'accent',
      dash: [2, 3],
      values: values(({ info }, duration) => info / duration),
    },
  ]);
  draw('latency', 'ms', [
    { name: 'p50', colour: 'accent', values: values(({ p50 }) => p50) },
    { name: 'p99', colour: 'violet', dash: [6, 3], values: values(({ p99 }) => p99) },
  ]);
}

/** The share of fewer runs than this is mostly chance, so the line leaves it out. */
const MIN_RUNS = 5;

export function whyChart({ id, points, end, interval }: WhyChart, run: RunData | undefined): void {
  // The ends of the interval differ significantly, however few runs they have.
  const isOnLine = ({ at, runs }: WhyChart['points'][number]): boolean =>
    runs >= MIN_RUNS || at === 0 || at === interval?.from;
  const shares = (isWanted: boolean): (number | null)[] => [
    ...points.map((point) => (isOnLine(point) === isWanted ? (100 * point.failed) / point.runs : null)),
    null,
  ];
  lineChart(id, {
    // An extra point extends the time axis to the end of the run.
    x: [...points.map(({ at }) => at), Math.max(end, points.at(-1)!.at + 0.001)],
    selectable: points.length,
    lines: [
      { name: 'runs that failed', colour: 'invalid', values: shares(true) },
      ...(points.every(isOnLine)
        ? []
        : [
            {
              name: `fewer than ${MIN_RUNS} runs`,
              colour: 'soft',
              isScattered: true,
              values: shares(false),
            } as const,
          ]),
    ],
    shadeColour: 'highlight',
    shape: 'points',
    formatX: formatTickSeconds,
    formatY: (percent) => `${percent}%`,
    maxY: 100,
    shadedIntervals: interval === null ? [] : [interval],
    ...(run && { band: (axis, width) => faultBand(run.faults, axis, width) }),
    describe(index) {
      const { at, runs, failed } = points[index]!;
      return `Branched at ${formatSeconds(at)}: ${failed} of ${runs} failed`;
    },
  });
}

const GROWTH_STYLES: readonly Pick<ChartLine, 'colour' | 'dash'>[] = [
  { colour: 'accent' },
  { colour: 'valid', dash: [6, 3] },
  { colour: 'violet', dash: [2, 3] },
  { colour: 'invalid' },
];

export function growthChart({ id, seeds, lines }: GrowthChart): void {
  const count = (value: number): string => value.toLocaleString('en');
  lineChart(id, {
    x: seeds,
    lines: lines.map((line, index) => ({ ...line, ...GROWTH_STYLES[index % GROWTH_STYLES.length]! })),
    shape: 'steps',
    formatX: count,
    formatY: count,
    isCount: true,
    describe: (index) =>
      `After ${count(seeds[index]!)} seed${seeds[index] === 1 ? '' : 's'}: ${lines.map(({ name, values }) => `${name} ${count(values[index]!)}`).join(', ')}`,
  });
}
