import { expect, test } from 'vitest';
import type { TestSubject } from '../../run/command/test-subject.ts';
import { WHOLE_CAMPAIGN } from '../shards/shard.ts';
import { everyTestWithEverySeed, testCaseCodec } from './test-strategy.ts';

test.each([
  [4, [4, 5, 6]],
  [5, [5, 6]],
  [6, [6, 5]],
  [7, [7, 5, 6]],
])('with an earlier finding in seed %i, a campaign of the seeds 5 and 6 runs %j', (seed, seeds) => {
  const reruns = [{ test: 'a', seed }];
  const strategy = everyTestWithEverySeed(
    ['a'],
    { firstSeed: 5, seeds: 2, shard: WHOLE_CAMPAIGN },
    { reruns, allReruns: reruns },
  );
  expect([0, 1, 2, 3].flatMap((index) => strategy.caseAt(index)?.seed ?? [])).toEqual(seeds);
  expect(strategy.total).toBe(seeds.length);
});

test.each([
  ['exec', { test: 'old' }, 'new'],
  ['go-test', { test: 'old' }, undefined],
  ['exec', { test: 'new', selection: { only: 'kept' } }, 'new'],
  ['exec', { test: 'new', selection: { only: 'removed' } }, undefined],
  ['exec', { test: 'new', selection: { skip: ['kept', 'removed'] } }, undefined],
])('%s runs the saved case %j as the test %s', (command, saved, name) => {
  const subject = { spec: { command }, tests: ['new'], suite: { tests: [{ name: 'kept' }] } };
  const codec = testCaseCodec(subject as unknown as TestSubject);
  expect(codec.restore(codec.save({ ...saved, seed: 1 }))).toEqual(name && { ...saved, seed: 1, test: name });
});
