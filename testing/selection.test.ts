import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT } from '../build/paths.js';
import { isTest, readSources } from './imports.ts';
import { divideIntoShares, selectForChanges } from './selection.ts';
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
  ['nothing', [], [], []],
  ['a page', ['harness/campaign/README.md'], [], []],
  ['a page that a test reads', ['docs/guides/scenes.md'], [SYSTEM], []],
  ['another part of the tracer', ['tracer/layout/files.ts'], [JAVA], []],
  ['a file in a subfolder', ['harness/campaign/space/swarm.ts'], [BESIDE, OUTSIDE], []],
  ['a test file', [BESIDE], [BESIDE], []],
  ['an imported file', ['history/op.ts'], [IMPORTER], [DISTANT]],
  ['a fixture', ['tracer/java/fixtures/Race.java'], [JAVA], []],
  ['a part of a system', ['systems/gfs/master/lookups.ts'], [SYSTEM], []],
  ['a file that a command runs', ['harness/campaign/triage.ts'], [BESIDE, OUTSIDE], []],
])('the deep tests for a change of %s', (_, changes, belonging, nearby) => {
  expect(selectForChanges(TESTS, { changes }, SOURCES, () => 1)).toEqual({ belonging, nearby, leftOut: [] });
});

test('slow tests that belong to a change all run, and only displace the nearby ones', () => {
  expect(
    selectForChanges(TESTS, { changes: ['history/op.ts', 'tracer/java/jvms.ts'] }, SOURCES, () => 3600),
  ).toEqual({
    belonging: [IMPORTER, JAVA],
    nearby: [],
    leftOut: [],
  });
});

test('the tests of earlier commits come before distant ones, and those that do not fit are listed', () => {
  const changed = { changes: ['history/op.ts'], earlier: ['tracer/java/jvms.ts', 'systems/gfs/node.ts'] };
  expect(selectForChanges(TESTS, changed, SOURCES, (path) => (path === JAVA ? 3600 : 900))).toEqual({
    belonging: [IMPORTER, SYSTEM],
    nearby: [],
    leftOut: [JAVA],
  });
});

test('every file is in exactly one share', () => {
  expect(divideIntoShares(TESTS, 4).flat().sort()).toEqual(TESTS.toSorted());
});

test('the table of outside tests names only sources and deep tests that exist', () => {
  const deep = [...readSources(isTest)].filter(([, text]) => suitesOf(text).includes('deep'));
  const stale = TESTED_FROM_OUTSIDE.flatMap(({ sources, tests }) => [
    ...sources.filter((path) => !existsSync(join(ROOT, path))),
    ...tests.filter((start) => !deep.some(([path]) => path.startsWith(start))),
  ]);

  expect(stale).toEqual([]);
});
