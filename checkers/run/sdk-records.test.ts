import { expect, test } from 'vitest';
import { readSdkRecords } from './sdk-records.ts';

test.each([
  ['always', true, ['listed', 'failed', 'held']],
  ['sometimes', true, ['declared', 'declared', 'met']],
  ['reachability', false, ['listed', 'failed', 'failed']],
])(
  'an assertion of type %s (must_hit: %s) that is not reached, false and true is %j',
  (type, mustHit, kinds) => {
    const lines = [
      { hit: false, condition: false },
      { hit: true, condition: false },
      { hit: true, condition: true },
    ].map((result) =>
      JSON.stringify({
        antithesis_assert: { assert_type: type, must_hit: mustHit, message: 'm', ...result },
      }),
    );
    expect([...readSdkRecords(lines)].map(({ kind }) => kind)).toEqual(kinds);
  },
);
