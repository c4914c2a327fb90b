import { expect, test } from 'vitest';
import { selectForChanges, type Changes, type DeepFile } from './changed-tests.ts';

const file = (path: string, seconds: number, ...imports: string[]): DeepFile => ({ path, seconds, imports });
const BESIDE = file('harness/campaign/loop.test.ts', 40);
const BELOW = file('harness/campaign/search/search.test.ts', 15);
const OUTSIDE = file('harness/cli/search/gate.test.ts', 10);
const IMPORTER = file('bench/table.test.ts', 30, 'history/op.ts');
const SLOW = file('tracer/java/java.test.ts', 70);
const FILES = [BESIDE, BELOW, OUTSIDE, IMPORTER, SLOW];

test.each<[string, Changes, readonly DeepFile[]]>([
  ['nothing', [[]], []],
  ['a page', [['harness/campaign/README.md']], []],
  ['a test file', [[BESIDE.path]], [BESIDE]],
  ['an imported file', [['history/op.ts']], [IMPORTER]],
  ['a fixture', [['tracer/java/fixtures/Race.java']], [SLOW]],
  ['a file with close and distant tests', [['harness/campaign/triage.ts']], [BESIDE, OUTSIDE, BELOW]],
  [
    'files in two commits',
    [['tracer/java/jvms.ts'], ['history/op.ts', 'tracer/java/jvms.ts']],
    [SLOW, IMPORTER],
  ],
])('the deep tests for a change of %s', (_, changes, selected) => {
  expect(selectForChanges(FILES, changes, 1000)).toEqual({ selected, leftOut: [] });
});

test('a budget leaves out the tests that do not fit, also one that alone takes longer', () => {
  const changes = [['tracer/java/jvms.ts'], ['harness/campaign/triage.ts', 'history/op.ts']];
  expect(selectForChanges(FILES, changes, 60)).toEqual({
    selected: [IMPORTER, BESIDE, OUTSIDE],
    leftOut: [SLOW, BELOW],
  });
});
