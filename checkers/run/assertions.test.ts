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
