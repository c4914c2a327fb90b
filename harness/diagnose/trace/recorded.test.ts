import { expect, test } from 'vitest';
import type { Op } from '../../../history/op.ts';
import { historyEvents } from './recorded.ts';

test.each([
  [1, '▼ pause n1'],
  [100, '▼ pause n1 (requested; in effect by 1.100 s)'],
])('a fault that takes effect after %i ms is listed at its request as "%s"', (lag, text) => {
  const start = { process: 'nemesis-0', f: 'pause.start' } as const;
  const ops: Op[] = [
    { ...start, index: 0, time: 1e9, type: 'invoke' },
    { ...start, index: 1, time: 1e9 + lag * 1e6, type: 'ok', value: { targets: ['n1'], about: 'n1' } },
  ];
  expect([...historyEvents(() => ops)]).toMatchObject([{ time: 1e9, text }]);
});
