import { expect, test } from 'vitest';
import { runCheckerOnHistory } from '../testing/judge.ts';
import { parseOps } from '../testing/ops.ts';
import { DurabilityChecker } from './durability.ts';

const txn = (step: string): string => `0 0 invoke txn [[${step}]]\n0 0 ok txn [[${step}]]`;
const READ = txn('"r","x",[1]');

test.each([
  ['is read', [READ], 'valid'],
  ['is missing', [txn('"r","x",[]')], 'invalid'],
  ['appears in a later read', [txn('"r","x",[]'), READ], 'valid'],
  ['is never read', [txn('"r","y",[]')], 'unknown'],
  ['is read only before the final reads', [READ, '0 runner info final-reads'], 'unknown'],
  ['is read in a run without final reads', [READ, '0 host info machine'], 'unknown'],
])('the durability of an append that %s', (_, later, verdict) => {
  const history = parseOps([txn('"append","x",1'), ...later].join('\n'));
  expect(runCheckerOnHistory(new DurabilityChecker(), history).verdict).toBe(verdict);
});

const APPEND = txn('"append","x",1');
const FINAL_READS = '0 runner info final-reads';

test.each([
  [[APPEND, FINAL_READS, READ], 'valid', '1 acknowledged append found in the final reads'],
  [
    [APPEND, txn('"append","y",1'), READ],
    'valid',
    '1 acknowledged append found in the final reads; 1 more went to keys without a final read',
  ],
  [
    [APPEND, FINAL_READS, READ, '0 runner info interrupted'],
    'unknown',
    'the run ended before its final reads were complete',
  ],
  [[txn('"r","x",[]'), APPEND], 'unknown', 'no list was read after the last append'],
  [[APPEND.replace(' ok ', ' fail '), FINAL_READS], 'valid', 'no append was acknowledged'],
  [[txn('"append"')], 'unknown', 'no append was acknowledged'],
])('the summary of durability says what was compared (%#)', (lines, verdict, summary) => {
  expect(runCheckerOnHistory(new DurabilityChecker(), parseOps(lines.join('\n')))).toMatchObject({
    verdict,
    summary,
  });
});
