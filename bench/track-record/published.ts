/** Measures the rows of swarms and aimed plans in wall time. */
import { resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Options } from './options.ts';
import { installRelease, type Release } from './releases.ts';
import { isSwarm, type Row } from './rows.ts';
import { search, type Search } from './search.ts';
import { publishedCells, type MeasuredRow } from './table.ts';

/** Measures rows that have the same command and release, and therefore share their campaigns. */
export async function measurePublished(
  rows: readonly Row[],
  options: Options,
): Promise<readonly MeasuredRow[]> {
  const campaigns: (readonly Search[])[] = [];
  for (let left = isSwarm(rows[0]!) ? options.campaigns : 1; left > 0; left--)
    campaigns.push(await searchFor(rows, rows[0]!, options));
  const controls = options.control ? await searchControls(rows, options) : undefined;
  return rows.map((row, index) => {
    const bug = campaigns.map((results) => results[index]!);
    const control = controls?.get(row);
    const found = bug.filter(({ outcome }) => outcome === 'found').length;
    const hasPassed = 2 * found > bug.length && control?.outcome !== 'found';
    return { name: row.name, cells: publishedCells(row, bug, control), hasPassed };
  });
}

/** Runs the command of `rows` on a release, and returns the result for each row. */
async function searchFor(
  rows: readonly Row[],
  release: Release & { readonly arguments?: readonly string[] },
  options: Options,
): Promise<readonly Search[]> {
  const row = rows[0]!;
  const args = [
    ...row.command.split(' '),
    ...(release.arguments ?? []),
    // A plan for a known bug may expect `invalid`, which would invert the exit code of the control run.
    ...(isSwarm(row) ? [] : ['--set', 'expect=valid']),
    ...(await installRelease(row.package, release, options.releases)),
    '--out',
    resolve(options.out),
  ];
  return search(
    args,
    rows.map(({ symptom }) => symptom),
  );
}

/** Runs each distinct control of `rows` once. */
async function searchControls(rows: readonly Row[], options: Options): Promise<ReadonlyMap<Row, Search>> {
  const results = new Map<Row, Search>();
  for (const row of rows) {
    const { control } = row;
    if (control === undefined || results.has(row)) continue;
    const sharing = rows.filter((other) => isDeepStrictEqual(other.control, control));
    const searches = await searchFor(sharing, control, options);
    for (const [index, one] of sharing.entries()) results.set(one, searches[index]!);
  }
  return results;
}
