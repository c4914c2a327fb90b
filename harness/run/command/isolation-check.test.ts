import { expect, test } from 'vitest';
import { failsOnlyInIsolation, type Control } from './isolation-check.ts';

const runWith = (failed: readonly string[], passedSubtests: readonly string[]): Control => ({
  status: 'failed',
  findings: failed.map((name) => ({ checker: 'test', kind: `${name}: no event`, summary: '' })),
  passedSubtests,
  cpuMs: 1,
});

test.each([
  ['counts if the subtest passes in another seed', runWith(['T/b'], ['T/a']), false],
  ['does not count if the other seeds end before the subtest', runWith(['T/b'], []), true],
  ['does not count if the subtest fails in every seed', runWith(['T/a'], ['T/b']), true],
])('the failure of a subtest %s', async (_, control, needsOthers) => {
  expect(await failsOnlyInIsolation(runWith(['T/a'], []), [], () => Promise.resolve(control))).toBe(
    needsOthers,
  );
});
