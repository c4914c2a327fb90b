import { expect, test } from 'vitest';
import { FaultCollector, faultsStartingAt, windowsAt } from './windows.ts';

test('a fault is shown as starting between the invocation and the completion of its start', () => {
  const faults = new FaultCollector();
  faults.push({ index: 0, time: 10, process: 'nemesis-0', type: 'invoke', f: 'pause.start' });
  faults.push({ index: 1, time: 20, process: 'nemesis-0', type: 'ok', f: 'pause.start' });
  const times = [9, 10, 19, 20];
  expect(times.map((time) => faultsStartingAt(faults.windows(), time).length)).toEqual([0, 1, 1, 0]);
  expect(times.map((time) => windowsAt(faults.windows(), time).length)).toEqual([0, 0, 0, 1]);
});
