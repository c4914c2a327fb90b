/** Tests that the report on a history from another tool claims only what that history shows. */
import { expect, test } from 'vitest';
import { TransactionsChecker } from '../../checkers/transactions/transactions.ts';
import { checkText, ednHistory } from './testing/check-text.ts';

test('a running pop is not shown with a later result, which the proof does not use', async () => {
  const report = await checkText(
    `client,op,value,start,end
    1,push,apple,1000000,2000000
    1,push,pear,3000000,4000000
    2,pop,plum,5000000,20000000
    1,pop,apple,6000000,7000000
    1,pop,pear,8000000,9000000
    1,push,plum,10000000,11000000`,
    { model: 'stack' },
  );
  expect(report).toMatch(/pop → \?.*still running/);
  expect(report).not.toContain('plum');
});

test('times in ticks can be told apart', async () => {
  const report = await checkText(
    'client,op,value,start,end\n1,write,1,10,20\n1,write,2,30,40\n2,read,1,50,60',
  );
  expect(report).toContain('0.00000005 s – 0.00000006 s');
});

test.each([
  ['client,', '1,', true],
  ['', '', false],
])('with the column %j, sessions are judged only if clients are named', async (column, client, isJudged) => {
  const rows = ['put,a,1,10,20', 'get,a,1,30,40', 'put,a,2,50,60', 'get,a,1,70,80'];
  const report = await checkText(
    [`${column}op,key,value,start,end`, ...rows.map((row) => client + row)].join('\n'),
  );
  expect(report).toMatch(/^invalid/);
  expect(report.includes('causal')).toBe(isJudged);
});

const READ = '0 txn [[:r 1 nil] [:r 2 nil]] -> [[:r 1 8] [:r 2 nil]]';
const FAILED_WRITE = '1 txn [[:w 1 8] [:w 2 9]] | fail';

test.each([
  ['before', [FAILED_WRITE, READ], 'record it as info'],
  ['after', [READ, FAILED_WRITE], 'left from an earlier run'],
])('a failed writer that began %s the read gets advice that can help', async (_, operations, advice) => {
  const report = (await checkText(ednHistory(...operations))).replaceAll(/\s+/g, ' ');
  expect(report.match(/record it as info|left from an earlier run/g)).toEqual([advice]);
});

test.each([
  ['deadlock detected', false],
  ['request timed out', true],
])('a writer that failed with “%s” is said to need `info`: %s', async (error, isAdvised) => {
  const write = [['w', 1, 8]];
  const read = [['r', 1, 8]];
  const checker = new TransactionsChecker();
  const ops = [
    { process: 1, type: 'invoke', value: write },
    { process: 1, type: 'fail', value: write, error },
    { process: 0, type: 'invoke', value: [['r', 1, null]] },
    { process: 0, type: 'ok', value: read },
  ] as const;
  ops.forEach((op, index) => checker.push({ ...op, f: 'txn', index, time: index }));
  const { verdict, details } = await checker.finish();
  expect([verdict, JSON.stringify(details).includes('record it as info')]).toEqual(['invalid', isAdvised]);
});
