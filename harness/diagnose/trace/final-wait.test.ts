import { expect, test } from 'vitest';
import type { TraceEvent } from './event.ts';
import { foldIdlePolling } from './final-wait.ts';

const message = (seconds: number, text: string): TraceEvent => ({
  time: seconds * 1e9,
  kind: 'message',
  nodes: [],
  text,
});

test('polls are folded only within the wait, and late work stays with the poll that found it', () => {
  const events = Array.from({ length: 41 }, (_, second) => [
    message(second, `poll ${1_900_000_000 + second}`),
    ...(second === 20 ? [message(20.001, 'POST /charges/7')] : []),
  ]).flat();

  const lines = [...foldIdlePolling(events, { from: 3e9, until: 40e9 })].map(({ time, text }) =>
    text.startsWith('poll') ? time / 1e9 : text,
  );

  expect(lines).toEqual([
    ...[0, 1, 2, 3, 4],
    expect.stringMatching(/15 events .* --time 5s..19s/),
    20,
    'POST /charges/7',
    expect.stringMatching(/19 events .* --time 21s..39s/),
    40,
  ]);
});
