import { expect, test } from 'vitest';
import { fencedMutex } from './fenced-mutex.ts';

test.each([1.5, NaN, 2 ** 53, '7'])(
  'the fenced mutex refuses the token %s, which is not an exact integer',
  (value) => {
    const model = fencedMutex();
    expect(() => model.step(model.init(), { f: 'acquire', client: 'a' }, { value })).toThrow(
      'a fencing token must be an integer',
    );
  },
);
