import { expect, test } from 'vitest';
import { FaultCollector, faultsStartingAt, windowsAt } from './windows.ts';

test('the inspector shows a fault as starting from the request to inject it until the injection completes', () => {
  const faults = new FaultCollector();
  faults.push({ index: 0, time: 10, process: 'nemesis-0', type: 'invoke', f: 'pause.start' });
  faults.push({ index: 1, time: 20, process: 'nemesis-0', type: 'ok', f: 'pause.start' });
  const times = [9, 10, 19, 20];
  expect(times.map((time) => faultsStartingAt(faults.windows(), time).length)).toEqual([0, 1, 1, 0]);
  expect(times.map((time) => windowsAt(faults.windows(), time).length)).toEqual([0, 0, 0, 1]);
});
