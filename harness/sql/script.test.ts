import { expect, test } from 'vitest';
import { isolationSpec, parseScript, scriptLines } from './script.ts';

test('a comment gives its session to the statements of its line, and its result to the last one', () => {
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

const STEPS = [
  { text: 'create table t ()' },
  { text: 'a', session: 'T2' },
  { text: 'b', session: 'T1', expected: '(1,2)' },
];

test('a printed script parses to the same steps', () => {
  expect(parseScript(scriptLines(STEPS).join('\n'))).toEqual(STEPS);
});

test('the specification has one permutation in the order of the script', () => {
  expect(isolationSpec(STEPS)).toMatch(
    /^setup \{ create table t \(\); \}\n\nsession "T2"\nstep "s1" \{ a; \}\n[^]*permutation "s1" "s2"\n$/,
  );
});
