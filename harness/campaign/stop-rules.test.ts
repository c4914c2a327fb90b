import { expect, test } from 'vitest';
import { whyExplorationStops, whyTestsStop, type StopReason, type TestCampaignFacts } from './stop-rules.ts';

test.each<[number, number, number, StopReason | undefined]>([
  [5, 5, 1, 'every seed ends in one error'],
  [4, 4, 1, undefined],
  [6, 5, 1, undefined],
  [5, 5, 2, undefined],
  [20_000, 0, 3, undefined],
])(
  'an exploration of %i seeds with %i errors and %i signatures stops: %s',
  (seeds, crashed, signatures, reason) => {
    expect(whyExplorationStops({ tally: { seeds, crashed, unknown: 0 }, signatures, isShard: false })).toBe(
      reason,
    );
  },
);

test.each<[number, 'ok' | 'refused', boolean, StopReason | undefined]>([
  [5, 'refused', false, 'every seed is unknown'],
  [4, 'refused', false, undefined],
  [5, 'ok', false, undefined],
  [5, 'refused', true, undefined],
])(
  'with %i of 5 seeds unknown, every put %s, and as a shard %s, it stops: %s',
  (unknown, kind, isShard, reason) => {
    const counted = { node: 'n1', duringFault: false, count: 1 };
    const operations = [
      { ...counted, f: 'get', kind: 'ok' as const },
      { ...counted, f: 'put', kind },
    ];

    expect(
      whyExplorationStops({ tally: { seeds: 5, crashed: 0, unknown, operations }, signatures: 0, isShard }),
    ).toBe(reason);
  },
);

const HEALTHY: TestCampaignFacts = {
  tally: { seeds: 50, unknown: 0 },
  hasSeedLimit: true,
  total: 100,
  tests: 2,
  hungTests: 0,
  keptRuns: 0,
  maxUnknown: 0.1,
  isShard: false,
};
const TIMED = { hasSeedLimit: false, total: Infinity };
const withUnknown = (unknown: number, seeds = 50) => ({ tally: { seeds, unknown } });

test.each<[string, StopReason | undefined, Partial<TestCampaignFacts>]>([
  ['10 unknown runs of 100', undefined, withUnknown(10)],
  ['11 unknown runs of 100', 'too many seeds are unknown', withUnknown(11)],
  ['11 unknown runs in a shard', undefined, { ...withUnknown(11), isShard: true }],
  ['five unknown seeds of each test', 'every seed is unknown', { ...TIMED, ...withUnknown(10, 10) }],
  ['fewer unknown seeds', undefined, { ...TIMED, ...withUnknown(9, 9) }],
  ['one seed that is not unknown', undefined, { ...TIMED, ...withUnknown(10, 11) }],
  ['only unknown seeds that are tolerated', undefined, { ...withUnknown(50), maxUnknown: 1 }],
  ['a hang in every test', 'every test hangs', { ...TIMED, hungTests: 2 }],
  ['a hang in one test', undefined, { ...TIMED, hungTests: 1 }],
  ['10,000 kept runs', 'too many runs are kept', { ...TIMED, keptRuns: 10_000 }],
  ['9,999 kept runs', undefined, { ...TIMED, keptRuns: 9999 }],
  ['hangs and kept runs, but a number of seeds', undefined, { hungTests: 2, keptRuns: 10_000 }],
])('a campaign of tests with %s stops: %s', (_, reason, facts) => {
  expect(whyTestsStop({ ...HEALTHY, ...facts })).toBe(reason);
});
