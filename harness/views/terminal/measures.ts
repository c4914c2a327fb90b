/** Formats measurements: results by operation, results during each fault, and the longest outage. */
import { describeOutcomes } from '../../../checkers/run/outages/downtime.ts';
import chalk from 'chalk';
import { detailsOf } from '../../../checkers/details.ts';
import { longestOutageText, type AvailabilityDetails } from '../../../checkers/run/availability.ts';
import type { StatsDetails } from '../../../checkers/run/stats.ts';
import type { CheckResult } from '../../../checkers/types.ts';
import { procedureOf } from '../../../checkers/run/procedures.ts';
import { isManualLane } from '../../../nemesis/manual.ts';
import { printableLine } from '../../../platform/text/printable.ts';
import { formatWithCommas, formatMilliseconds } from '../../../platform/text/text.ts';
import { figureTableLines } from '../../../platform/text/table.ts';

/** The maximum number of faults to list. `verdict.json` has all of them. */
const MAX_WINDOWS = 12;

export function formatMeasurements(checks: readonly CheckResult[]): readonly string[] {
  const stats = detailsOf(checks, 'stats');
  const availability = detailsOf(checks, 'availability');
  return [
    ...(stats ? formatOperationStats(stats) : []),
    ...(availability && availability.windows.length > 0 ? formatFaultWindows(availability) : []),
  ];
}

const BRIEF_OUTAGE_MS = 1000;

export function outageLines(checks: readonly CheckResult[]): readonly string[] {
  const procedures = detailsOf(checks, 'availability')?.procedures ?? [];
  return [...procedures.map(describeOutcomes).map(printableLine), ...longestOutageLines(checks)];
}

/** Returns no line for a run without faults, unless its plan limits outages. A check that did not pass says it itself. */
function longestOutageLines(checks: readonly CheckResult[]): readonly string[] {
  const passed = checks.filter(({ verdict }) => verdict === 'valid');
  const details = detailsOf(passed, 'availability');
  const text = longestOutageText(details);
  // Beside a failure or a downtime, a brief outage would only distract.
  const isIdle =
    (passed.length < checks.length || details?.procedures !== undefined) &&
    (details?.writes?.outages[0]?.ms ?? 0) < BRIEF_OUTAGE_MS;
  return text === undefined || isIdle ? [] : [`longest outage: ${printableLine(text)}`];
}

function formatOperationStats({ functions, total }: StatsDetails): readonly string[] {
  const rows = [...Object.entries(functions), ['all', total] as const].map(
    ([f, { ok, fail, info, open, latency }]) => [
      printableLine(f),
      formatWithCommas(ok),
      formatWithCommas(fail),
      formatWithCommas(info + open),
      ...(latency
        ? [latency.p50, latency.p95, latency.p99, latency.max].map(formatMilliseconds)
        : ['', '', '', '']),
    ],
  );
  return figureTableLines([['operations', 'ok', 'fail', 'unknown', 'p50', 'p95', 'p99', 'max'], ...rows]);
}

function formatFaultWindows({ windows, inside, outside }: AvailabilityDetails): readonly string[] {
  const seconds = (ns: number): string => (ns / 1e9).toFixed(1);
  const rows = windows
    .slice(0, MAX_WINDOWS)
    .map((window) => [
      `${procedureOf(window.parameters)?.concat(': ') ?? ''}${window.fault}${isManualLane(window.lane) ? ' by hand' : ''} ${seconds(window.started ?? window.from)} – ${window.until === null ? 'end' : seconds(window.until)} s`,
      formatWithCommas(window.ok),
      formatWithCommas(window.fail),
      formatWithCommas(window.info),
    ]);
  const sums = [
    [`with faults, ${inside.seconds.toFixed(1)} s`, inside],
    [`without faults, ${outside.seconds.toFixed(1)} s`, outside],
  ] as const;
  for (const [name, { ok, fail, info }] of sums)
    rows.push([name, formatWithCommas(ok), formatWithCommas(fail), formatWithCommas(info)]);
  const rest =
    windows.length > MAX_WINDOWS
      ? [chalk.dim(`  … ${windows.length - MAX_WINDOWS} more faults, in verdict.json`)]
      : [];
  return ['', ...figureTableLines([['completed during', 'ok', 'fail', 'unknown'], ...rows]), ...rest];
}
