import { expect, test } from 'vitest';
import { syscallNumber } from '../client/syscall-names.ts';
import type { Thread } from '../world/thread.ts';
import { GoMonitors } from './go-monitor.ts';

/** In ns. */
const SHORT = 20_000;
const LONG = 10_000_000;

/** Returns a function that parks a thread of one process in a call, and returns the thread. */
function createThreadParker(isGo?: () => boolean): (number: number, call: string, until: number) => Thread {
  const monitors = new GoMonitors({ now: 0 }, isGo);
  const shared = { process: {}, tid: process.pid, position: 'before' };
  const threads = new Map<number, Thread>();
  return (number, call, until) => {
    const park = (wait: object, deadline: number): unknown => Object.assign(thread, { wait, deadline });
    const thread = threads.get(number) ?? ({ ...shared, number, park } as unknown as Thread);
    threads.set(number, Object.assign(thread, { syscall: syscallNumber(call), wait: undefined }));
    thread.park({ deadline: until }, monitors.adjust(thread, until));
    return thread;
  };
}

test("the sleep of Go's sysmon thread is extended while all other threads are idle", () => {
  const park = createThreadParker(() => true);
  const monitor = park(2, 'nanosleep', SHORT);
  expect(park(1, 'futex', Infinity).deadline).toBe(Infinity);
  expect(park(3, 'nanosleep', SHORT).deadline).toBe(SHORT);
  expect(monitor.deadline).toBe(LONG);
  expect(park(2, 'futex', SHORT).deadline).toBe(SHORT);
});

test("Go's sysmon thread wakes on time twice after another thread has blocked in a system call", () => {
  const park = createThreadParker(() => true);
  const monitor = park(2, 'nanosleep', SHORT);
  park(1, 'fdatasync', LONG);
  expect(monitor.deadline).toBe(SHORT);
  expect(park(2, 'nanosleep', SHORT).deadline).toBe(SHORT);
  expect(park(2, 'nanosleep', SHORT).deadline).toBe(LONG);
});

test.runIf(process.platform === 'linux')(
  "the tracer does not extend the sleep of a non-Go program's second thread as it does for Go's sysmon",
  () => {
    expect(createThreadParker()(2, 'nanosleep', SHORT).deadline).toBe(SHORT);
  },
);
