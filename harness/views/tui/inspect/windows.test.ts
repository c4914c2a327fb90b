import { expect, test } from 'vitest';
import { createActivityTest, FaultCollector, faultsStartingAt, windowsAt } from './windows.ts';

test('the inspector shows a fault as starting from the request to inject it until the injection completes', () => {
  const faults = new FaultCollector();
  faults.push({ index: 0, time: 10, process: 'nemesis-0', type: 'invoke', f: 'pause.start' });
  faults.push({ index: 1, time: 20, process: 'nemesis-0', type: 'ok', f: 'pause.start' });
  const times = [9, 10, 19, 20];
  expect(times.map((time) => faultsStartingAt(faults.windows(), time).length)).toEqual([0, 1, 1, 0]);
  expect(times.map((time) => windowsAt(faults.windows(), time).length)).toEqual([0, 0, 0, 1]);
});

test('the test of activity agrees with the list of active faults, in any order of times', () => {
  const windows = [
    [10, 50],
    [20, 25],
    [60, 60],
    [70, 80],
    [90, Infinity],
  ].map(([from, until], at) => ({
    ...{ number: at + 1, lane: '', name: 'pause', about: '', observed: true, problem: undefined },
    ...{ requested: from!, from: from!, until: until!, wasOn: from !== 70 },
  }));
  const times = Array.from({ length: 200 }, (_, at) => (at < 100 ? at : (at * 37) % 100));
  expect(times.map(createActivityTest(windows))).toEqual(
    times.map((time) => windowsAt(windows, time).length > 0),
  );
});
