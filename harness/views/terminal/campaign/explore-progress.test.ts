import { expect, test } from 'vitest';
import { ReachedCode } from '../../../store/coverage/reached-code.ts';
import { Coverage } from '../../../campaign/report/coverage.ts';
import type { ExplorationResult } from '../../../campaign/explore.ts';
import { Failures } from '../../../campaign/report/failures.ts';
import { catalogue, planFrom, SMALL_PLAN } from '../../../campaign/workers/fixtures/plans.ts';
import { VariationCoverage } from '../../../campaign/report/variation-coverage.ts';
import { buildSpace } from '../../../campaign/space/space.ts';
import { EMPTY_TALLY } from '../../../campaign/report/tally.ts';
import { TraitCounts } from '../../../campaign/report/traits/trait-counts.ts';
import { createExploreProgress } from './explore-progress.ts';
import { createStreamOutput } from '../../../cli/output.ts';

const coverage = new Coverage({ leader: 'was elected', never: 'is not reached' });
coverage.add({ leader: 3 });
const explorationResult: ExplorationResult = {
  tally: { ...EMPTY_TALLY, seeds: 1234, valid: 1230, unknown: 3, invalid: 1, virtual: 1_500_000 },
  coverage,
  code: new ReachedCode(),
  variationCoverage: new VariationCoverage(buildSpace(planFrom(SMALL_PLAN), catalogue)),
  failures: new Failures(),
  unknownSeeds: new Failures(),
  knownFailures: new Failures(),
  traits: new TraitCounts(() => [], 1, 1),
};

function createProgressView(
  overwritesLine: boolean,
  columns: number,
  earlierElapsedMs = 0,
): { at(ms: number): string; clear(): string } {
  let now = 0;
  let text = '';
  const stream = {
    isTTY: overwritesLine,
    columns,
    write: (extraText: string) => ((text += extraText), true),
  };
  const progress = createExploreProgress(createStreamOutput(stream), {
    overwritesLine,
    earlierElapsedMs,
    now: () => now,
  });
  return {
    at(ms) {
      now = ms;
      text = '';
      progress.update(explorationResult);
      return text;
    },
    clear() {
      text = '';
      progress.clear();
      return text;
    },
  };
}

test('on a terminal, progress overwrites one line that fits the width', () => {
  const { at, clear } = createProgressView(true, 40);
  expect(clear()).toBe('');
  expect(at(50)).toBe('');
  expect(at(1000)).toBe('\r\u001b[K1,234 seeds · 1234/s · 1,500 virtual s/');
  expect(at(1050)).toBe('');
  expect(clear()).toBe('\r\u001b[K');
  expect(clear()).toBe('');
});

test('without a terminal, progress prints a line every five seconds', () => {
  const { at, clear } = createProgressView(false, 0);
  expect(at(4999)).toBe('');
  expect(at(10_000)).toBe('1,234 seeds · 123/s · 150 virtual s/s · 1 violation · 3 unknown · marks 1/2\n');
  expect(at(14_000)).toBe('');
  expect(clear()).toBe('');
});

test('the rates of a resumed campaign include the time before the interruption', () => {
  expect(createProgressView(false, 0, 90_000).at(10_000)).toMatch(/^1,234 seeds · 12\/s · 15 virtual s\/s/);
});

test('the speed of a campaign that is slower than real time is not rounded to zero', () => {
  expect(createProgressView(false, 0, 4_990_000).at(10_000)).toContain('· 0.3 virtual s/s ·');
});
