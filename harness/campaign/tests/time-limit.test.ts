import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { TestCase } from '../../run/command/engine.ts';
import type { Judged, Subject } from '../../run/subject.ts';
import { TimeLimit } from './time-limit.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** A run lasts as many seconds as its seed says. */
const subject: Subject<TestCase, Judged> = {
  run: ({ seed }, signal) =>
    new Promise((resolve) => {
      setTimeout(resolve, seed * 1000, {
        kind: 'judged',
        verdict: 'valid',
        findings: [],
        undecided: [],
        virtual: 0,
      });
      signal.addEventListener('abort', () => resolve({ kind: 'aborted' }));
    }),
};

test.each([
  ['a run that ends just after the limit counts', [30, 31], {}, ['judged', 61, false]],
  ['an ordinary run is dropped', [40, 40], {}, ['aborted', 62, false]],
  ['a run that takes much longer than the others is overdue', [5, 900], {}, ['aborted', 70, true]],
  ['the only run gets more time', [65], {}, ['judged', 65, false]],
  [
    'the last attempt of a slow test is overdue',
    [40, 40],
    { limit: { cpuMs: 1, isFinal: true } },
    ['aborted', 70, true],
  ],
  ['the rerun of an earlier finding has no limit', [900], { test: 'earlier' }, ['judged', 900, false]],
])('with a limit of a minute, %s', async (_, seeds, fields, expected) => {
  const start = performance.now();
  const limit = new TimeLimit(60_000);
  const limited = limit.applyTo(subject, ({ test }) => test === 'earlier');
  const runAll = async () => {
    let kind;
    for (const seed of seeds)
      ({ kind } = await limited.run({ test: 'a', seed, ...fields }, new AbortController().signal));
    return [kind, (performance.now() - start) / 1000, limit.overdue !== undefined];
  };
  const [result] = await Promise.all([runAll(), vi.runAllTimersAsync()]);
  expect(result).toEqual(expected);
});

test.each([
  [6000, [15], 'judged'],
  [6000, [1, 14], 'aborted'],
  [Infinity, [900], 'judged'],
])('with a limit of %d ms, the last of the runs %j is %s', async (duration, seeds, kind) => {
  const limited = new TimeLimit(duration).applyTo(subject, () => false);
  const runs = seeds.map((seed) => limited.run({ test: 'a', seed }, new AbortController().signal));
  await vi.runAllTimersAsync();
  expect((await runs.at(-1))?.kind).toBe(kind);
});
