/** Formats the campaigns of the benchmark. Work varies by orders of magnitude, so means are geometric. */
import { randomStream } from '../../nemesis/random.ts';

export interface Campaign {
  /** In estimated ms of CPU time. */
  readonly work: number;
  readonly seeds: number;
  /** The main scenario of the seed that found the bug. Undefined for a miss. */
  readonly scenario: string | undefined;
}

type Rows = readonly (readonly Campaign[])[];

const RESAMPLES = 1000;

const geometricMean = (values: readonly number[]): number =>
  Math.exp(values.reduce((sum, value) => sum + Math.log(value), 0) / values.length);

/** The interval has 95% of the means that drawing each bug's campaigns again gives. With few campaigns it is too narrow. */
function workText(rows: Rows): string {
  const random = randomStream(1);
  const resample = (): number =>
    geometricMean(rows.flatMap((row) => row.map(() => row[random.int(row.length)]!.work)));
  const means = Array.from({ length: RESAMPLES }, resample).sort((a, b) => a - b);
  const [low, high] = [0.025, 0.975].map((share) => means[share * RESAMPLES]!.toFixed(0));
  const mean = (field: 'work' | 'seeds'): number => geometricMean(rows.flat().map((one) => one[field]));
  const interval = rows[0]!.length > 1 ? ` (${low} to ${high})` : '';
  return `${mean('work').toFixed(0)} ms${interval}, ${mean('seeds').toFixed(1)} seeds`;
}

function scenarioText(campaigns: readonly Campaign[]): string {
  const counts = new Map<string, number>();
  for (const { scenario = 'missed' } of campaigns) counts.set(scenario, (counts.get(scenario) ?? 0) + 1);
  return [...counts]
    .sort(([, a], [, b]) => b - a)
    .map((pair) => pair.join(' '))
    .join(', ');
}

export const bugLine = (name: string, row: readonly Campaign[]): string =>
  `${name.padEnd(42)}${workText([row]).padEnd(42)}${scenarioText(row)}`;

export function summaryLines(rows: Rows): readonly string[] {
  if (rows.length === 0) return ['no seeded bug matches'];
  const found = rows.flat().filter(({ scenario }) => scenario !== undefined).length / rows[0]!.length;
  return [
    '',
    `a campaign finds ${found.toFixed(1)} of ${rows.length} bugs, with ${workText(rows)}`,
    scenarioText(rows.flat()),
  ];
}
