import { expect, test } from 'vitest';
import type { Dump } from './dump.ts';
import { stackLines } from './stack-text.ts';

const STACKS = [
  ['futex', 'runtime.futex', 'runtime.stopm', 'runtime.mcall'],
  ['futex', 'runtime.futex', 'os/signal.loop'],
  ['flock', 'runtime/internal/syscall.Syscall6', 'main.openStore'],
  [undefined, 'runtime.gcDrain'],
];

function textOf(cause: string): string {
  const threads = STACKS.map(([call, ...names], at) => ({
    thread: at + 1,
    call,
    isInvolved: true,
    frames: names.map((name) => ({ function: name })),
  }));
  const dump = { cause, event: 'was running', executable: 'server', pid: 1, time: 0, threads };
  return stackLines([dump as unknown as Dump], '.').join('\n');
}

test("a stall counts the threads that are idle in Go's runtime, and shows the others", () => {
  expect(textOf('stall').match(/threads? \d.*|\d threads.*/g)).toEqual([
    'thread 3, waiting in flock',
    'thread 4',
    "2 threads idle in Go's runtime",
  ]);
  expect(textOf('crash')).toContain('runtime.stopm');
});
