/** Tests the `draw` and `tick` workloads, and their translation to client operations. */
import { uniformInt } from 'pure-rand/distribution/uniformInt';
import { xoroshiro128plus } from 'pure-rand/generator/xoroshiro128plus';
import { describe, expect, test } from 'vitest';
import { draw } from './draw.ts';
import { tick } from './tick.ts';
import type { Random } from './types.ts';

function random(): Random {
  const generator = xoroshiro128plus(1);
  return { int: (bound) => uniformInt(generator, 0, bound - 1) };
}

describe('draw', () => {
  test('the random-token workload `draw` generates reads and draws on all keys, without arguments', () => {
    const generator = draw.generator({ keys: 3, ops: draw.functions }, random());
    const invocations = Array.from({ length: 300 }, () => generator.next(0));
    expect(new Set(invocations.map(({ f, key }) => `${f} ${key}`))).toEqual(
      new Set(['read', 'draw'].flatMap((f) => ['k1', 'k2', 'k3'].map((key) => `${f} ${key}`))),
    );
    expect(invocations.every(({ value }) => value === undefined)).toBe(true);
    expect(generator.final()).toEqual(['k1', 'k2', 'k3'].map((key) => ({ f: 'read', key })));
  });

  test('a read of the random-token workload `draw` is sent to the client as a get', () => {
    expect(draw.toClient({ f: 'read', key: 'k1' })).toEqual({ f: 'get', key: 'k1' });
    expect(draw.toClient({ f: 'draw', key: 'k1' })).toEqual({ f: 'draw', key: 'k1' });
  });

  test('in the random-token workload `draw`, draws and reads return the token, or null if the key is missing', () => {
    const token = { type: 'ok', value: 'a', node: 'n2' } as const;
    expect(draw.fromClient({ f: 'draw', key: 'k1' }, token)).toEqual(token);
    expect(draw.fromClient({ f: 'read', key: 'k1' }, token)).toEqual(token);
    expect(draw.fromClient({ f: 'read', key: 'k1' }, { type: 'ok' })).toEqual({ type: 'ok', value: null });
    const timeoutCompletion = { type: 'info', error: 'timeout' } as const;
    expect(draw.fromClient({ f: 'draw', key: 'k1' }, timeoutCompletion)).toEqual(timeoutCompletion);
  });
});

describe('tick', () => {
  test('the clock workload `tick` asks the system for its time, and asks once more as its final read', () => {
    const generator = tick.generator({ keys: 1, ops: tick.functions }, random());
    expect([generator.next(0), generator.next(1), ...generator.final()]).toEqual(
      Array.from({ length: 3 }, () => ({ f: 'tick' })),
    );
    expect(tick.toClient({ f: 'tick' })).toEqual({ f: 'tick' });
    expect(tick.fromClient({ f: 'tick' }, { type: 'ok', value: 17 })).toEqual({ type: 'ok', value: 17 });
  });

  test('the `tick` workload rejects unknown functions and all-zero weights', () => {
    const make = (ops: { [f: string]: number }) => () => tick.generator({ keys: 1, ops }, random());
    expect(make({ fly: 1 })).toThrow('no function fly');
    expect(make({ tick: 0 })).toThrow('no function has a weight');
  });
});
