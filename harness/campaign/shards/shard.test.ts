import { describe, expect, test } from 'vitest';
import { belongsToShard, readShard, type Shard } from './shard.ts';

test('the shards of a campaign together cover every seed position exactly once', () => {
  const shards = Array.from({ length: 3 }, (_, at): Shard => ({ index: at + 1, of: 3 }));
  for (let place = 0; place < 20; place++)
    expect(shards.filter((shard) => belongsToShard(shard, place))).toHaveLength(1);
});

const SLURM_ENV = { SLURM_ARRAY_TASK_COUNT: '8', SLURM_ARRAY_TASK_MIN: '0', SLURM_ARRAY_TASK_MAX: '7' };

describe('parsing the shard argument', () => {
  test.each([
    ['3/8', {}, { index: 3, of: 8 }],
    ['1/1', { CI_NODE_INDEX: '2', CI_NODE_TOTAL: '4' }, { index: 1, of: 1 }],
    // GitLab counts jobs from 1, Kubernetes from 0, and Slurm from the array's first index.
    ['auto', { CI_NODE_INDEX: '8', CI_NODE_TOTAL: '8' }, { index: 8, of: 8 }],
    ['auto', { CI_NODE_TOTAL: '1' }, { index: 1, of: 1 }],
    ['auto/8', { JOB_COMPLETION_INDEX: '0' }, { index: 1, of: 8 }],
    ['auto/8', { JOB_COMPLETION_INDEX: '7' }, { index: 8, of: 8 }],
    ['auto', { ...SLURM_ENV, SLURM_ARRAY_TASK_ID: '7' }, { index: 8, of: 8 }],
    [
      'auto',
      {
        SLURM_ARRAY_TASK_ID: '5',
        SLURM_ARRAY_TASK_COUNT: '4',
        SLURM_ARRAY_TASK_MIN: '1',
        SLURM_ARRAY_TASK_MAX: '7',
        SLURM_ARRAY_TASK_STEP: '2',
      },
      { index: 3, of: 4 },
    ],
  ])(
    'the shard argument %s resolves to a shard index and count, using the environment %j only for `auto`',
    (text, env, shard) => expect(readShard(text, env)).toEqual(shard),
  );

  test.each([
    ['3', {}, /expected a shard such as 3\/8/],
    ['0/8', {}, /the first is 1\/8/],
    ['9/8', {}, /no shard 9 of 8/],
    ['1/0', {}, /1 to/],
    ['auto', {}, /cannot detect the job index/],
    ['auto', { JOB_COMPLETION_INDEX: '0' }, /auto\/8/],
    ['auto', { CI_NODE_INDEX: '0', CI_NODE_TOTAL: '8' }, /GitLab counts from 1/],
    ['auto/4', { CI_NODE_INDEX: '1', CI_NODE_TOTAL: '8' }, /one of 8 according to CI_NODE_INDEX, not of 4/],
    [
      'auto/8',
      { CI_NODE_INDEX: '1', CI_NODE_TOTAL: '8', JOB_COMPLETION_INDEX: '0' },
      /both CI_NODE_INDEX and JOB/,
    ],
    // A single task of a Slurm array that is rerun alone must not be mistaken for the whole campaign.
    [
      'auto/8',
      {
        SLURM_ARRAY_TASK_ID: '3',
        SLURM_ARRAY_TASK_COUNT: '1',
        SLURM_ARRAY_TASK_MIN: '3',
        SLURM_ARRAY_TASK_MAX: '3',
      },
      /one of 1 according to SLURM_ARRAY_TASK_ID, not of 8/,
    ],
    [
      'auto',
      { ...SLURM_ENV, SLURM_ARRAY_TASK_ID: '5', SLURM_ARRAY_TASK_COUNT: '4' },
      /this Slurm array have gaps; specify the shard of task 5/,
    ],
  ])('the shard argument %s is rejected in the environment %j', (text, env, expectedMessage) =>
    expect(readShard(text, env)).toEqual({ problem: expect.stringMatching(expectedMessage) as string }),
  );
});
