import { expect, test } from 'vitest';
import { register } from './models/register.ts';
import { Replay } from './replay.ts';
import { isLinearizable } from './testing/brute-force.ts';
import { randomHistory, registerStep } from './testing/random-history.ts';
import { Random } from './testing/random.ts';

// A replay that gives up changes no verdict, because the search takes over.
test('a replay alone linearizes up to four operations exactly if brute force does', () => {
  const random = new Random(1);
  for (let run = 0; run < 500; run++) {
    const history = randomHistory(random, 4, registerStep)
      .filter((one) => one.return < Infinity)
      .sort((a, b) => a.return - b.return);
    if (history.length === 0) continue;
    const replay = new Replay(register(), history);
    for (const [position, operation] of history.entries()) replay.add(0, operation, position);
    expect(replay.isLinearized(0), JSON.stringify(history)).toBe(isLinearizable(register(), history));
  }
});

test.each([
  [5, true],
  [6, false],
])('%i reads can wait for the write that they have seen: %s', (reads, isLinearized) => {
  const history = Array.from({ length: reads + 1 }, (_, id) => ({
    id,
    process: id,
    input: id < reads ? ({ f: 'read' } as const) : ({ f: 'write', value: 1 } as const),
    output: { value: 1 },
    call: 0,
    return: id + 1,
  }));
  const replay = new Replay(register(), history);
  for (const operation of history) replay.add(0, operation, operation.id);
  expect(replay.isLinearized(0)).toBe(isLinearized);
});
