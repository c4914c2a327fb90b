import { expect, test } from 'vitest';
import { AssertionsChecker } from './assertions.ts';

const assertionLine = (type: string, message: string, condition: boolean, hit = true): string =>
  JSON.stringify({
    antithesis_assert: {
      assert_type: type,
      message,
      condition,
      hit,
      location: { file: 'a.go', begin_line: 7 },
    },
  });
const check = (...lines: string[]) =>
  new AssertionsChecker([{ node: 'n2', file: '0.jsonl', lines }]).finish();

test.each(['always', 'reachability'])(
  'an assertion of type %s with a false condition is a violation',
  (type) => {
    expect(
      check(assertionLine('always', 'fine', true), assertionLine(type, 'terms grow', false)),
    ).toMatchObject({
      verdict: 'invalid',
      summary: 'an assertion failed on n2: terms grow; see a.go:7',
    });
  },
);

test('the assertions check ignores declarations, a false `sometimes` assertion, other events and a truncated line of one that holds', () => {
  const lines = [
    assertionLine('always', 'declared', false, false),
    assertionLine('sometimes', 'rare', false),
  ];
  const result = check(
    '{"antithesis_sdk":{}}',
    'null',
    '{"retry":{"assert_type":"x","hit":true}}',
    ...lines,
    assertionLine('always', 'cut', true).slice(0, -3),
  );
  expect(result).toMatchObject({ verdict: 'valid', details: { failed: [] } });
  expect(result.details).toHaveProperty('marks', {});
});

test('a true `sometimes` assertion and a reached `reachable` assertion are recorded as coverage marks', () => {
  const lines = [
    assertionLine('sometimes', 'a', true),
    assertionLine('reachability', 'b', true),
    assertionLine('always', 'c', true),
  ];
  expect(check(...lines).details).toEqual({ failed: [], marks: { a: 1, b: 1 } });
});

const FAILED = assertionLine('always', 'terms grow', false);
const withDetails = (details: string): string =>
  FAILED.replace('"location"', `"details":${details},"location"`);

test.each([
  [
    'numbers that JSON lacks',
    withDetails('[NaN,-Infinity,-nan,"inf"]'),
    ' · ["NaN","-Infinity","-nan","inf"]',
  ],
  ['control characters', withDetails('"a\tb\nc"'), ' · "a\\tb\\nc"'],
  ['details that are not JSON', withDetails('<object>'), ''],
  ['indentation', JSON.stringify(JSON.parse(FAILED), null, 2), ''],
  ['another record in its line', `{"antithesis_sdk":{"lang${FAILED}`, ''],
])('a failed assertion with %s is read', (_, text, details) => {
  expect(check(...text.split('\n')).anomalies?.[0]?.summary).toBe(
    `an assertion failed on n2: terms grow; see a.go:7${details}`,
  );
});

test('a failed assertion never passes after it is cut anywhere or loses any character', () => {
  const held = assertionLine('always', 'fine', true);
  for (let at = 1; at < FAILED.length; at++)
    for (const damaged of [
      FAILED.slice(0, at),
      FAILED.slice(at),
      FAILED.slice(0, at) + FAILED.slice(at + 1),
    ]) {
      expect(check(held, damaged, held).verdict, damaged).not.toBe('valid');
      const { verdict, warnings } = check(held, damaged);
      expect(verdict !== 'valid' || warnings !== undefined, damaged).toBe(true);
    }
});

test('a `sometimes` that was declared or false, and never true, is listed', () => {
  const lines = [
    assertionLine('sometimes', 'a', false, false),
    assertionLine('sometimes', 'b', false),
    assertionLine('sometimes', 'c', false),
  ];
  expect(check(...lines, assertionLine('sometimes', 'c', true)).summary).toMatch(/; never met: "a", "b"$/);
});

function* unreadableLines(): Generator<string> {
  yield '{"antithesis_sdk":{}}';
  throw new Error('it is a symbolic link');
}

test.each([
  ['is empty', [], 'valid', 'nodes/n2/assertions/0.jsonl is empty'],
  ['has a hole', ['\0\0{"antithesis_sdk":{}}'], 'valid', 'a second process has truncated'],
  ['cannot be opened', unreadableLines(), 'unknown', '0.jsonl cannot be read: it is a symbolic link'],
])('a file that %s is named', (_, lines, verdict, text) => {
  const result = new AssertionsChecker([{ node: 'n2', file: '0.jsonl', lines }]).finish();
  expect([result.verdict, result.warnings?.[0] ?? result.summary]).toEqual([
    verdict,
    expect.stringContaining(text),
  ]);
});

const numbered = (number: number, condition: boolean, line: number, hit = true): string =>
  assertionLine('always', `replica ${number} has a quorum`, condition, hit).replace(':7}', `:${line}}`);

test.each([
  ['the SDK has listed it', [numbered(2, false, 9, false)], ' (numbers 2)'],
  ['another line has the same words', [numbered(1, true, 8)], ' (numbers 2)'],
  ['its own line has given other numbers', [numbered(1, true, 9)], ''],
  ['nothing shows that it is a constant', [], ''],
])('the kind of a failed assertion with a number, if %s', (_, others, suffix) => {
  expect(check(...others, numbered(2, false, 9)).anomalies?.[0]?.kind).toMatch(
    new RegExp(`replica # has a quorum${suffix.replaceAll(/[()]/g, '.')}$`),
  );
});

const FAILED_LINE = assertionLine('always', 'terms grow', false);

test.each<[name: string, lines: string[], verdict: string, warnings: number | undefined]>([
  ['a failure', [FAILED_LINE], 'invalid', undefined],
  ['a failure of two lines', [FAILED_LINE.slice(0, -1), '}'], 'invalid', undefined],
  ['a damaged line', ['damaged'], 'unknown', undefined],
  ['both', ['damaged', FAILED_LINE], 'invalid', 1],
  ['a last record that is cut off', [FAILED_LINE.slice(0, 30), ''], 'valid', 1],
  ['a failure without a message', [FAILED_LINE.replace('message', 'other')], 'unknown', undefined],
  ['an assertion without a condition', [FAILED_LINE.replace('condition', 'other')], 'unknown', undefined],
  ['two records in one line', [assertionLine('always', 'fine', true) + FAILED_LINE], 'invalid', undefined],
])('the verdict and the warnings of a file with %s', (_, lines, verdict, warnings) => {
  const result = check(...lines);
  expect([result.verdict, result.warnings?.length]).toEqual([verdict, warnings]);
});

test('an assertion that is only listed was not evaluated', () => {
  expect(check(assertionLine('always', 'listed', false, false)).summary).toContain('0 evaluated');
});
