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
