import { expect, test } from 'vitest';
import { waitSentence } from './waited.ts';

test.each([
  [30_000, 500, 'The run waited 30 s, and the system was still making progress;'],
  [30_000, 20_000, 'The run waited 30 s, the last 20 s without progress;'],
  [30_000, 30_000, 'The run waited 30 s without progress;'],
  [1000, 1000, 'The run waited 1 s without progress;'],
])('after a wait of %d ms, of which the last %d were idle: %s', (total, idle, sentence) => {
  expect(waitSentence({ total, idle, isVirtual: false })).toContain(sentence);
});
