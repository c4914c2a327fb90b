import { expect, test } from 'vitest';
import type { TraceEvent } from './event.ts';
import { FinalWait, foldIdlePolling } from './final-wait.ts';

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

test.each([
  ['last-reads', 185, { from: 5e9, until: 185e9 }],
  ['last-reads', 6, undefined],
  ['gave-up', 185, undefined],
])('the wait of a run with `%s` that ends at %i s', (marker, end, period) => {
  const wait = new FinalWait();
  for (const f of ['final-reads', marker])
    wait.push({ index: 0, time: 5e9, process: 'runner', type: 'info', f });
  wait.push({ index: 0, time: end * 1e9, process: 0, type: 'ok', f: 'read' });
  expect(wait.period).toEqual(period);
});
