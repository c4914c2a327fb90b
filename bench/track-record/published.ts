/** Measures an aimed plan in CPU time. */
import { resolve } from 'node:path';
import type { Options } from './options.ts';
import { installRelease, type Release } from './releases.ts';
import type { Row } from './rows.ts';
import { searchForSymptom, type SymptomSearchResult } from './search.ts';
import { formatPublishedBugCells, type MeasuredRow } from './table.ts';

export async function measurePublishedBug(row: Row, options: Options): Promise<MeasuredRow> {
  const search = async (release: Release): Promise<SymptomSearchResult> => {
    const bin = await installRelease(row.package, release, options.releases);
    // A plan for a known bug may expect `invalid`, which would invert the exit code of the control run.
    const args = [...row.command.split(' '), '--set', 'expect=valid', ...bin, '--out', resolve(options.out)];
    return searchForSymptom(args, row.symptom);
  };
  const bug = await search(row);
  const control = options.control ? await search(row.control) : undefined;
  const hasPassed = bug.isFound && control?.isFound !== true;
  return { name: row.name, cells: formatPublishedBugCells(row, bug, control), hasPassed };
}
