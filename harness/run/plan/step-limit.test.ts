import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { Recorder } from '../../../history/recorder.ts';
import { RealTime } from './real-time.ts';
import { watchSteps } from './step-limit.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Watches a run whose count of steps is each of `counts` in turn. Returns what happened at each count. */
function eventsForStepCounts(counts: readonly number[], stopsAfter = Infinity): string[] {
  const events: string[] = [];
  let count = 0;
  const note = (label: string): void => void events.push(`${count}: ${label}`);
  const stop = watchSteps({
    limit: 1000,
    steps: () => count,
    timeline: new RealTime(),
    history: { record: ({ f }) => note(f) } as Recorder,
    onLimit: () => note('limit'),
    onOverrun: () => note('overrun'),
  });
  for (count of counts) {
    if (count > stopsAfter) stop();
    vi.advanceTimersToNextTimer();
  }
  return events;
}

test('the simulation step limit ends the workload once, and ends the whole run at 1.5 times the limit', () => {
  expect(eventsForStepCounts([999, 1000, 1499, 1500, 9000])).toEqual([
    '1000: limit',
    '1500: step-limit',
    '1500: overrun',
  ]);
});

test('a run that far exceeds the simulation step limit still gets steps for its final operations', () => {
  expect(eventsForStepCounts([5000, 5400])).toEqual(['5000: limit']);
});

test('the simulation step limit is not enforced after its monitor has been stopped', () => {
  expect(eventsForStepCounts([500, 2000, 9000], 500)).toEqual([]);
});
