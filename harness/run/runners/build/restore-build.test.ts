/** Where the build of a recording is found, and how a lost one is made again. */
import { existsSync, mkdirSync, writeFileSync, readFileSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../../../testing/temporary-folder.ts';
import { restoreBuild, shareBuild } from './restore-build.ts';

const BUILD = 'build/0123456789abcdef';
const argvIn = (root: string): readonly string[] => ['sh', join(root, BUILD, 'run.sh')];

/** Each file of the build is given by its name and mode. */
function resultsWith(files: Readonly<Record<string, number>>, outside?: string): string {
  const root = realpathSync(temporaryFolder('restore'));
  mkdirSync(join(root, BUILD), { recursive: true });
  for (const [name, mode] of Object.entries(files)) writeFileSync(join(root, BUILD, name), '', { mode });
  if (outside !== undefined) writeFileSync(join(root, BUILD, 'outside.txt'), outside);
  return root;
}

const INTACT = { 'run.sh': 0o644, test: 0o755 };

test.each<
  [
    name: string,
    files: Record<string, number>,
    place: { isMoved?: true; outside?: string },
    copies: number | undefined,
  ]
>([
  ['is used where it is', INTACT, {}, 0],
  ['is copied if it has lost its modes', { ...INTACT, test: 0o644 }, {}, 2],
  ['is copied if it has moved with the results', INTACT, { isMoved: true }, 2],
  ['is lost without its programs', { 'run.sh': 0o644 }, {}, undefined],
  ['is lost without its script', { test: 0o755 }, {}, undefined],
  ['is used with its programs outside the results', { 'run.sh': 0o644 }, { outside: process.execPath }, 0],
  ['is lost if those are missing', INTACT, { outside: '/missing' }, undefined],
])('a build %s', async (_, files, { isMoved, outside }, copies) => {
  const root = resultsWith(files, outside);
  const recorded = {
    argv: argvIn(isMoved ? '/then' : root),
    cwd: root,
    folder: join(root, 'seed-1/shrunk'),
    project: undefined,
  };
  const substitutes = await restoreBuild(
    recorded,
    () => temporaryFolder('copies'),
    () => undefined,
  );
  expect(substitutes?.length).toBe(copies);
});

test('a command without a build needs none', async () => {
  const recorded = { argv: ['make'], cwd: '/', folder: '/missing', project: undefined };
  expect(
    await restoreBuild(
      recorded,
      () => '',
      () => undefined,
    ),
  ).toEqual([]);
});

test.each([
  ['/then', true],
  [resultsWith(INTACT), false],
])(
  'a rerun among other results gets a copy of a build only if it could not find it (%#)',
  (recordedRoot, isCopied) => {
    const other = temporaryFolder('rerun');
    shareBuild(argvIn(recordedRoot), join(resultsWith(INTACT), 'seed-1'), join(other, 'seed-1'));
    expect(existsSync(join(other, BUILD, 'test'))).toBe(isCopied);
  },
);

/** Stands in for Go. Its program holds the arguments with which it was built. */
const TOOL = `#!/bin/sh
[ "$1" = test ] || { echo /go; echo /modules; exit; }
echo "$@" > shop.test
export ADDED=yes
eval "$3" ./shop.test`;

test.runIf(process.platform === 'linux').each([false, true])(
  'lost programs are built again, for the paths that the recording saw (moved: %s)',
  async (isMoved) => {
    const root = resultsWith({ 'run.sh': 0o644 }, '/missing/cache/programs');
    const shown = isMoved ? '/then' : root;
    writeFileSync(join(root, 'go'), TOOL, { mode: 0o755 });
    const recorded = {
      argv: argvIn(shown),
      builtBy: [join(root, 'go'), 'test'],
      cwd: root,
      folder: join(root, 'seed-1'),
      project: isMoved ? { shown, real: root } : undefined,
    };
    const [program, script, entry] = (await restoreBuild(
      recorded,
      () => temporaryFolder('copies'),
      () => undefined,
    ))!;
    expect(program!.shown).toMatch(/^\/missing\/cache\/faultline-\w+\/1\/shop.test$/);
    expect(readFileSync(program!.real, 'utf8').includes('-toolexec')).toBe(isMoved);
    for (const part of [`cd ${shown} `, 'ADDED=yes', program!.shown])
      expect(readFileSync(script!.real, 'utf8')).toContain(part);
    expect(entry!.shown).toBe(recorded.argv[1]);
  },
);
