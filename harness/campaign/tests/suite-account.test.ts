import { expect, test } from 'vitest';
import type { JudgedTest } from '../../run/command/test-subject.ts';
import type { ListedTest } from '../../run/runners/suite/test-selector.ts';
import { SuiteAccount } from './suite-account.ts';
import type { SearchedTest } from '../report/searched-tests.ts';

type Run = readonly [only: string | undefined, outcome: Partial<JudgedTest>];

const listed = (name: string, ...parts: string[]): ListedTest => ({
  name,
  isQuiet: () => true,
  ...(parts.length > 0 && { parts: parts.map((part) => listed(part)) }),
});
const TESTS = [listed('open'), listed('file', 'read', 'close')];
const PASSED: JudgedTest = {
  kind: 'judged',
  verdict: 'valid',
  findings: [],
  undecided: [],
  virtual: 0,
  details: null,
};
const CRASHED = { verdict: 'invalid', account: { isComplete: false } } as const;

const whole = (isComplete: boolean, passed?: string[], ...failed: string[]): Run => [
  undefined,
  {
    account: { isComplete, passed },
    ...(failed.length > 0 && { verdict: 'invalid' }),
    findings: failed.map((kind) => ({ checker: 'test', kind, summary: kind })),
  },
];
const excused = (name: string): Run => [
  name,
  { verdict: 'unknown', isSkipped: true, effort: { cpuMs: 1, isCut: false, unconfirmed: ['test: x'] } },
];

async function close(runs: readonly Run[], tests = TESTS, closing: Partial<JudgedTest> = {}) {
  const account = new SuiteAccount({
    tests: ['go'],
    suite: { tests, listingMs: 0, canSkip: true },
    isCompiledSuite: () => true,
  });
  for (const [only, outcome] of runs)
    account.add(
      { test: 'go', seed: 1, selection: only === undefined ? undefined : { only } },
      { ...PASSED, ...outcome },
    );
  const cases = await account.closingCases([], () => undefined);
  const names = [];
  for (let next = cases.next().value; next !== undefined; next = cases.next().value) {
    names.push(next.selection!.only ?? `all but ${next.selection!.skip!.join()}`);
    account.add(next, { ...PASSED, ...closing });
  }
  return { names, gap: account.gap };
}

test.each<[string, string[], Run[]]>([
  ['one complete run among others', [], [whole(false, []), whole(true, [])]],
  ['a crash after the first test', ['file'], [whole(false, ['open'])]],
  ['a crash inside a file', ['close'], [whole(false, ['open', 'read'])]],
  ['a crash that also ends a file alone', ['read', 'close'], [whole(false, ['open']), ['file', CRASHED]]],
  ['a test that fails alone and passes with the others', [], [whole(true, ['close']), excused('close')]],
  [
    'a test that fails alone and is absent from the whole run',
    ['close'],
    [whole(true, ['read']), excused('close')],
  ],
  [
    'a runner that names only its failures',
    ['read'],
    [whole(true, undefined, 'read(a.T): lost'), excused('file')],
  ],
])('after %s, the tests %j run alone', async (_, names, runs) => {
  expect(await close(runs)).toEqual({ names, gap: undefined });
});

test.each<[string, Run[], string[]]>([
  ['a test fails in every whole run', [whole(true, ['open'], 'read: lost')], ['all but read']],
  ['a whole run passes', [whole(true, ['open'], 'read: lost'), whole(true, ['open', 'read'])], []],
  ['every listed test passes', [whole(true, ['open', 'read'], 'leak')], []],
  [
    'only a later run names its tests',
    [whole(true, undefined, 'read: lost'), whole(true, ['open'], 'read: lost')],
    ['all but read'],
  ],
  ['no test passes', [whole(true, [], 'read: lost')], []],
])('the exit code of the other tests is checked apart if %s', async (_, runs, names) => {
  expect((await close(runs, [listed('open'), listed('read')])).names).toEqual(names);
});

test('a class whose tests cannot be selected is accounted for only by a run that reaches its end', async () => {
  const tests = [{ ...listed('ShopTest'), isIndivisible: true } as const];
  expect((await close([whole(false)], tests, CRASHED)).gap).toContain('ShopTest had no result');
  expect((await close([whole(false)], tests)).gap).toBeUndefined();
});

test('tests that cannot be listed, or have no verdict alone, leave a gap with its cause', async () => {
  expect((await close([whole(false, [], 'panic')], [])).gap).toMatch(/stopped the runner.*panic/);
  expect((await close([whole(false, ['open'])], TESTS, { verdict: 'unknown' })).gap).toContain(
    'file had no result',
  );
});

test('tests whose sources read -v also run without it', async () => {
  const account = new SuiteAccount({ tests: ['go'], dependsOnVerbosity: () => true });
  account.add({ test: 'go', seed: 4 }, PASSED);
  const cases = await account.closingCases([], () => undefined);
  expect(cases.next().value).toMatchObject({ seed: 4, selection: { quiet: true } });
});

test('only a test whose excuse did not hold gets another failure in its row', () => {
  const account = new SuiteAccount({ tests: ['go'] });
  account.add({ test: 'go', seed: 1, selection: { only: 'read' } }, { ...PASSED, verdict: 'invalid' });
  const rows = [
    ['read', 'needs others'],
    ['open', 'needs others'],
    ['read', 'full'],
  ].map(([only, search]) => ({ only, search, seeds: 0, failed: 0 }) as SearchedTest);
  expect(account.corrected(rows).map(({ failed }) => failed)).toEqual([1, 0, 0]);
});
