import { expect, test } from 'vitest';
import { explainHistory, historyOf } from '../testing/explained.ts';

/** Enough operations on other elements for a proof by projection. */
const TRAFFIC = '9 add 9; 9 ok true; 9 read; 9 ok [9]; 9 remove 9; 9 ok true; '.repeat(15);

async function textOf(history: string): Promise<string> {
  const found = await explainHistory('set', historyOf(history.split('; ')), {
    reportsChange: ['add', 'remove'],
  });
  return found === undefined ? 'valid' : [found.pattern, ...found.sentences.slice(1)].join('\n');
}

test.each([
  [
    'two additions that both report a change',
    '0 add 1; 1 add 1; 0 ok true; 1 ok true',
    /^no order explains it\nNo order of the operations on element 1 allows this result together with process 0's add of 1 \(op 90\)\.$/,
  ],
  ['two additions of which one reports a change', '0 add 1; 1 add 1; 0 ok true; 1 ok false', /^valid$/],
  [
    'a read that has only the later of two elements',
    '2 read; 0 add 1; 0 ok true; 0 add 2; 0 ok true; 2 ok [2]',
    /\nThe result has 2, as after .*\(op 93\)\. But it lacks 1, although .*\(op 91\) had completed.*\n.* elements 1 and 2 /,
  ],
  ['a read that has only the earlier', '2 read; 0 add 1; 0 ok true; 0 add 2; 0 ok true; 2 ok [1]', /^valid$/],
  [
    'a timed-out removal that would have to take effect twice',
    '0 add 1; 0 ok true; 1 remove 1; 1 info; 0 add 1; 0 ok true; 2 read; 2 ok []',
    /\nThe result lacks 1, in spite of .*\(op 94\)\.\n.* element 1 .*\nThe outcome of .*\(op 92\) is unknown/,
  ],
])('the explanation names the elements: %s', async (_, history, expected) => {
  expect(await textOf(TRAFFIC + history)).toMatch(expected);
});

test('a proof about the whole set names no element', async () => {
  expect(await textOf('2 read; 0 add 1; 0 ok true; 0 add 2; 0 ok true; 2 ok [2]')).toMatch(
    /^no order explains it\nNo order of the operations that/,
  );
});
