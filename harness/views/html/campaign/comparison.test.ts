/** @module-tag deep */
import { expect, test } from 'vitest';
import { randomStream } from '../../../../nemesis/random.ts';
import type { TraitSample } from '../../../campaign/report/traits/trait-report.ts';
import { compareTraitSamples } from './comparison.ts';

const significantTraits = (failing: TraitSample, passing: TraitSample): readonly string[] =>
  compareTraitSamples(failing, passing)
    .differences.filter(({ isSignificant }) => isSignificant)
    .map(({ trait }) => trait);

test('in a campaign report, a feature of all 12 failing seeds and a third of 90 passing seeds is statistically significant', () => {
  const failing = { seeds: 12, with: { 'statement: merge': 12, 'fault: crash': 7, 'fault: pause': 12 } };
  const passing = { seeds: 90, with: { 'statement: merge': 30, 'fault: crash': 45, 'fault: pause': 90 } };
  expect(compareTraitSamples(failing, passing)).toMatchObject({
    comparedTraitCount: 2,
    differences: [
      { trait: 'statement: merge', failingSeeds: 12, passingSeeds: 30, isSignificant: true },
      { trait: 'fault: crash', isSignificant: false },
    ],
  });
});

test('a run feature that exactly separates failing from passing seeds among 12 is significant, despite many rare features', () => {
  const rare = Object.fromEntries(Array.from({ length: 100 }, (_, index) => [`mark: ${index}`, 1]));
  const failing = { seeds: 6, with: { ...rare, 'setting: fsync off': 6 } };
  expect(significantTraits(failing, { seeds: 6, with: rare })).toEqual(['setting: fsync off']);
});

test('in a campaign report, a feature of the only failing seed and of none of 20 passing seeds is not significant', () => {
  expect(significantTraits({ seeds: 1, with: { 'fault: crash': 1 } }, { seeds: 20, with: {} })).toEqual([]);
});

test('an overlap of two faults is not reported as correlated with failure if one of the faults alone explains the difference', () => {
  const sample = (seeds: number, crash: number, pause: number, overlapCount: number): TraitSample => ({
    seeds,
    with: { 'fault: crash': crash, 'fault: pause': pause, 'overlap: crash with pause': overlapCount },
  });
  expect(significantTraits(sample(100, 100, 50, 50), sample(1000, 200, 500, 100))).toEqual(['fault: crash']);
  expect(significantTraits(sample(100, 100, 100, 100), sample(1000, 500, 500, 100))).toContain(
    'overlap: crash with pause',
  );
});

test('if 60 features of the runs are unrelated to the failure, at most 1% of campaigns show a significant one', () => {
  const random = randomStream(1, 'comparison');
  const sample = (seeds: number): TraitSample => {
    const drawCount = (percent: number): number =>
      Array.from({ length: seeds }, () => random.int(100) < percent).filter(Boolean).length;
    return {
      seeds,
      with: Object.fromEntries(Array.from({ length: 60 }, (_, n) => [`mark: ${n}`, drawCount(5 + n)])),
    };
  };
  const campaigns = Array.from({ length: 300 }, () => significantTraits(sample(8), sample(40)));
  // At a rate of 1%, more than 8 in 300 has a probability of 0.4%.
  expect(campaigns.filter(({ length }) => length > 0).length).toBeLessThanOrEqual(8);
});
