/** Formats the benchmark results: the table, and the list of missed goals. */
import {
  estimateIdleMachineMs,
  type ResourceUse,
  type MedianMeasurements,
  type CaseMeasurement,
} from './measure.ts';

const COLUMNS = [74, 10, 10, 10, 18, 14, 10, 10] as const;

export const HEADER_ROW = alignColumns(
  'case',
  'warm',
  'cold',
  'memory',
  'notes',
  'peer',
  'memory',
  'peer/ours',
);

export function formatRow(caseMeasurement: CaseMeasurement): string {
  const { name, ours, peer, times, decided, wrong } = caseMeasurement;
  const line = alignColumns(
    name,
    decided
      ? `${decided.count} of ${decided.of}`
      : (formatEstimatedTime(ours.warm) ?? (ours.cold ? '' : describeEnd(ours))),
    formatEstimatedTime(ours.cold) ?? '',
    formatMemory(ours),
    ours.commandCpuMs === undefined ? formatNote(ours) : formatCpuTimes(ours, peer),
    peer ? (formatEstimatedTime(peer.warm) ?? formatEstimatedTime(peer.cold) ?? describeEnd(peer)) : '',
    peer ? formatMemory(peer) : '',
    times ? ratioText(times) : '',
  );
  const missed = goalDistances(caseMeasurement).filter(({ distance }) => distance > 1);
  const notes = missed.map(({ description, distance }) => `${description} ${distanceText(distance)}`);
  return [line, ...(wrong === undefined ? [] : [`WRONG: ${wrong}`]), notes.join(', ')].join(' ').trimEnd();
}

/** Lists the cases that miss a goal, worst first. */
export function missedGoalLines(caseMeasurements: readonly CaseMeasurement[]): readonly string[] {
  const missed = caseMeasurements
    .flatMap((measured) => goalDistances(measured).map((distance) => ({ name: measured.name, ...distance })))
    .filter(({ distance }) => distance > 1)
    .sort((a, b) => b.distance - a.distance);
  const withGoals = caseMeasurements.filter(
    ({ goals, ours }) => Object.keys(goals).length > 0 && ours.end.kind !== 'unavailable',
  ).length;
  const names = new Set(missed.map(({ name }) => name));
  return [
    '',
    `${withGoals - names.size} of ${withGoals} cases with goals meet them; farthest from them:`,
    ...missed.map(
      ({ name, description, distance }) => `${distanceText(distance).padStart(13)}  ${description}: ${name}`,
    ),
  ];
}

interface GoalDistance {
  readonly description: string;
  /**
   * Returns the factor by which the measurement misses the goal: above 1 for a miss, and infinite if there is no
   * measurement.
   */
  readonly distance: number;
}

function goalDistances({ goals, ours, decided }: CaseMeasurement): readonly GoalDistance[] {
  if (ours.end.kind === 'unavailable') return [];
  const figure = ours.warm ?? ours.cold;
  const all: (readonly [string, number | undefined, number | undefined])[] = [
    ['time', figure && estimateIdleMachineMs(figure) / 1000, goals.seconds],
    ['memory', ours.cold && ours.cold.addedBytes / 1e6, goals.megabytes],
    [
      'time with counterexample',
      ours.explained && estimateIdleMachineMs(ours.explained) / 1000,
      goals.explainedSeconds,
    ],
    ['counterexample', ours.counterexample, goals.counterexample],
  ];
  return [
    ...all.flatMap(([metric, value = Infinity, goal]) =>
      goal === undefined ? [] : [{ description: metric, distance: value / goal }],
    ),
    ...(goals.eventsPerSecond !== undefined
      ? [{ description: 'events/s', distance: goals.eventsPerSecond / (eventsPerSecond(ours) ?? 0) }]
      : []),
    ...(goals.decided !== undefined && decided
      ? [{ description: 'decided', distance: (goals.decided * decided.of) / decided.count }]
      : []),
  ];
}

function alignColumns(...cells: string[]): string {
  return cells
    .map((cell, i) => (i === 0 ? cell.padEnd(COLUMNS[i]!) : cell.padStart(COLUMNS[i]!)))
    .join(' ')
    .trimEnd();
}

/** Formats the CPU time of a command, and after it that of the peer. */
function formatCpuTimes(...all: readonly (MedianMeasurements | undefined)[]): string {
  const times = all.flatMap((figures) => figures?.commandCpuMs ?? []);
  return `CPU ${times.map((ms) => (ms / 1000).toFixed(2)).join(' / ')} s`;
}

/** Formats the counterexample's time and size, or an online check's throughput and retained memory. */
function formatNote({ explained, counterexample, heldBytes, ...rest }: MedianMeasurements): string {
  if (explained) return `${timeText(estimateIdleMachineMs(explained))}, ${counterexample ?? 'no'} ops`;
  const rate = eventsPerSecond(rest);
  if (heldBytes === undefined || rate === undefined) return '';
  return `${Math.round(rate / 1000)}k/s, ${(heldBytes / 1e6).toFixed(1)} MB`;
}

/** Counts calls and returns as separate events. */
function eventsPerSecond({ warm, cold, operations }: MedianMeasurements): number | undefined {
  const figure = warm ?? cold;
  return figure && operations !== undefined
    ? (2 * operations * 1000) / estimateIdleMachineMs(figure)
    : undefined;
}

function formatEstimatedTime(figure: ResourceUse | undefined): string | undefined {
  return figure && timeText(estimateIdleMachineMs(figure));
}

function timeText(ms: number): string {
  if (ms < 10) return `${ms.toFixed(1)} ms`;
  return ms < 1000 ? `${Math.round(ms)} ms` : `${(ms / 1000).toFixed(1)} s`;
}

/** Formats the memory added by the check or, if the check did not finish, the peak of the whole process. */
function formatMemory({ cold, end, peakBytes }: MedianMeasurements): string {
  if (cold) return `${Math.round(cold.addedBytes / 1e6)} MB`;
  return end.kind === 'timeout' || end.kind === 'undecided'
    ? `> ${Math.round((peakBytes ?? 0) / 1e6)} MB`
    : '';
}

function ratioText(value: number): string {
  return `${value < 10 ? value.toFixed(2) : Math.round(value)} ×`;
}

function distanceText(distance: number): string {
  return distance === Infinity ? 'not reached' : `${ratioText(distance)} off`;
}

function describeEnd({ end }: MedianMeasurements): string {
  switch (end.kind) {
    case 'finished':
      return '';
    case 'timeout':
      return `none in ${end.seconds} s`;
    case 'memory':
      return `over ${end.bytes / 1e9} GB`;
    case 'undecided':
      return end.reason;
    case 'unavailable':
      return `needs ${end.needs}`;
    case 'failed':
      return 'failed';
  }
}
