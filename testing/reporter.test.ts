import { execa } from 'execa';
import { expect, test } from 'vitest';
import { ROOT } from '../build/paths.js';

test.each([
  ['the table of outside tests names only', 0, '1 passed, 0 failed'],
  ['no such name', 1, 'No test ran: these files have no quick test that matches /no such name/.'],
])('a run of the tests named "%s" exits with %i', { tags: ['deep'] }, async (name, code, line) => {
  const { exitCode, stdout } = await execa('vitest', ['run', 'testing/selection.test.ts', '-t', name], {
    cwd: ROOT,
    env: { FAULTLINE_TESTS: 'quick', CHANGED_SINCE: undefined },
    preferLocal: true,
    reject: false,
  });

  expect([exitCode, stdout]).toEqual([code, expect.stringContaining(line)]);
});
