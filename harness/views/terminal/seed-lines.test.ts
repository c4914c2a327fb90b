import { expect, test } from 'vitest';
import type { HeldThread } from '../../../tracer/index.ts';
import type { CommandDetails } from '../../run/command/subject.ts';
import { failedSeedLines, shrinkHeadline } from './seed-lines.ts';

const HELD: HeldThread = {
  pid: 1,
  thread: 2,
  hold: { binary: 'program', at: 0x11ea, from: 0, pass: 1, for: 5 },
  path: '/program',
  location: { function: 'worker', file: 'lost.c', line: 8 },
  time: 0,
  lasted: 5,
  meanwhile: [],
};

test.each([
  [true, 'SHRUNK from 5 holds in 3 runs'],
  [false, 'STOPPED after 3 runs, with 1 of 5 holds left; a larger --budget may remove more'],
])('shrinking that has finished (%s) is headed: %s', (isMinimal, headline) => {
  expect(shrinkHeadline({ before: 5, held: [HELD], runs: 3, isMinimal })).toBe(headline);
});

test('a single seed shows the lines of its holds, although the folder of an earlier run lacks them', () => {
  const run: Partial<CommandDetails> = {
    seed: 1,
    status: 'failed',
    output: '/missing/output.log',
    holds: 1,
    locatedHolds: [HELD],
  };
  const examined = { repeats: 'exactly', changed: [], dumps: [] } as const;
  const lines = failedSeedLines(run as CommandDetails, examined, 'exec', { isSingleSeed: true });
  expect(lines).toContain('  thread 2 was held for 5 ms in worker (lost.c:8)');
});
