import { xoroshiro128plus } from 'pure-rand/generator/xoroshiro128plus';
import { uniformInt } from 'pure-rand/distribution/uniformInt';
import { expect, test } from 'vitest';
import { TransactionsChecker } from '../checkers/transactions/transactions.ts';
import type { Json } from '../systems/contract.ts';
import { loads } from './index.ts';

type Step = readonly [f: string, key: string, value: Json];

test.each(['list-append', 'rw-register', 'long-fork'])(
  '%s: a store that runs transactions serially is strict serializable, and the final reads cover every key',
  (name) => {
    const generator = xoroshiro128plus(7);
    const random = { int: (bound: number) => uniformInt(generator, 0, bound - 1) };
    const workload = loads[name]!;
    const source = workload.generator({ keys: 3, ops: workload.functions }, random);
    const store = new Map<string, readonly Json[]>();
    const checker = new TransactionsChecker();
    let index = 0;
    const invoke = (steps: readonly Step[]): void => {
      const answered = steps.map(([f, key, value]): Json => {
        const list = store.get(key) ?? [];
        if (f === 'r') return [f, key, name === 'list-append' ? list : (list.at(-1) ?? null)];
        store.set(key, [...list, value]);
        return [f, key, value];
      });
      const op = { process: 0, f: 'txn' };
      checker.push({ ...op, index, time: index++, type: 'invoke', value: steps as unknown as Json });
      checker.push({ ...op, index, time: index++, type: 'ok', value: answered });
    };
    for (let n = 0; n < 400; n++) invoke(source.next(0).value as unknown as readonly Step[]);
    const read = new Set<string>();
    for (const { value } of source.final()) {
      const steps = value as unknown as readonly Step[];
      for (const [f, key] of steps) if (f === 'r') read.add(key);
      invoke(steps);
    }
    expect(checker.finish()).toMatchObject({ verdict: 'valid' });
    expect([...store.keys()].filter((key) => !read.has(key))).toEqual([]);
    expect(store.size).toBeGreaterThan(3);
    expect(Math.max(...[...store.values()].map((list) => list.length))).toBeLessThanOrEqual(32);
  },
);
