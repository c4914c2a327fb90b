import { expect, test } from 'vitest';
import { createRandom } from '../../../../nemesis/random.ts';
import { loads } from '../../../../workloads/index.ts';
import { GeneratedSource } from './generated-source.ts';

/** Returns the due times in ms of `count` operations at 100 per second. */
function dueTimes(count: number, seed?: number): number[] {
  const generator = loads['kv']!.generator({ keys: 3, ops: { get: 1 } }, createRandom(1));
  const source = new GeneratedSource(generator, 100, seed === undefined ? undefined : createRandom(seed));
  const times: number[] = [];
  for (let now = 0; times.length < count;) {
    const next = source.nextOperation(now, [{ client: 0, process: 0 }]);
    if ('wait' in next) now += next.wait;
    else times.push(now);
  }
  return times;
}

test('without jitter, the load generator schedules operations at a fixed interval', () => {
  expect(dueTimes(5)).toEqual([0, 10, 20, 30, 40]);
});

test('operations with jittered start times keep the rate, include bursts, and have the same times for the same seed', () => {
  const times = dueTimes(1000, 7);
  const gaps = times.slice(1).map((time, at) => time - times[at]!);
  expect(Math.min(...gaps)).toBeGreaterThanOrEqual(0);
  expect(gaps.filter((gap) => gap < 1).length).toBeGreaterThan(50);
  // Each batch of four operations stays within its own 40 ms interval.
  expect(times.every((time, at) => Math.floor(time / 40) === Math.floor(at / 4))).toBe(true);
  expect(dueTimes(1000, 7)).toEqual(times);
  expect(dueTimes(1000, 8)).not.toEqual(times);
});

test('with jittered start times, the load generator gives an operation to the client that has been idle longest', () => {
  const generator = loads['kv']!.generator({ keys: 3, ops: { get: 1 } }, createRandom(1));
  const idle = [0, 1, 2].map((client) => ({ client, process: client }));
  expect(new GeneratedSource(generator, Infinity, createRandom(1)).nextOperation(0, idle)).toMatchObject({
    by: 0,
  });
  expect(new GeneratedSource(generator, Infinity).nextOperation(0, idle)).toMatchObject({ by: 2 });
});
