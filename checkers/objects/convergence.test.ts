import { expect, test } from 'vitest';
import { runCheckerOnHistory } from '../testing/judge.ts';
import { parseOps } from '../testing/ops.ts';
import { ConvergenceChecker } from './convergence.ts';

test.each([
  ['[1]', 2, 'valid'],
  ['[]', 2, 'unknown'],
  ['[]', 60_000, 'invalid'],
])(
  'if the last read of another node returns %s at %i ms, an add at 1 ms is %s',
  (elements, time, verdict) => {
    const history = parseOps(`
    0 0 invoke add 1 @n1
    1 0 ok add 1 @n1
    ${time} 1 invoke read @n2
    ${time} 1 ok read ${elements} @n2
    ${time} 0 invoke read @n1
    ${time} 0 ok read [1] @n1`);
    expect(runCheckerOnHistory(new ConvergenceChecker(), history).verdict).toBe(verdict);
  },
);

const call = (process: number, text: string, type = 'ok'): string =>
  `0 ${process} invoke ${text}\n0 ${process} ${type} ${text}`;
const FINAL_READS = '0 runner info final-reads';
const ADD = call(0, 'add 1');

test.each([
  ['no operation', 'unknown', []],
  ['no read', 'unknown', [ADD]],
  ['no add', 'unknown', [FINAL_READS, call(0, 'read []')]],
  [
    'a failed add that no read shows',
    'valid',
    [ADD, call(0, 'add 2', 'fail'), FINAL_READS, call(0, 'read [1]')],
  ],
  ['an add that the final read lacks', 'invalid', [ADD, FINAL_READS, call(0, 'read []')]],
  ['a read only before the last add', 'valid', [ADD, call(0, 'read [1]'), call(0, 'add 2')]],
  [
    'an element that vanishes before the last add',
    'invalid',
    [ADD, call(0, 'read [1]'), call(0, 'read []'), call(0, 'add 2')],
  ],
  [
    'last reads that differ, while a process has not read',
    'unknown',
    [ADD, call(1, 'read []'), call(2, 'read [1]')],
  ],
  [
    'last reads that differ, after a process has ended',
    'invalid',
    [call(0, 'add 1', 'info'), call(1, 'read []'), call(2, 'read [1]')],
  ],
])('a history without times that has %s is %s', (_, verdict, lines) => {
  expect(runCheckerOnHistory(new ConvergenceChecker(), parseOps(lines.join('\n'))).verdict).toBe(verdict);
});
