import { expect, test } from 'vitest';
import { FaultDescriptions, faultsOf } from './faults-of.ts';

test('a fault that was never healed lasts until the last op, and keeps its description from the history', () => {
  const descriptions = new FaultDescriptions();
  const start = { index: 0, process: 'nemesis-0', f: 'partition.start' } as const;
  descriptions.push({ ...start, time: 1e6, type: 'invoke' });
  descriptions.push({ ...start, time: 2e6, type: 'ok', value: { about: 'n1 | n2 n3' } });
  descriptions.push({ index: 2, process: 0, f: 'get', time: 9e6, type: 'invoke' });
  const window = {
    fault: 'partition',
    lane: 'nemesis-0',
    targets: ['n1'],
    from: 1e6,
    started: 2e6,
    until: null,
  };
  const check = {
    checker: 'availability',
    verdict: 'valid' as const,
    summary: '',
    details: { windows: [window] },
  };
  expect(faultsOf([check], descriptions)).toMatchObject([
    { about: 'n1 | n2 n3', from: 2, until: 9, isActive: true },
  ]);
});
