import { expect, test } from 'vitest';
import { campaignCost, mergedCost, NO_COST } from './cost.ts';

test('a campaign has the shares of its phases, and its faults per CPU minute', () => {
  const seeds = { faults: 45, ms: { starting: 2000, faults: 7000, ending: 1000 } };
  expect(campaignCost(seeds, 30_000)).toEqual({
    faults: 45,
    shares: { starting: 0.2, faults: 0.7, ending: 0.1 },
    cpuMs: 30_000,
    faultsPerCpuMinute: 90,
  });
  expect(campaignCost(NO_COST, 30_000)).toBeUndefined();
});

test('shards count by their CPU time, and have no rate if one lacks it', () => {
  const short = { faults: 10, shares: { starting: 1, faults: 0, ending: 0 }, cpuMs: 15_000 };
  const long = { faults: 50, shares: { starting: 0, faults: 1, ending: 0 }, cpuMs: 45_000 };
  expect(mergedCost([short, long])).toMatchObject({
    shares: { starting: 0.25, faults: 0.75 },
    faultsPerCpuMinute: 60,
  });
  expect(mergedCost([short, { ...long, cpuMs: undefined }])!.faultsPerCpuMinute).toBeUndefined();
});
