import { expect, test } from 'vitest';
import { runCheckerOnHistory } from '../testing/judge.ts';
import { parseOps } from '../testing/ops.ts';
import { TransactionsChecker, type TransactionsDetails } from './transactions.ts';

/** Each transaction is its steps, and then its completed steps if they differ. It ends before the next begins. */
function check(...transactions: readonly string[]) {
  const lines = transactions.flatMap((text, process) => {
    const [invoked, completed = invoked] = text.split(' -> ');
    return [`0 ${process} invoke txn [${invoked}]`, `0 ${process} ok txn [${completed}]`];
  });
  return runCheckerOnHistory(new TransactionsChecker(), parseOps(lines.join('\n')));
}

test.each([
  ['"rx"', 'expected a step [function, key, value]'],
  ['["r"]', 'expected a step [function, key, value]'],
  ['["w","x"]', 'the write to x has no value'],
  ['["select"]', 'expected ["insert", group, row]'],
  ['["select",["g","a",2]]', 'expected ["insert", group, row]'],
  ['["select",["g",1]]', 'expected ["insert", group, row]'],
  ['["insert","g",1] -> ["insert","g",2]', 'its steps differ'],
  ['["select","g"] -> ["select","h",[]]', 'its steps differ'],
  ['["select","g"] -> ["select","g",["a"]]', 'expected a list of row numbers'],
  ['["w","x",1] -> ["w","x",2]', 'differ'],
  ['["w","x",1] -> ["w","y",1]', 'differ'],
  ['["w","x",1] -> ["r","x",1]', 'differ'],
  ['["r","x"] -> ["w","x",1]', 'differ'],
  ['["w","x",1],["w","y",1] -> ["w","x",1]', 'differ'],
  ['["w","x",1] -> ["w","x",1],["w","y",1]', 'differ'],
])('the malformed transaction %s has no verdict', (transaction, reason) => {
  expect(check(transaction)).toMatchObject({ verdict: 'unknown', summary: expect.stringContaining(reason) });
});

test.each(['null', 'true', '[1]', '{"id":1}'])('%s is a key of its own', (key) => {
  const verdictOfRead = (read: string): string =>
    check(`["w",${key},1]`, `["r",${read}] -> ["r",${read},1]`).verdict;
  expect([key, '[2]'].map(verdictOfRead)).toEqual(['valid', 'invalid']);
});

test.each([
  [
    '["select","g",null]',
    /selected g without row 1, which T\d inserted \(phantom\).* began|began.*\(phantom\)/,
  ],
  ['["select","g",[1]],["select","g",[1,1]]', /selected g with row 1 twice/],
  ['["select",["g",2,3],[1]]', /outside the selected range/],
])('after an insert of row 1, the anomaly of %s is explained', (selects, explanation) => {
  const { broken } = check('["insert","g",1]', selects).details as TransactionsDetails;
  expect(broken[0]!.sentences.join(' ')).toMatch(explanation);
});
