import { kv, Recording, type Model, type Operation, checkPartitions } from 'porcupine-ts';
import { expect, test } from 'vitest';
import { builtModule } from '../../platform/node/built.ts';
import { threadPool } from '../../platform/node/thread-pool.ts';
import { checkInParallel, type PartitionThreads, type ParallelOptions } from './parallel.ts';

const startThreads =
  (module: string) =>
  (threads: number, memory: number): PartitionThreads =>
    threadPool(builtModule(import.meta.url, module), threads, memory);

/** Returns alternating puts and gets on one key. With `stale`, one read in the middle returns an old value. */
function operationsOnOneKey(rounds: number, stale: boolean): Operation[] {
  const operations = Array.from({ length: rounds }, (_, i) => {
    const put = { id: 2 * i, process: 0, input: { f: 'put', value: i }, output: {} };
    const value = stale && i === rounds >> 1 ? i - 1 : i;
    const get = { id: 2 * i + 1, process: 0, input: { f: 'get' }, output: { value } };
    return [
      { ...put, call: 4 * i, return: 4 * i + 1 },
      { ...get, call: 4 * i + 2, return: 4 * i + 3 },
    ];
  });
  return operations.flat();
}

/** Builds a recording of several keys, giving each key its own range of operation ids. */
function historyOf(keys: { readonly [label: string]: readonly Operation[] }): Recording {
  const recording = new Recording(kv() as Model);
  Object.entries(keys).forEach(([label, operations], i) => {
    for (const operation of operations) recording.add({ ...operation, id: operation.id + 1e4 * i }, label);
  });
  return recording;
}

test('keys whose linearizability a first attempt leaves undecided are checked in worker threads, with complete results', async () => {
  const keys = historyOf({
    a: operationsOnOneKey(10, false),
    b: operationsOnOneKey(1000, true),
    c: operationsOnOneKey(500, false),
  });
  const decided: number[] = [];
  const { verdict, partitions } = await checkInParallel(keys, {
    timeout: 60_000,
    firstTry: -1,
    startThreads: startThreads('partition-worker'),
    witness: true,
    counterexample: true,
    onProgress: (done) => decided.push(done),
  });
  expect(verdict).toBe('invalid');
  expect(partitions.map(({ label, verdict, operations }) => [label, verdict, operations])).toEqual([
    ['a', 'valid', 20],
    ['b', 'invalid', 2000],
    ['c', 'valid', 1000],
  ]);
  expect(partitions[0]!.witness).toEqual(operationsOnOneKey(10, false).map(({ id }) => id));
  expect(partitions[1]!.blocked).toBe(1e4 + 1001);
  expect(partitions[1]!.counterexample!.operations.length).toBe(3);
  // Progress is reported after the first try, when the threads start, for each key, and periodically in between.
  expect(decided.slice(0, 2)).toEqual([0, 0]);
  expect([...new Set(decided)]).toEqual([0, 1, 2, 3]);
});

test('a worker thread of the linearizability check does not receive the options of other checkers', async () => {
  const others = { logs: () => [], logPattern: 'panic' };
  const { verdict } = await checkInParallel(historyOf({ a: operationsOnOneKey(10, false) }), {
    ...others,
    timeout: 60_000,
    firstTry: -1,
    startThreads: startThreads('partition-worker'),
  });
  expect(verdict).toBe('valid');
});

test('the linearizability check gives unknown for a key whose worker thread crashes, with the reason', async () => {
  const broken = historyOf({ x: [{ ...operationsOnOneKey(1, false)[0]!, input: { f: 'no' } }] });
  const { verdict, partitions } = await checkInParallel(broken, {
    firstTry: -1,
    startThreads: startThreads('no-such-module'),
  });
  expect(verdict).toBe('unknown');
  expect(partitions[0]!.reason).toMatchObject({ kind: 'internal' });
});

test('the linearizability check abandons a worker thread that does not answer by the deadline', async () => {
  const { verdict, partitions } = await checkInParallel(historyOf({ a: operationsOnOneKey(10, false) }), {
    timeout: 60_000,
    deadline: performance.now(),
    firstTry: -1,
    startThreads: () => ({ run: () => new Promise(() => {}), destroy: () => Promise.resolve() }),
  });
  expect([verdict, partitions[0]!.reason?.message]).toEqual(['unknown', 'no verdict within 60 s']);
});

test.each<[string, ParallelOptions, tasks: number, verdict: string]>([
  ['that times out in a thread is sent again', {}, 2, 'invalid'],
  ['with a distant deadline is awaited', { deadline: Infinity }, 2, 'invalid'],
  ['that the first attempt decides needs no thread', { firstTry: 60_000 }, 0, 'invalid'],
  ['that has its counterexample needs no thread', { firstTry: 60_000, counterexample: true }, 0, 'invalid'],
  ['gets no thread if memory is short', { spareMemory: () => 2.5 * 2 ** 30 - 1 }, 0, 'invalid'],
  ['gets a thread if there is memory for two', { spareMemory: () => 2.5 * 2 ** 30 }, 2, 'invalid'],
  ['of an aborted check stays undecided', { signal: AbortSignal.abort(), firstTry: 60_000 }, 0, 'unknown'],
])('a key %s', async (_, options, expectedTasks, verdict) => {
  let pools = 0;
  let tasks = 0;
  const pool: PartitionThreads = {
    run: async ({ partitions, options }) => {
      expect(options.memory).toBe(2 ** 30);
      return checkPartitions(kv() as Model, partitions, tasks++ === 0 ? { timeout: -1 } : {}).partitions;
    },
    destroy: async () => void pools++,
  };
  const result = await checkInParallel(historyOf({ a: operationsOnOneKey(4, true) }), {
    firstTry: -1,
    startThreads: () => pool,
    ...options,
  });
  expect([result.verdict, tasks, pools]).toEqual([verdict, expectedTasks, Math.sign(expectedTasks)]);
});
