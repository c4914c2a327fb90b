/**
 * `npm run track-record`: installs releases from conda-forge or Debian, searches each for its published bugs, runs the
 * same search on the control, and prints the rows of docs/reference/track-record.md. Exits with 1 if at least half of a
 * row's searches miss the bug, or if the control shows the bug.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseOptions } from './options.ts';
import { PLAIN_PLANS } from './plain-rows.ts';
import { measurePlain } from './plain.ts';
import { measurePublished } from './published.ts';
import { ROWS, type Row } from './rows.ts';
import { ROOT } from './search.ts';
import { withRow, type Measured } from './table.ts';

const PAGE = join(ROOT, 'docs/reference/track-record.md');

const options = parseOptions();
const isChosen = ({ name }: { readonly name: string }): boolean => options.only?.includes(name) ?? true;

function report(section: string, rows: readonly Measured[]): void {
  for (const row of rows) {
    const cells = Object.entries(row.cells).map(([column, text]) => `${column}: ${text}`);
    console.log([row.name, ...cells].join(' | '));
    if (options.write) writeFileSync(PAGE, withRow(readFileSync(PAGE, 'utf8'), section, row));
    if (!row.hasPassed) process.exitCode = 1;
  }
}

for (const plain of PLAIN_PLANS) {
  const rows = plain.rows.filter(isChosen);
  if (rows.length === 0) continue;
  if (plain.package !== undefined || options.libraries !== undefined)
    report('Plain plans', await measurePlain({ ...plain, rows }, options));
  else {
    console.error(`skipped ${plain.plan}, which needs --libraries`);
    if (options.only !== undefined) process.exitCode = 254;
  }
}

const groups = new Map<string, Row[]>();
for (const row of options.plain ? [] : ROWS.filter(isChosen)) {
  const key = `${row.release} ${row.command}`;
  groups.set(key, [...(groups.get(key) ?? []), row]);
}
for (const rows of groups.values()) report('Swarms and aimed plans', await measurePublished(rows, options));
