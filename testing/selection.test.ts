import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { ROOT } from '../build/paths.js';
import { isTest, readSources, testsOfBuild } from './imports.ts';
import { selectForChanges, selectForGate } from './selection.ts';
import { suitesOf } from './suites.ts';
import { TESTED_FROM_OUTSIDE } from './tested-from-outside.ts';

const BESIDE = 'harness/campaign/loop.test.ts';
const OUTSIDE = 'harness/cli/search/explore/gate.test.ts';
const IMPORTER = 'bench/table.test.ts';
const DISTANT = 'bench/main.test.ts';
const JAVA = 'tracer/java/java.test.ts';
const SYSTEM = 'systems/gfs/node.test.ts';
const SOURCES = new Map([
  [BESIDE, ''],
  [OUTSIDE, "import type { Op } from '../../../../history/op.ts';"],
  [IMPORTER, "import { isClientOp } from '../history/op.ts';"],
  [DISTANT, "const { main } = await import('./main.ts');"],
  ['bench/main.ts', "new Worker(builtModule(import.meta.url, 'worker'));"],
  ['bench/worker.ts', "import '../history/op.ts';"],
  [JAVA, ''],
  [SYSTEM, "readPage('guides/scenes.md');"],
]);
const TESTS = [BESIDE, OUTSIDE, IMPORTER, DISTANT, JAVA, SYSTEM];

test.each([
  ['nothing', [], []],
  ['a page', ['harness/campaign/README.md'], []],
  ['a page that a test reads', ['docs/guides/scenes.md'], [SYSTEM]],
  ['another part of the tracer', ['tracer/layout/files.ts'], [JAVA]],
  ['a file in a subfolder', ['harness/campaign/space/swarm.ts'], [BESIDE, OUTSIDE]],
  ['a test file', [BESIDE], [BESIDE]],
  ['an imported file', ['history/op.ts'], [IMPORTER]],
  ['a fixture', ['tracer/java/fixtures/Race.java'], [JAVA]],
  ['a part of a system', ['systems/gfs/master/lookups.ts'], [SYSTEM]],
  ['a file that a command runs', ['harness/campaign/triage.ts'], [BESIDE, OUTSIDE]],
])('the deep tests for a change of %s', (_, changes, belonging) => {
  expect(selectForChanges(TESTS, changes, SOURCES)).toEqual(belonging);
});

describe('the gate', () => {
  const MANY = Array.from({ length: 100 }, (_, at) => `systems/s${at}/node.test.ts`);
  const sources = new Map(MANY.map((path, at) => [path, at === 0 ? "test.runIf(has('etcd'))" : '']));
  const select = (changes: readonly string[], commit: string): readonly string[] =>
    selectForGate(MANY, { changes, commit }, sources, () => 60);

  test('costs the same for any change, and begins with the changed tests', () => {
    const chosen = select([...MANY.map((path) => path.replace('.test', '')), MANY[7]!], 'a');

    expect([chosen.length, chosen[0]]).toEqual([7, MANY[7]]);
  });

  test('runs the same files for one commit, and in time all that need no server', () => {
    const reached = new Set(
      Array.from({ length: 400 }, (_, commit) => select([MANY[0]!], `${commit}`)).flat(),
    );

    expect(select([], 'a')).toEqual(select([], 'a'));
    expect(reached).toEqual(new Set(MANY.slice(1)));
  });
});

test('the table of outside tests names only sources and deep tests that exist', () => {
  const deep = [...readSources(isTest)].filter(([, text]) => suitesOf(text).includes('deep'));
  const stale = TESTED_FROM_OUTSIDE.flatMap(({ sources, tests }) => [
    ...sources.filter((path) => !existsSync(join(ROOT, path))),
    ...tests.filter((start) => !deep.some(([path]) => path.startsWith(start))),
  ]);

  expect(stale).toEqual([]);
});

test('a test needs the build if it names a built file, or imports code that starts one', () => {
  const sources = new Map([...SOURCES, [JAVA, "run('../../dist/harness/cli/main.js');"]]);
  expect([...testsOfBuild(sources)].sort()).toEqual([DISTANT, JAVA]);
});
