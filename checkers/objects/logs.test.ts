import { expect, test } from 'vitest';
import { runCheckerOnHistory } from '../testing/judge.ts';
import { parseOps } from '../testing/ops.ts';
import { MessageLogChecker } from './logs.ts';

/** Each step is `function argument result`, and all steps run in order on one client. */
function check(...steps: string[]): string {
  const lines = steps.flatMap((step, at) => {
    const [f, argument, result] = step.split(' ');
    const type = result === 'fail' ? 'fail' : 'ok';
    return [
      `${2 * at} 0 invoke ${f} ${argument}`,
      `${2 * at + 1} 0 ${type} ${f} ${type === 'ok' ? result : argument}`,
    ];
  });
  const history = parseOps(lines.join('\n')).map((op) => (op.f === 'send' ? { ...op, key: 'k1' } : op));
  const { verdict, summary } = runCheckerOnHistory(new MessageLogChecker(), history);
  return `${verdict}: ${summary}`;
}

const SENDS = ['send 7 [0,7]', 'send 8 [1,8]', 'send 9 [2,9]'];
const assign = (from: number): string => `assign ["k1"] {"k1":${from}}`;

test('the logs check does not report a message as lost if no poll covered its offset', () => {
  expect(check(...SENDS, assign(1), 'poll null {"k1":[[1,8],[2,9]]}', 'poll-all ["k1"] fail')).toMatch(
    /^valid/,
  );
});

test('the logs check reports a message as lost if a poll that covered its offset returned only later ones', () => {
  expect(check(...SENDS, assign(0), 'poll null {"k1":[[1,8],[2,9]]}')).toBe(
    'invalid: 1 lost: 7 of k1, acknowledged at offset 0 (op 1): no poll returned it, and op 9 skipped its offset',
  );
});

test('the logs check counts messages missing from a final read as lost only for the keys that it read', () => {
  const polled = [...SENDS, assign(0), 'poll null {"k1":[[0,7],[1,8]]}'];
  expect(check(...polled, 'poll-all ["k2"] {}')).toMatch(/^valid/);
  expect(check(...polled, 'poll-all ["k1"] {"k1":null}')).toMatch(
    /^invalid: 1 lost: 9 .*op 11 read the whole log/,
  );
});

test.each([
  ['moved: offset 0 of k1 held both 7 and 8', ['send 7 [0,7]', 'send 8 [0,8]']],
  ['moved: 7 of k1 was at both offset 0 and offset 1', ['send 7 [0,7]', 'poll null {"k1":[[1,7]]}']],
  ['refused: 7 of k1', ['send 7 fail', 'poll null {"k1":[[0,7]]}']],
  ['phantom: 5 of k1', ['poll null {"k1":[[0,5]]}']],
  ['offset 0 after 0', [...SENDS, 'poll null {"k1":[[0,7]]}', 'poll null {"k1":[[0,7]]}']],
  ['offset 2 after 0, without 1', [...SENDS, 'poll null {"k1":[[0,7]]}', 'poll null {"k1":[[2,9]]}']],
])(
  'the logs check gives invalid if messages and offsets are inconsistent between sends and polls: %s',
  (problem, steps) => {
    expect(check(...steps)).toMatch(new RegExp(`^invalid: .*${problem}`));
  },
);

test('the logs check accepts offsets that are sparse or exceed the precision of a double', () => {
  const [a, b, c] = ['1', '2', '3'].map((last) => `{"#int":"170000000000000000${last}"}`);
  const sends = ['send 6 [5,6]', `send 7 [${a},7]`, `send 8 [${b},8]`, `send 9 [${c},9]`];
  expect(check(...sends, `poll null {"k1":[[5,6],[${a},7],[${b},8],[${c},9]]}`)).toMatch(
    /^valid: 4 messages/,
  );
  expect(check(...sends, `poll null {"k1":[[5,6],[${a},7],[${c},9]]}`)).toContain(
    'without 1700000000000000002',
  );
});

test('the logs check gives unknown for a poll with a malformed result', () => {
  expect(check('poll null {"k1":[7]}')).toMatch(/^unknown: op 1, poll: expected/);
});
