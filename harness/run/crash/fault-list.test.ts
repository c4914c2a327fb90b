import { expect, test } from 'vitest';
import { FaultList } from './fault-list.ts';

/** Returns the states of the first two batches of two. A fault's moment stands for its state. */
async function batchesOf(tier: number[], rest: number[], remaining: number): Promise<string[]> {
  const faultAt = (moment: number) => ({ stop: { kind: 'crash', moment } }) as const;
  const source = { tiers: [tier.map(faultAt)], rest: rest.map(faultAt), remaining: () => remaining };
  const list = new FaultList([source], ({ stop }) => String(stop!.moment), [faultAt(0)], 2);
  const batches = await Promise.all([list.batch(0), list.batch(1)]);
  return batches.map(({ faults }) => faults.map(({ key }) => key).join());
}

test.each([
  ['is full', [1, 2, 3], [], 0, ['1,2', '3']],
  ['omits judged and repeated states', [0, 1, 1, 2], [2], 0, ['1,2', '']],
  ['gives up after many duplicates', [...Array<number>(20).fill(1), 2], [], 0, ['1', '2']],
  ['takes the few states after the tiers', [1], [2], 256, ['1,2', '']],
  ['ends with the tiers', [1], [2], 257, ['1', '2']],
])('no state is lost if the first batch %s', async (_, tier, rest, remaining, batches) => {
  expect(await batchesOf(tier, rest, remaining)).toEqual(batches);
});
