/** Measures the rows of swarms and aimed plans in CPU time. */
import { resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Options } from './options.ts';
import { installRelease, type Release } from './releases.ts';
import { usesExploreCommand, type Row } from './rows.ts';
import { searchForSymptoms, type SymptomSearchResult } from './search.ts';
import { formatPublishedBugCells, type MeasuredRow } from './table.ts';

/** Measures rows that have the same command and release, and therefore share their campaigns. */
export async function measurePublishedBugs(
  rows: readonly Row[],
  options: Options,
): Promise<readonly MeasuredRow[]> {
  const campaigns: (readonly SymptomSearchResult[])[] = [];
  for (let left = usesExploreCommand(rows[0]!) ? options.campaigns : 1; left > 0; left--)
    campaigns.push(await searchReleaseForSymptoms(rows, rows[0]!, options));
  const controls = options.control ? await runControlSearches(rows, options) : undefined;
  return rows.map((row, index) => {
    const bug = campaigns.map((results) => results[index]!);
    const control = controls?.get(row);
    const found = bug.filter(({ outcome }) => outcome === 'found').length;
    const hasPassed = 2 * found > bug.length && control?.outcome !== 'found';
    return { name: row.name, cells: formatPublishedBugCells(row, bug, control), hasPassed };
  });
}

/** Runs the command of `rows` on a release, and returns the result for each row. */
async function searchReleaseForSymptoms(
  rows: readonly Row[],
  release: Release & { readonly arguments?: readonly string[] },
  options: Options,
): Promise<readonly SymptomSearchResult[]> {
  const row = rows[0]!;
  const args = [
    ...row.command.split(' '),
    ...(release.arguments ?? []),
    // A plan for a known bug may expect `invalid`, which would invert the exit code of the control run.
    ...(usesExploreCommand(row) ? [] : ['--set', 'expect=valid']),
    ...(await installRelease(row.package, release, options.releases)),
    '--out',
    resolve(options.out),
  ];
  return searchForSymptoms(
    args,
    rows.map(({ symptom }) => symptom),
  );
}

/** Runs each distinct control of `rows` once. */
async function runControlSearches(
  rows: readonly Row[],
  options: Options,
): Promise<ReadonlyMap<Row, SymptomSearchResult>> {
  const results = new Map<Row, SymptomSearchResult>();
  for (const row of rows) {
    const { control } = row;
    if (control === undefined || results.has(row)) continue;
    const sharing = rows.filter((other) => isDeepStrictEqual(other.control, control));
    const searches = await searchReleaseForSymptoms(sharing, control, options);
    for (const [index, one] of sharing.entries()) results.set(one, searches[index]!);
  }
  return results;
}
