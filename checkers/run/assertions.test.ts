import { expect, test } from 'vitest';
import { Assertions } from './assertions.ts';

const line = (type: string, message: string, condition: boolean, hit = true): string =>
  JSON.stringify({
    antithesis_assert: {
      assert_type: type,
      message,
      condition,
      hit,
      location: { file: 'a.go', begin_line: 7 },
    },
  });
const check = (...lines: string[]) => new Assertions([{ node: 'n2', file: '0.jsonl', lines }]).finish();

test.each(['always', 'reachability'])(
  'an assertion of type %s with a false condition is a violation',
  (type) => {
    expect(check(line('always', 'fine', true), line(type, 'terms grow', false))).toMatchObject({
      verdict: 'invalid',
      summary: 'an assertion failed on n2: terms grow; see a.go:7',
    });
  },
);

test('declarations, a false `sometimes`, other events and a truncated line are not violations', () => {
  const lines = [line('always', 'declared', false, false), line('sometimes', 'rare', false)];
  const result = check('{"antithesis_sdk":{}}', 'null', ...lines, line('always', 'cut', false).slice(0, -3));
  expect(result).toMatchObject({ verdict: 'valid', details: { failed: [] } });
  expect(result.details).toHaveProperty('marks', {});
});

test('a true `sometimes` assertion and a reached `reachable` assertion are recorded as marks', () => {
  const lines = [line('sometimes', 'a', true), line('reachability', 'b', true), line('always', 'c', true)];
  expect(check(...lines).details).toEqual({ failed: [], marks: { a: 1, b: 1 } });
});
