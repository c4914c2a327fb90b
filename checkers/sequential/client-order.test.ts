import { kv, type Model } from 'porcupine-ts';
import { expect, test } from 'vitest';
import type { Json, Op } from '../../history/op.ts';
import { createRandom } from '../../nemesis/random.ts';
import { caseCount } from '../../testing/same-draws.ts';
import { OperationPairing } from '../linearizable/operations.ts';
import { runCheckerOnHistory } from '../testing/judge.ts';
import { parseOps } from '../testing/ops.ts';
import { ClientOrders } from './client-order.ts';
import { findOrder, type ObjectOperation } from './sequential-search.ts';
import { SequentialConsistencyChecker } from './sequential.ts';

const model = kv() as Model;

/** A store with one key. `staleRead` chooses how many versions a read goes back, given that of the client's last operation. */
function historyOf(seed: number, length: number, staleRead: (sinceOwn: number) => number): readonly Op[] {
  const { int } = createRandom(seed);
  const versions: (string | null)[] = [null];
  const seen = [0, 0, 0];
  const ops: Omit<Op, 'index' | 'time'>[] = [];
  for (let at = 0; at < length; at++) {
    const process = int(3);
    const now = versions.at(-1)!;
    const f = ['get', 'get', 'get', 'append', 'append', 'put', 'cas', 'delete'][int(8)]!;
    const own = length < 20 ? `${int(3)}` : ` ${at};`;
    const value: Json = f === 'cas' ? [now, own] : f === 'get' || f === 'delete' ? null : own;
    if (f !== 'get') versions.push(f === 'append' ? (now ?? '') + own : f === 'delete' ? null : own);
    const last = versions.length - 1;
    seen[process] = f === 'get' ? Math.max(0, last - staleRead(last - seen[process]!)) : last;
    const call = { process, f, key: 'k', value };
    ops.push(
      { ...call, type: 'invoke' },
      { ...call, type: 'ok', ...(f === 'get' && { value: versions[seen[process]]! }) },
    );
  }
  return ops.map((op, index) => ({ ...op, index, time: index }));
}

test(
  "a conflict in one client's order is found only in a history that has no order",
  { tags: ['drawn'] },
  () => {
    let conflicts = 0;
    for (let seed = 0; seed < caseCount(5000); seed++) {
      const { int } = createRandom(seed + 1e6);
      const { recording } = runCheckerOnHistory(
        new OperationPairing(model),
        historyOf(seed, 9, () => int(3)),
      );
      const operations = recording.partitions[0]!.operations.map((one): ObjectOperation => ({
        ...one,
        object: 0,
      }));
      const processes = [...Map.groupBy(operations, ({ process }) => process).values()];
      const orders = new ClientOrders(model, processes, Infinity);
      if (!operations.some(({ id }) => orders.conflictAt(id))) continue;
      conflicts++;
      const { kind } = findOrder(model, processes, 1, { deadline: Infinity, configurations: Infinity });
      expect(kind, `seed ${seed}`).toBe('inexplicable');
    }
    expect(conflicts).toBeGreaterThan(10);
  },
);

test.each([
  ['the only stale read', () => 0],
  ['one of many stale reads', (sinceOwn: number) => Math.min(1, sinceOwn)],
])(
  "in a long history with appends, a client's step back is proved without a search if it is %s",
  (_, lag) => {
    const own = parseOps(`0 0 invoke put k "own"
      0 0 ok put k
      0 0 invoke append k " more"
      0 0 ok append k
      0 0 invoke get k
      0 0 ok get k "own"`);
    const ops = [...historyOf(1, 2000, lag), ...own].map((op, index) => ({ ...op, index, time: index }));
    expect(runCheckerOnHistory(new SequentialConsistencyChecker(model), ops)).toMatchObject({
      verdict: 'invalid',
      details: {
        by: 'client order',
        configurations: 0,
        conflict: [{ invoke: 4004 }],
      },
    });
  },
);
