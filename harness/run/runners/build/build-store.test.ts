import { chmodSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { folderWith } from '../testing/project.ts';
import { buildOf, installBuild } from './build-store.ts';

const BUILD = '/results/build/0123456789abcdef';

test.each<[command: string, build: string | undefined]>([
  [`sh ${BUILD}/run.sh`, BUILD],
  [`bash ${BUILD}/run.sh`, undefined],
  [`sh ${BUILD}/test.sh`, undefined],
  ['sh /project/scripts/run.sh', undefined],
  ['sh', undefined],
])("only the script of a stored build is taken for one, not a user's: %s", (command, build) => {
  expect(buildOf(command.split(' '))).toBe(build);
});

test('a downloaded build gets back the modes of its programs', () => {
  const root = folderWith({ program: '', 'build/run.sh': '', 'build/program': '' });
  const file = { path: join(root, 'build/program'), source: join(root, 'program') };
  chmodSync(file.source, 0o755);
  installBuild(join(root, 'build'), [file], []);
  expect(statSync(file.path).mode & 0o777).toBe(0o755);
});

test.each([
  ['/missing/then', 'old'],
  ['/missing/now', 'new'],
])('a build whose lost files are restored in %s has its %s script', (outside, text) => {
  const build = join(folderWith({ 'build/run.sh': 'old', 'build/outside.txt': '/missing/then' }), 'build');
  installBuild(build, [{ path: join(build, 'run.sh'), text: 'new' }], [outside]);
  expect(readFileSync(join(build, 'run.sh'), 'utf8')).toBe(text);
});
