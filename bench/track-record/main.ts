/**
 * `npm run track-record`: installs releases from conda-forge or Debian, searches each for its published bugs, runs the
 * same search on the control, and prints the rows of bench/track-record/README.md. Exits with 1 if at least half of a
 * row's searches miss the bug, or if the control shows the bug.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseOptions } from './options.ts';
import { PLAIN_PLANS } from './plain-rows.ts';
import { measurePlainPlan } from './plain.ts';
import { measurePublishedBug } from './published.ts';
import { ROWS } from './rows.ts';
import { ROOT } from './search.ts';
import { upsertTableRow, type MeasuredRow } from './table.ts';

const PAGE_PATH = join(ROOT, 'bench/track-record/README.md');

const options = parseOptions();
const isSelected = ({ name }: { readonly name: string }): boolean => options.only?.includes(name) ?? true;

function recordRows(section: string, rows: readonly MeasuredRow[]): void {
  for (const row of rows) {
    const cells = Object.entries(row.cells).map(([column, text]) => `${column}: ${text}`);
    console.log([row.name, ...cells].join(' | '));
    if (options.write)
      writeFileSync(PAGE_PATH, upsertTableRow(readFileSync(PAGE_PATH, 'utf8'), section, row));
    if (!row.hasPassed) process.exitCode = 1;
  }
}

for (const plainPlan of PLAIN_PLANS) {
  const rows = plainPlan.rows.filter(isSelected);
  if (rows.length === 0) continue;
  if (plainPlan.package !== undefined || options.libraries !== undefined)
    recordRows('Plain plans', await measurePlainPlan({ ...plainPlan, rows }, options));
  else {
    console.error(`skipped ${plainPlan.plan}, which needs --libraries`);
    if (options.only !== undefined) process.exitCode = 254;
  }
}

for (const row of options.plain ? [] : ROWS.filter(isSelected))
  recordRows('Aimed plans', [await measurePublishedBug(row, options)]);
