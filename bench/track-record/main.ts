/**
 * `npm run track-record`: installs the releases of `rows.ts` with micromamba, searches each for its published bug, runs the
 * same search on the control, and prints the rows of docs/track-record.md. Exits with 1 if a bug is missed or a control shows it.
 */
import { Command } from 'commander';
import { execa } from 'execa';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { ROWS, type Row } from './rows.ts';
import { tableRow, withRow, type Search } from './table.ts';

const ROOT = resolve(import.meta.dirname, '../../..');
const PAGE = join(ROOT, 'docs/track-record.md');

const options = new Command('track-record')
  .option('--only <row...>', `rows to measure: ${ROWS.map(({ name }) => name).join(', ')}`)
  .option('--releases <dir>', 'where releases are installed', 'results/releases')
  .option('--out <dir>', 'directory for run folders', 'results/track-record')
  .option('--no-control', 'skip the control')
  .option('--write', 'update docs/track-record.md')
  .parse()
  .opts<{ only?: string[]; releases: string; out: string; control: boolean; write?: boolean }>();

/** Returns the arguments that select the release. */
async function install({ package: name, control }: Row, version: string): Promise<readonly string[]> {
  if (name === undefined || (version === control?.release && control.isInstalled === true)) return [];
  const prefix = resolve(options.releases, `${name}-${version}`);
  if (existsSync(join(prefix, 'bin'))) return ['--bin', prefix];
  const channel = ['--override-channels', '-c', 'conda-forge'];
  await execa('micromamba', ['create', '-q', '-y', '-p', prefix, ...channel, `${name}=${version}`]);
  return ['--bin', prefix];
}

async function search(row: Row, version: string, more: readonly string[] = []): Promise<Search> {
  const args = [
    ...row.command.split(' '),
    ...more,
    // A plan for a known bug may expect `invalid`, which would invert the exit code of the control run.
    ...(row.command.startsWith('run') ? ['--set', 'expect=valid'] : []),
    ...(await install(row, version)),
    '--out',
    resolve(options.out),
  ];
  const start = performance.now();
  const { exitCode = 255, all } = await execa(
    process.execPath,
    [join(ROOT, 'dist/harness/cli/main.js'), ...args],
    {
      cwd: ROOT,
      env: { NO_COLOR: '1' },
      all: true,
      reject: false,
    },
  );
  if (exitCode > 2) throw new Error(`faultline ${args.join(' ')} exited with ${exitCode}:\n${all}`);
  const seconds = Math.round((performance.now() - start) / 1000);
  if (row.symptom.test(all)) return { outcome: 'found', seconds };
  return { outcome: (['clean', 'other violation', 'inconclusive'] as const)[exitCode]!, seconds };
}

const unknown = options.only?.find((name) => !ROWS.some((row) => row.name === name));
if (unknown !== undefined) {
  console.error(`unknown row ${unknown}; expected one of ${ROWS.map(({ name }) => name).join(', ')}`);
  process.exit(254);
}
for (const row of ROWS.filter(({ name }) => options.only?.includes(name) ?? true)) {
  const bug = await search(row, row.release);
  const control =
    options.control && row.control
      ? await search(row, row.control.release, row.control.arguments)
      : undefined;
  const line = tableRow(row, bug, control);
  console.log(line);
  if (options.write) writeFileSync(PAGE, withRow(readFileSync(PAGE, 'utf8'), row.name, line));
  if (bug.outcome !== 'found' || control?.outcome === 'found') process.exitCode = 1;
}
