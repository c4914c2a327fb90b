/**
 * `npm run track-record`: installs the releases of `rows.ts` from conda-forge or Debian, searches each for its published bug, runs the
 * same search on the control, and prints the rows of docs/reference/track-record.md. Exits with 1 if at least half of a row's
 * searches miss the bug, or if the control shows the bug.
 */
import { Command } from 'commander';
import { execa } from 'execa';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { unpackFromDebian } from './debian.ts';
import { isSwarm, ROWS, type Row } from './rows.ts';
import { ROOT, search, type Search } from './search.ts';
import { tableRow, withRow } from './table.ts';

const PAGE = join(ROOT, 'docs/reference/track-record.md');

const options = new Command('track-record')
  .option('--only <row...>', `rows to measure: ${ROWS.map(({ name }) => name).join(', ')}`)
  .option('--releases <dir>', 'where releases are installed', 'results/releases')
  .option('--out <dir>', 'directory for run folders', 'results/track-record')
  .option('--campaigns <count>', 'number of campaigns of a swarm', Number, 3)
  .option('--no-control', 'skip the control')
  .option('--write', 'update docs/reference/track-record.md')
  .parse()
  .opts<{
    only?: string[];
    releases: string;
    out: string;
    campaigns: number;
    control: boolean;
    write?: boolean;
  }>();

/** Returns the arguments that select the release. */
async function install({ package: name, control }: Row, version: string): Promise<readonly string[]> {
  const own = version === control?.release ? control : undefined;
  if (own?.debian !== undefined) {
    const folder = resolve(options.releases, `${own.debian.package.replace(/-server$/, '')}-${version}`);
    if (!existsSync(join(folder, 'bin'))) await unpackFromDebian(own.debian, version, folder);
    return ['--bin', folder];
  }
  if (name === undefined || own?.isInstalled === true) return [];
  const prefix = resolve(options.releases, `${name}-${version}`);
  if (existsSync(join(prefix, 'bin'))) return ['--bin', prefix];
  const channel = ['--override-channels', '-c', 'conda-forge'];
  await execa('micromamba', ['create', '-q', '-y', '-p', prefix, ...channel, `${name}=${version}`]);
  return ['--bin', prefix];
}

/** Runs the command of `rows` on a release, and returns the result for each row. */
async function searchFor(
  rows: readonly Row[],
  version: string,
  more: readonly string[] = [],
): Promise<readonly Search[]> {
  const row = rows[0]!;
  const args = [
    ...row.command.split(' '),
    ...more,
    // A plan for a known bug may expect `invalid`, which would invert the exit code of the control run.
    ...(isSwarm(row) ? [] : ['--set', 'expect=valid']),
    ...(await install(row, version)),
    '--out',
    resolve(options.out),
  ];
  return search(
    args,
    rows.map(({ symptom }) => symptom),
  );
}

/** Runs each distinct control of `rows` once. */
async function searchControls(rows: readonly Row[]): Promise<ReadonlyMap<Row, Search>> {
  const results = new Map<Row, Search>();
  for (const row of rows) {
    const { control } = row;
    if (control === undefined || results.has(row)) continue;
    const sharing = rows.filter((other) => isDeepStrictEqual(other.control, control));
    const searches = await searchFor(sharing, control.release, control.arguments);
    for (const [index, one] of sharing.entries()) results.set(one, searches[index]!);
  }
  return results;
}

/** Measures rows that have the same command and release, and therefore share their campaigns. */
async function measure(rows: readonly Row[]): Promise<void> {
  const campaigns: (readonly Search[])[] = [];
  for (let left = isSwarm(rows[0]!) ? options.campaigns : 1; left > 0; left--)
    campaigns.push(await searchFor(rows, rows[0]!.release));
  const controls = options.control ? await searchControls(rows) : undefined;
  for (const [index, row] of rows.entries()) {
    const bug = campaigns.map((results) => results[index]!);
    const control = controls?.get(row);
    const line = tableRow(row, bug, control);
    console.log(line);
    if (options.write) writeFileSync(PAGE, withRow(readFileSync(PAGE, 'utf8'), row.name, line));
    const found = bug.filter(({ outcome }) => outcome === 'found').length;
    if (2 * found <= bug.length || control?.outcome === 'found') process.exitCode = 1;
  }
}

const unknown = options.only?.find((name) => !ROWS.some((row) => row.name === name));
if (unknown !== undefined) {
  console.error(`unknown row ${unknown}; expected one of ${ROWS.map(({ name }) => name).join(', ')}`);
  process.exit(254);
}
const groups = new Map<string, Row[]>();
for (const row of ROWS.filter(({ name }) => options.only?.includes(name) ?? true)) {
  const key = `${row.release} ${row.command}`;
  groups.set(key, [...(groups.get(key) ?? []), row]);
}
for (const rows of groups.values()) await measure(rows);
