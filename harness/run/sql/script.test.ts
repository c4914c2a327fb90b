import { expect, test } from 'vitest';
import { isolationSpec, meetsExpectation, parseScript, scriptLines } from './script.ts';

test('a session comment in an SQL script applies to all statements on its line, and its expected result to the last one', () => {
  const source = [
    '\uFEFF-- A comment about T1; not a statement.',
    'create table t (v text);',
    `begin; insert into t values ('a;b -- T9', E'it\\'s;'); -- T1 → 1 row`,
    'select v',
    '  from t; -- T2. Shows nothing',
    'do $f$ begin perform 1; end $f$ -- T10 -> error 40001',
    'select 1',
  ].join('\r\n');
  expect(parseScript(source)).toEqual([
    { text: 'create table t (v text)' },
    { text: 'begin', session: 'T1' },
    { text: `insert into t values ('a;b -- T9', E'it\\'s;')`, session: 'T1', expected: '1 row' },
    { text: 'select v\n  from t', session: 'T2' },
    { text: 'do $f$ begin perform 1; end $f$', session: 'T10', expected: 'error 40001' },
    { text: 'select 1' },
  ]);
});

test.each(['→', '->', '=>'])('an expected result in an SQL script may follow the arrow %s', (arrow) => {
  expect(parseScript(`select 1; -- T1 ${arrow} (1)`)).toEqual([
    { text: 'select 1', session: 'T1', expected: '(1)' },
  ]);
});

test.each(
  [
    ...[
      'T2 = (1)',
      'T2: (1)',
      'T2 (1)',
      'T2 ⇒ (1)',
      'T2 --> (1)',
      'T2 1 row',
      'T2 expect 1',
      'T2 waits',
      'T2, then -> (1)',
      'T1, T2',
    ],
    ...['t2', 't2 -> (1)', 'T 2', 'T2a', 'session 2', '→ (1)', '=> (1)', 'expected: (1)', 'reader -> (1)'],
  ]
    .map((comment) => ` -- ${comment}`)
    .concat(' /* T2 */', ' # T2', ' // T2', ' — T2', ' --> (1)'),
)("an SQL script's malformed session comment%s is reported with its line number", (comment) => {
  expect(() => parseScript(`select 'a\nb'; -- T1\nselect 1;${comment}\n`)).toThrow(
    /^line 3: .*"-- T1 → RESULT"/,
  );
});

test.each(['-- T2', '-- T2 → (1)', '-- → (1)'])(
  'an SQL script is rejected with the line number if the annotation %s is on a line without a statement',
  (comment) => {
    expect(() => parseScript(`select 1; -- T1\n${comment}\nselect 2;`)).toThrow(/^line 2: /);
  },
);

test('an SQL script accepts ordinary comment text after a session name or on its own line', () => {
  const source = `-- T1 reads -> T2 writes\n-- s1 is a name\nselect a->'b' - 1; -- T1. Shows 1 => 10\nselect 2; -- T2, BLOCKS\nselect 3; -- either`;
  expect(parseScript(source).map(({ session }) => session)).toEqual(['T1', 'T2', undefined]);
});

test.each([
  ['waits, then 1 row', '1 row', true],
  ['1 row', 'waits, then 1 row', false],
  ['waits, then error 40001: new text', 'waits, then error 40001: old text', true],
  ['(1)', '(2)', false],
])('matching the SQL result "%s" against the expectation "%s" gives %s', (actual, expected, isMet) => {
  expect(meetsExpectation(actual, expected)).toBe(isMet);
});

const STEPS = [
  { text: 'create table t ()' },
  { text: 'a', session: 'T2' },
  { text: 'b', session: 'T1', expected: '(1,2)' },
];

test('a printed SQL script parses to the same steps', () => {
  expect(parseScript(scriptLines(STEPS).join('\n'))).toEqual(STEPS);
});

test('the generated isolation test specification has one permutation, in the order of the script', () => {
  expect(isolationSpec(STEPS)).toMatch(
    /^setup \{ create table t \(\); \}\n\nsession "T2"\nstep "s1" \{ a; \}\n[^]*permutation "s1" "s2"\n$/,
  );
});

test('no-break spaces separate words in an SQL script, except inside a quoted string', () => {
  expect(parseScript("select\u00a0'a\u00a0b';\u00a0--\u00a0T1\u00a0→\u00a0no\u00a0rows")).toEqual([
    { text: "select 'a\u00a0b'", session: 'T1', expected: 'no rows' },
  ]);
});
