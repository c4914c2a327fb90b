import { expect, test } from 'vitest';
import { applyMutations, drawSample, mutationsOf } from './mutations.ts';
import { nearestTests } from './nearest-tests.ts';

/** Vitest would take the tag, if written out, for this file's own. */
const DEEP_TAG = ['@module', 'tag deep'].join('-');
const TEXT = 'if (a < b && !c) say(`${a === 1}`);';

test('each condition outside a template is changed in one place', () => {
  expect(
    mutationsOf('a.ts', TEXT).map((mutation) => applyMutations(TEXT, [mutation]).split(' say')[0]),
  ).toEqual(['if (false)', 'if (a < b || !c)', 'if (a <= b && !c)', 'if (a < b && !!c)']);
});

test('a seed draws the same mutations after the code has moved to another line', () => {
  const ids = (text: string): string[] => drawSample(mutationsOf('a.ts', text), '1', 2).map(({ id }) => id);
  expect(ids(TEXT)).toHaveLength(2);
  expect(ids(`\n\n${TEXT}`)).toEqual(ids(TEXT));
});

test("a file's tests are the quick ones that import its code, the nearest first", () => {
  const sources = new Map([
    ['far/far.test.ts', "const { b } = await import('../a/b.ts');"],
    ['a/b.ts', "export { a } from './a.ts';"],
    ['a/b.test.ts', "import {\n  b,\n} from './b.ts';"],
    ['a/types.test.ts', "import type { A } from './a.ts';"],
    ['a/slow.test.ts', `/** ${DEEP_TAG} */\nimport { a } from './a.ts';`],
  ]);
  expect(nearestTests(sources)('a/a.ts')).toEqual(['a/b.test.ts', 'far/far.test.ts']);
});

test('several mutations are applied together, unless one contains the others', () => {
  const all = mutationsOf('a.ts', TEXT);
  expect(applyMutations(TEXT, all.slice(1))).toContain('if (a <= b || !!c) say');
  expect(applyMutations(TEXT, all)).toContain('if (false) say');
});
