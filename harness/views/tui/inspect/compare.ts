/**
 * Compares two runs: verdicts, plan fields, environment, faults, measurements, and the first op at which the histories
 * differ. For two simulations with the same seed, that op shows where nondeterminism began.
 */
import { parse } from 'yaml';
import { detailsOf } from '../../../../checkers/details.ts';
import { firstDivergence } from '../../../run/plan/divergence.ts';
import type { RunVerdict } from '../../../store/verdict.ts';
import type { Run } from './run.ts';
import type { Row } from './history/rows.ts';
import type { FaultWindow } from './windows.ts';
import { readPlanToShow } from '../../../secrets/plan-text.ts';

/** A value from each run, or undefined if a run has none. */
export interface ValuePair<T> {
  readonly one: T | undefined;
  readonly other: T | undefined;
}

export interface FieldDifference extends ValuePair<string> {
  readonly name: string;
}

export type HistoryDivergence =
  | { readonly kind: 'identical' }
  /** The histories differ from op `index` on. `before` holds the last common lines, oldest first. */
  | ({
      readonly kind: 'parts';
      readonly index: number;
      readonly before: readonly string[];
    } & ValuePair<string>)
  | { readonly kind: 'unknown'; readonly problem: string };

export interface Comparison {
  readonly runs: { readonly one: string; readonly other: string };
  readonly verdicts: ValuePair<RunVerdict>;
  /** The plan fields that differ, by path such as `workload.rate`. Undefined if a plan is unreadable. */
  readonly plan: readonly FieldDifference[] | undefined;
  readonly environment: readonly FieldDifference[];
  readonly faults: readonly ValuePair<FaultWindow>[];
  /** Operation counts and latencies (ms), including those that are equal. */
  readonly measures: readonly {
    readonly name: string;
    readonly one: number | undefined;
    readonly other: number | undefined;
  }[];
  readonly histories: HistoryDivergence;
}

/** Reads both histories, yielding to the event loop regularly. */
export async function compareRuns(one: Run, other: Run): Promise<Comparison> {
  await Promise.all([one.history.load(() => undefined), other.history.load(() => undefined)]);
  const plans = [readPlanFields(one), readPlanFields(other)] as const;
  return {
    runs: { one: one.name, other: other.name },
    verdicts: { one: one.verdict, other: other.verdict },
    plan: plans[0] && plans[1] && differingFields(plans[0], plans[1]),
    environment: differingFields(
      new Map(Object.entries(one.verdict?.environment ?? {})),
      new Map(Object.entries(other.verdict?.environment ?? {})),
    ),
    faults: zipPairs(one.windows, other.windows),
    measures: compareMetrics(one, other),
    histories: await findDivergence(one, other),
  };
}

/** Returns whether both windows describe the same fault at the same time. */
export function isSameFault({ one, other }: ValuePair<FaultWindow>): boolean {
  return (
    one !== undefined &&
    other !== undefined &&
    (['name', 'lane', 'about', 'from', 'until', 'wasOn'] as const).every((name) => one[name] === other[name])
  );
}

function zipPairs<T>(one: readonly T[], other: readonly T[]): readonly ValuePair<T>[] {
  return Array.from({ length: Math.max(one.length, other.length) }, (_, at) => ({
    one: one[at],
    other: other[at],
  }));
}

function differingFields(
  one: ReadonlyMap<string, string>,
  other: ReadonlyMap<string, string>,
): readonly FieldDifference[] {
  return [...new Set([...one.keys(), ...other.keys()])]
    .map((name) => ({ name, one: one.get(name), other: other.get(name) }))
    .filter((difference) => difference.one !== difference.other);
}

/** Returns the run's plan as a map from field path to value. Saved plans include all defaults. */
function readPlanFields({ folder }: Run): ReadonlyMap<string, string> | undefined {
  if (folder === undefined) return undefined;
  try {
    const fields = new Map<string, string>();
    flattenFields(parse(readPlanToShow(folder.plan)), '', fields);
    return fields;
  } catch {
    return undefined;
  }
}

function flattenFields(value: unknown, path: string, result: Map<string, string>): void {
  const entries = typeof value === 'object' && value !== null ? Object.entries(value) : [];
  if (entries.length === 0) {
    if (path !== '') result.set(path, typeof value === 'string' ? value : (JSON.stringify(value) ?? ''));
    return;
  }
  for (const [name, item] of entries) flattenFields(item, path === '' ? name : `${path}.${name}`, result);
}

function compareMetrics(one: Run, other: Run): Comparison['measures'] {
  const a = collectRunMetrics(one);
  const b = collectRunMetrics(other);
  return [...new Set([...a.keys(), ...b.keys()])].map((name) => ({
    name,
    one: a.get(name),
    other: b.get(name),
  }));
}

function collectRunMetrics({ history, verdict }: Run): ReadonlyMap<string, number> {
  const { counts } = history;
  const numbers = new Map<string, number>([
    ['operations', counts.invoke],
    ['ok', counts.ok],
    ['fail', counts.fail],
    ['info', counts.info],
    ['seconds', history.lastTime / 1e9],
  ]);
  const stats = detailsOf(verdict?.checks ?? [], 'stats');
  for (const [f, { ok, latency }] of Object.entries(stats?.functions ?? {})) {
    numbers.set(`${f} ok`, ok);
    if (latency === null) continue;
    numbers.set(`${f} p50 ms`, latency.p50);
    numbers.set(`${f} p99 ms`, latency.p99);
  }
  return numbers;
}

async function findDivergence(one: Run, other: Run): Promise<HistoryDivergence> {
  const problem = one.history.problem ?? other.history.problem;
  if (problem !== undefined) return { kind: 'unknown', problem };
  if (one.history.isPlainText && other.history.isPlainText) {
    const found = await firstDivergence(one.history.file, other.history.file);
    return found === undefined
      ? { kind: 'identical' }
      : { kind: 'parts', index: found.line - 1, one: found.first, other: found.second, before: found.before };
  }
  return findRowDivergence(one, other);
}

/** Compares op by op, for histories that are not both plain JSON lines. */
async function findRowDivergence(one: Run, other: Run): Promise<HistoryDivergence> {
  let historyDivergence: HistoryDivergence | undefined;
  const before: string[] = [];
  await one.history.scan((row, at) => {
    const first = formatRow(row);
    const second = formatRow(other.history.rows(at, 1)[0]);
    if (first !== second) {
      historyDivergence = { kind: 'parts', index: at, one: first, other: second, before };
      return 'stop';
    }
    if (first !== undefined) before.push(first);
    if (before.length > 5) before.shift();
    return undefined;
  });
  if (historyDivergence !== undefined) return historyDivergence;
  const { length } = one.history;
  return other.history.length > length
    ? {
        kind: 'parts',
        index: length,
        one: undefined,
        other: formatRow(other.history.rows(length, 1)[0]),
        before,
      }
    : { kind: 'identical' };
}

function formatRow(row: Row | undefined): string | undefined {
  return row === undefined ? undefined : row.kind === 'op' ? JSON.stringify(row.op) : row.text;
}
