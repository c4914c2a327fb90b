import { expect, test } from 'vitest';
import type { Op } from '../../../history/op.ts';
import { ResentOperations } from './attempts.ts';
import { sentencesOf } from '../story/wording.ts';

const attempts = [
  { time: 1e8, type: 'info', node: 'n1', error: 'timeout' },
  { time: 12e8, type: 'ok', node: 'n2' },
];
const ops = [
  { type: 'invoke', f: 'add', key: 'k1', value: 3 },
  { type: 'ok', f: 'add', key: 'k1', attempts },
  { type: 'invoke', f: 'read', key: 'k1' },
  { type: 'invoke', f: 'read', key: 'k2' },
].map((op, index) => ({ ...op, index, time: index, process: 0 }) as Op);
const SENTENCE =
  'The add of 3 (op 0) was sent 2 times: to n1 at 0.100 s (unknown: timeout) and to n2 at 1.200 s (acknowledged).';

test.each([
  ['the resent operation', 0, [SENTENCE]],
  ['a later read of its key', 2, [SENTENCE.replace(/\.$/, ' (this need not be the cause).')]],
  ['a read of another key', 3, []],
])('the attempts for a violation that names %s', (_, index, sentences) => {
  const resent = new ResentOperations();
  for (const op of ops) resent.push(op);

  expect(
    resent
      .facts([index], [])
      .flatMap(sentencesOf)
      .map(({ text }) => text),
  ).toEqual(sentences);
});
