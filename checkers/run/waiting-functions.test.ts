import { expect, test } from 'vitest';
import { waitingFunctions } from './waiting-functions.ts';

/** Each thread lists its functions, innermost first, and starts with `!` if it waits for a lock. */
test.each([
  [['flush main'], 'flush'],
  [['serve', 'flush', 'serve'], 'flush,serve'],
  [['serve', '!flush'], 'flush'],
  [['uv_mutex_lock lock flush main'], 'flush>lock'],
  [['lock_account main'], 'lock_account'],
  [['lock'], 'lock'],
  [['runtime.gopark tokio::park main.flush.func1'], 'main.flush'],
  [['!runtime.gopark', 'serve'], 'serve'],
  [['runtime.gopark'], undefined],
  [['a', 'b', 'c', 'd'], 'a,b,c,d'],
  [['a', 'b', 'c', 'd', 'e'], expect.stringMatching(/^a,b,c,others@/)],
])('the threads %j wait in %s', (threads, expected) => {
  expect(namesOf(threads)).toEqual(expected);
});

test('functions that are not shown still tell two stalls apart', () => {
  expect(namesOf(['a', 'b', 'c', 'd', 'e'])).not.toBe(namesOf(['a', 'b', 'c', 'd', 'f']));
});

function namesOf(threads: readonly string[]): string | undefined {
  return waitingFunctions(
    threads.map((text) => ({
      functions: text.replace('!', '').split(' '),
      awaitsLock: text.startsWith('!'),
    })),
  );
}
