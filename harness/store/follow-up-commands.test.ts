import { mkdirSync, mkdtempSync, realpathSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { metadataText } from './about-run.ts';
import { findRunFolder, RunFolder } from './run-folder.ts';
import { followUpCommands } from './follow-up-commands.ts';

let out: string;
beforeEach(() => {
  out = realpathSync(mkdtempSync(join(tmpdir(), 'faultline-again-')));
});
afterEach(() => rmSync(out, { recursive: true }));

const shown = (path: string): string => relative(process.cwd(), path);

/** Creates a folder with the files of a finished run. */
function run(name: string, module?: Parameters<typeof metadataText>[1]): RunFolder {
  const folder = new RunFolder(join(out, name));
  mkdirSync(folder.path);
  for (const file of [folder.plan, folder.history, folder.schedule]) writeFileSync(file, '');
  writeFileSync(folder.about, metadataText('0.1.0', module));
  return folder;
}

test('the suggested commands of a moved run folder use its new path', () => {
  const before = shown(run('before').path);
  const now = join(out, 'it is here');
  renameSync(join(out, 'before'), now);
  const written = [`faultline run ${before}/plan.yaml`, `faultline replay ${before} --host process -n 10`];
  expect(followUpCommands(new RunFolder(now), written)).toEqual([
    `faultline run '${shown(now)}/plan.yaml'`,
    `faultline replay '${shown(now)}' --host process -n 10`,
  ]);
});

test('suggested commands that cannot work on this machine are omitted', () => {
  const folder = run('run');
  const replay = `faultline replay ${shown(folder.path)}`;
  const written = [replay, 'faultline run plans/that-went-away.yaml --seed 7'];
  expect(followUpCommands(folder, written)).toEqual([replay]);
  rmSync(folder.schedule); // as if the run had ended before its first fault
  expect(followUpCommands(folder, written)).toEqual([]);
});

test('replay is not suggested for a run whose system is missing', () => {
  const replay = (folder: RunFolder): readonly string[] =>
    followUpCommands(folder, [`faultline replay ${shown(folder.path)}`]);
  expect(replay(run('gone', { fromFolder: '../system', fromProject: './no-system-here' }))).toEqual([]);
  expect(replay(run('moved', { fromFolder: '../system', fromProject: './harness' }))).toHaveLength(1);
});

test('a run folder of a newer format is rejected with a message, and one without a version is accepted', () => {
  const folder = run('run');
  writeFileSync(folder.about, '{"format":2}');
  expect(() => findRunFolder(folder.path)).toThrow(/newer Faultline: its format is 2, and this one reads 1/);
  rmSync(folder.about);
  expect(findRunFolder(folder.path)?.path).toBe(folder.path);
});

test.each([
  ' ; echo hello',
  ' $(echo hello)',
  " 'a",
  ' --out /etc',
  ' -n',
  '\necho hello',
  " -n '\u001b[201~'",
])('a stored command with the unsafe suffix %j is not suggested', (ending) => {
  const folder = run('run');
  expect(followUpCommands(folder, [`faultline replay ${shown(folder.path)}${ending}`])).toEqual([]);
});

test('only stored commands with a known subcommand are suggested, and their values stay quoted', () => {
  const folder = run('run');
  const command = `faultline run ${shown(folder.plan)} --set 'name=it'\\''s; $x' --seed 7`;
  expect(followUpCommands(folder, [command, `faultline init ${shown(folder.path)}`])).toEqual([command]);
});
