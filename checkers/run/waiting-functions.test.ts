import { expect, test } from 'vitest';
import {
  waitingFunctions,
  deadlockedGoFunctions,
  deadlockedRubyMethods,
  waitingScripts,
} from './waiting-functions.ts';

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

test('the many background tasks of a server do not count, unless they wait for locks', () => {
  const tasks = Array.from({ length: 50 }, (_, at) => `task${at}`);
  expect([namesOf(tasks), namesOf(['heal', ...tasks.slice(1)])]).toEqual([
    'many-functions',
    'many-functions',
  ]);
  expect(namesOf([...tasks, '!flush'])).toBe('flush');
  expect(namesOf(tasks.map((name) => `!${name}`))).toMatch(/others@/);
});

function namesOf(threads: readonly string[]): string | undefined {
  return waitingFunctions(
    threads.map((text) => ({
      functions: text.replace('!', '').split(' '),
      awaitsLock: text.startsWith('!'),
    })),
  );
}

test('a deadlock in Go is named after the goroutines that do not wait for a test', () => {
  const stacks = [
    'goroutine 1 [chan receive]:',
    'testing.(*T).Run(0x1)',
    'main.main()',
    'goroutine 2 [select]:',
    'main.flush()',
  ];
  expect(deadlockedGoFunctions('all goroutines are asleep', stacks)).toBe('main.flush');
  expect(deadlockedGoFunctions('panic: boom', stacks)).toBeUndefined();
});

test('a deadlock in Ruby is named after a method that is neither native nor in a library', () => {
  const stack = ["  /gems/pool.rb:9:in `take'", "  app.rb:3:in `pop'", "  app.rb:3:in `flush'"];
  expect(deadlockedRubyMethods('No live threads left', stack)).toBe('flush');
  expect(deadlockedRubyMethods('boom', stack)).toBeUndefined();
});

test('threads without functions are named after their scripts', () => {
  expect([waitingScripts([{ script: 'a.sh' }]), waitingScripts([{}])]).toEqual(['script:a.sh', undefined]);
});
