import { expect, test } from 'vitest';
import type { Op } from '../history/op.ts';
import { WorkloadCheck, type HistoryCheck } from './workload-check.ts';

const HISTORY = [
  { process: 0, type: 'invoke', f: 'put', key: 'k', value: 1 },
  { process: 1, type: 'invoke', f: 'get', key: 'k' },
  { process: 'nemesis-0', type: 'invoke', f: 'crash.start' },
  { process: 1, type: 'ok', f: 'get', key: 'k', value: 7, node: 'n2' },
].map((op, index) => ({ ...op, index, time: index }) as Op);

function runCheck(check: unknown) {
  const checker = new WorkloadCheck(check as HistoryCheck);
  for (const op of HISTORY) checker.push(op);
  return checker.finish();
}

test("a workload's check receives paired operations, and the result keeps those that it cites", async () => {
  const check: HistoryCheck = (operations, { history }) => {
    expect(history).toHaveLength(4);
    expect(operations).toMatchObject([
      { f: 'put', value: 1, type: 'info', invoked: 0, completed: Infinity },
      { f: 'get', result: 7, type: 'ok', node: 'n2', invoked: 1, completed: 3 },
    ]);
    return { verdict: 'invalid', summary: '7 was never written', operations: operations.slice(1) };
  };
  expect(await runCheck(check)).toMatchObject({ verdict: 'invalid', details: { conflict: [{ invoke: 1 }] } });
});

test.each([
  [() => true, /returned true/],
  [() => undefined, /returned undefined/],
  [() => ({ valid: false }), /expected \{ verdict/],
  [() => Promise.reject(new TypeError('oops')), /threw TypeError: oops/],
  [undefined, /none is loaded/],
])("a workload's check that is itself faulty never gives valid: %s", async (check, summary) => {
  expect(await runCheck(check)).toMatchObject({
    verdict: 'unknown',
    summary: expect.stringMatching(summary),
  });
});
