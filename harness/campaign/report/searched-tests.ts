/** How much each test of a suite was searched, and whether that is enough for a verdict. */
import { z } from 'zod';
import { formatWithCommas, plural } from '../../../platform/text/text.ts';
import { MAX_UNKNOWN_FRACTION } from '../../judge/findings/gate.ts';

/** If shards disagree about a test, the later of these counts. */
const SEARCHES = ['not run', 'skipped', 'needs others', 'quiet', 'full', 'slow', 'unfinished'] as const;
const count = z.int().min(0);

export const selectionSchema = z.object({
  only: z.string().optional(),
  skip: z.array(z.string()).readonly().optional(),
  quiet: z.literal(true).optional(),
});

/** A row with `only` is about one test or file, and any other about the tests together. */
export const searchedTestSchema = selectionSchema.extend({
  /** The number of tests that `only` names. */
  tests: count.optional(),
  search: z.enum(SEARCHES),
  /** The runs that count, and those of them that did not pass. */
  seeds: count,
  failed: count,
  unknown: count,
  cpuMs: count,
  /** A seed whose run has reached a limit of CPU time, and has not run to its end since. */
  unfinishedSeed: count.optional(),
});

export type SearchedTest = Readonly<z.infer<typeof searchedTestSchema>>;

export function mergedSearches(rows: readonly SearchedTest[]): readonly SearchedTest[] {
  const merged = new Map<string, SearchedTest>();
  for (const row of rows) {
    const key = JSON.stringify([row.only, row.skip]);
    const other = merged.get(key);
    const sum = (name: 'seeds' | 'failed' | 'unknown' | 'cpuMs'): number => row[name] + (other?.[name] ?? 0);
    const decisive = other && SEARCHES.indexOf(other.search) >= SEARCHES.indexOf(row.search) ? other : row;
    merged.set(key, {
      ...decisive,
      seeds: sum('seeds'),
      failed: sum('failed'),
      unknown: sum('unknown'),
      cpuMs: sum('cpuMs'),
    });
  }
  return [...merged.values()];
}

/** The many runs of the other tests must not hide one that was never judged, so the limit of unknown runs applies to each. */
export function whySuiteInconclusive(
  rows: readonly SearchedTest[],
  maxUnknown = MAX_UNKNOWN_FRACTION,
): string | undefined {
  if (maxUnknown >= 1) return undefined;
  const nameOf = ({ only }: SearchedTest): string => only ?? 'the suite';
  const unfinished = rows.find(({ search }) => search === 'unfinished');
  if (unfinished !== undefined)
    return `seed ${unfinished.unfinishedSeed} of ${nameOf(unfinished)} did not end within its limit of CPU time; leave out a slow test with --skip, or lift the limit with --no-split`;
  const doubtful = rows.find(({ unknown, seeds }) => unknown > maxUnknown * seeds);
  if (doubtful !== undefined)
    return `${nameOf(doubtful)} was unknown in ${formatWithCommas(doubtful.unknown)} of ${plural(doubtful.seeds, 'seed')}`;
  const whole = rows.find(({ only, skip }) => only === undefined && skip === undefined);
  return whole?.seeds === 0 ? 'the search ended before the whole suite had run once' : undefined;
}
