import { expect, test } from 'vitest';
import { historyOf } from '../../harness/judge/explain/testing/explained.ts';
import type { Json, Op } from '../../history/op.ts';
import { createRandom } from '../../nemesis/random.ts';
import type { Completion, Invocation } from '../../systems/contract.ts';
import { caseCount } from '../../testing/same-draws.ts';
import { watch } from '../../workloads/watch.ts';
import type { ChangeEvent } from './items.ts';
import type { Delivery } from './stream.ts';
import { WatchChecker } from './watch.ts';

function verdictOf(ops: readonly Op[], delivery?: Delivery): string {
  const checker = new WatchChecker({ delivery });
  for (const op of ops) checker.push(op);
  const { verdict, summary } = checker.finish();
  return verdict === 'invalid' ? summary : verdict;
}

const event = (position: number, key: string, value: string | null): Json => ({ position, key, value });
const A = event(2, 'x', 'a');
const B = event(5, 'y', 'b');
const poll = (...items: Json[]): string => `1 poll @s; 1 ok ${JSON.stringify(items)}`;
const SETUP_OPS = '0 put @x "a"; 0 ok 2; 0 put @y "b"; 0 ok 5; 1 open @s {"from":1}; 1 ok';
const BATCH = '0 batch [["x","c"],["y","d"]]; 0 ok 6';

test.each([
  [poll(A, B), 'valid'],
  [`${poll(A, B)}; 0 frobnicate; 0 ok`, 'unknown'],
  [`${poll(A, B)}; 1 close @s; 1 ok; ${poll(A)}`, 'valid'],
  [`2 open @t {"from":1}; 3 poll @t; 3 ok ${JSON.stringify([A, B])}; 2 ok`, 'valid'],
  [poll(), 'unknown'],
  [`2 poll @t; 2 ok ${JSON.stringify([B, A])}`, 'unknown'],
  [`${poll(A, B)}; 2 poll @t; 2 ok []`, 'valid'],
  ['1 poll @s; 1 ok 7', 'unknown'],
  [
    poll(B),
    'missed event: stream s was opened from position 1 in op 4, and then received position 5 in op 6, skipping x="a" at position 2 (op 0)',
  ],
  [poll(A, { progress: 5 }), 'progress past a gap'],
  [`2 poll @s; 2 info timeout; ${poll(B)}`, 'valid'],
  [`1 poll @s; 1 fail refused; ${poll(B)}`, 'missed event'],
  [`1 poll @s; 1 fail refused; ${poll(A, { progress: 5 })}`, 'progress past a gap'],
  [`1 close @s; 1 fail refused; ${poll(B)}`, 'missed event'],
  [
    `${poll(A, B)}; ${poll(A)}`,
    'event out of order: stream s received position 5 in op 6, and then received position 2 in op 8',
  ],
  [
    `${poll(A, B, { progress: 9 })}; 0 put @x "c"; 0 ok 9; ${poll(event(9, 'x', 'c'))}`,
    'progress past a gap',
  ],
  [
    `2 open @t {"from":9}; 2 ok; 2 poll @t; 2 ok ${JSON.stringify([B])}`,
    'event before the start: stream t was opened from position 9 in op 6, and then received position 5 in op 8',
  ],
  [`${poll(A, B)}; 2 open @t {"from":9}; 2 ok; 2 poll @t; 2 ok [{"progress":5}]`, 'valid'],
  [poll([A, A]), 'duplicate event'],
  [poll(event(2, 'y', 'b')), 'conflicting event'],
  [poll(A, event(3, 'y', 'b')), 'conflicting event'],
  [poll(A, event(3, 'x', 'z')), 'phantom event'],
  [poll(A, event(3, 'x', null)), 'phantom event'],
  [`2 delete @x; 2 info; ${poll(A, B, event(6, 'x', null))}`, 'valid'],
  [`2 delete @x; 2 info; ${poll(A, B, event(6, 'x', null), event(7, 'x', null))}`, 'phantom event'],
  [
    `2 delete @x; 2 info; 3 delete @x; 3 info; 0 put @x "c"; 0 ok 7; ${poll(A, B, event(6, 'x', null), event(7, 'x', 'c'), event(8, 'x', null))}`,
    'valid',
  ],
  [
    `2 delete @x; 2 info; 3 put @y "c"; 3 info; ${poll(A, B, event(6, 'x', null))}; 1 open @s {"from":6}; 1 ok; ${poll(event(6, 'y', 'c'))}`,
    'conflicting event',
  ],
  [`0 put @x "c"; 0 fail; ${poll(A, B, event(6, 'x', 'c'))}`, 'phantom event'],
  [`${poll(A, B, event(6, 'x', 'c'))}; 0 put @x "c"; 0 ok 6`, 'phantom event'],
  [`${BATCH}; ${poll(A, B, [event(6, 'x', 'c'), event(6, 'y', 'd')])}`, 'valid'],
  [`${BATCH}; ${poll(A, B, [event(6, 'x', 'c')])}`, 'partial batch'],
  [`0 trim 5; 0 ok; ${poll(A, { ended: true, oldest: 5 })}`, 'valid'],
  [poll(A, { ended: true, oldest: 5 }), 'wrong end of stream'],
  [`0 trim 5; 0 ok; ${poll(A, B, { ended: true, oldest: 5 })}`, 'wrong end of stream'],
  ['0 put @x "c"; 0 ok 4', 'position went back: op 6 got position 4, although op 2 had already got 5'],
  ['0 put @x "c"; 2 put @x "d"; 0 ok 7; 2 ok 7', 'position reused'],
])(
  'the watch check requires a stream to deliver every change once and in order (ops after two puts: %s; result: %s)',
  (rest, expected) => {
    expect(verdictOf(historyOf(`${SETUP_OPS}; ${rest}`.split('; '))).slice(0, expected.length)).toBe(
      expected,
    );
  },
);

test('the watch summary counts the missing events that polls of unknown outcome may have received', () => {
  const checker = new WatchChecker();
  for (const op of historyOf(`${SETUP_OPS}; 2 poll @s; 2 info; ${poll(B)}`.split('; '))) checker.push(op);
  expect(checker.finish().summary).toMatch(/in order and with 1 gap after a poll of unknown outcome$/);
});

const OVERWRITE = '0 put @x "c"; 0 ok 6';
const OVERWRITE_EVENT = event(6, 'x', 'c');

test.each<[Delivery, string, string]>([
  ['at-least-once', `${poll(A, B)}; ${poll(A, [B, B])}`, 'valid'],
  ['at-least-once', poll(B, A), 'missed event'],
  ['at-least-once', poll(A, B, event(2, 'x', 'z')), 'conflicting event'],
  ['latest', `${OVERWRITE}; ${poll(B, OVERWRITE_EVENT)}`, 'valid'],
  ['latest', `${OVERWRITE}; ${poll(A, OVERWRITE_EVENT)}`, 'missed event'],
  ['latest', `${OVERWRITE}; ${poll(A, B, { progress: 6 })}`, 'progress past a gap'],
  ['latest', `${OVERWRITE}; ${poll(B, OVERWRITE_EVENT, A)}`, 'event out of order'],
  ['latest', `2 delete @x; 2 info; ${poll(B)}`, 'valid'],
  ['latest', `2 delete @x; 2 fail; ${poll(B)}`, 'missed event'],
  ['latest', `${BATCH}; 0 put @y "e"; 0 ok 7; ${poll(OVERWRITE_EVENT, event(7, 'y', 'e'))}`, 'valid'],
  ['latest', `${BATCH}; 0 put @x "e"; 0 ok 7; ${poll(OVERWRITE_EVENT, event(7, 'x', 'e'))}`, 'partial batch'],
])(
  'the watch check allows only the repeats and gaps that the delivery guarantee %s permits (ops: %s; result: %s)',
  (delivery, rest, expected) => {
    const history = historyOf(`${SETUP_OPS}; ${rest}`.split('; '));
    expect(verdictOf(history, delivery).slice(0, expected.length)).toBe(expected);
  },
);

test.each([
  [0, 'unknown'],
  [6, 'valid'],
])(
  'the watch check requires a stream to be open during a fault: a fault at op %i gives %s',
  (at, verdict) => {
    const fault = (['invoke', 'ok'] as const).map((type) => ({
      process: 'nemesis-0',
      type,
      f: 'pause.start',
      time: 0,
    }));
    const ops: readonly Omit<Op, 'index'>[] = historyOf(`${SETUP_OPS}; ${poll(A, B)}`.split('; '));
    expect(
      verdictOf(ops.toSpliced(at, 0, ...fault).map((op, index) => ({ ...op, index, time: index }))),
    ).toBe(verdict);
  },
);

test('watch events that arrive after a later progress notification count as out of order only if their own order is wrong', () => {
  const summaryOf = (...items: Json[]): string =>
    verdictOf(historyOf(`${SETUP_OPS}; ${poll(...items)}`.split('; ')));
  expect(summaryOf({ progress: 5 }, A, B)).toMatch(/^progress past a gap: .* at position 2 \(op 0\)$/);
  expect(summaryOf({ progress: 5 }, B, A)).toMatch(/\(also event out of order\)$/);
});

test('the watch summary names each additional kind of anomaly once', () => {
  const history = `${SETUP_OPS}; ${poll(B, A, A, { ended: true, oldest: 9 })}`;
  expect(verdictOf(historyOf(history.split('; ')))).toMatch(
    /^missed event: .*, and 3 more \(also event out of order, wrong end of stream\)$/,
  );
});

test('a watch event that conflicts with another is not also reported as a partial batch', () => {
  const history = `${SETUP_OPS}; ${poll(event(2, 'y', 'b'))}`;
  expect(verdictOf(historyOf(history.split('; ')))).toMatch(/^conflicting event: .* has x="a"$/);
});

/** Runs the workload against a store whose operations overlap, fail and time out. `damage` changes what polls return. */
function simulate(
  seed: number,
  damage: (batches: Json[]) => Json[],
  { trim = 2, ...options }: { trim?: number; openAhead?: number } = {},
): readonly Op[] {
  const random = createRandom(seed);
  const generator = watch.generator({ keys: 3, ops: { ...watch.functions, trim }, ...options }, random);
  const log: ChangeEvent[][] = [];
  const cursors = new Map<string, number>();
  let oldest = 0;
  const write = (pairs: readonly (readonly [string, Json])[]): number => {
    const position = 2 * log.length + 1 + random.int(2);
    log.push(pairs.map(([key, value]) => ({ position, key, value })));
    return position;
  };
  const perform = ({ f, key = '', value = null }: Invocation): Json => {
    if (f === 'put' || f === 'delete') return write([[key, value]]);
    if (f === 'batch') return write(value as [string, Json][]);
    if (f === 'trim') oldest = Math.max(oldest, Number(value));
    if (f === 'open') cursors.set(key, (value as { from: number }).from);
    if (f !== 'poll') return null;
    if (cursors.get(key)! < oldest) return [{ ended: true, oldest }];
    const batches = log.filter(([first]) => first!.position >= cursors.get(key)!);
    const progress = log.at(-1)?.[0]!.position ?? -1;
    cursors.set(key, Math.max(cursors.get(key)!, progress + 1));
    return [...damage(batches), ...(progress < 0 ? [] : [{ progress }])];
  };
  const ops: Omit<Op, 'index' | 'time'>[] = [];
  const clients = [0, 1, 2, 3].map((process) => ({ process, pending: undefined as Invocation | undefined }));
  while (ops.length < 600) {
    const client = clients[random.int(clients.length)]!;
    const { process, pending } = client;
    client.pending = pending === undefined ? generator.next(process) : undefined;
    if (pending === undefined) {
      ops.push({ process, type: 'invoke', ...client.pending! });
      continue;
    }
    const type: Completion['type'] = (['fail', 'info'] as const)[random.int(20)] ?? 'ok';
    const value = type === 'ok' || (type === 'info' && random.int(2) === 0) ? perform(pending) : null;
    const completion = { type, ...(type === 'ok' && { value }) };
    ops.push({ process, ...pending, ...completion });
    generator.completed!(pending, completion);
    if (type === 'info') client.process += clients.length;
  }
  return ops.map((op, index) => ({ ...op, index, time: index }));
}

test.for<[string, (batches: Json[]) => Json[], RegExp]>([
  ['is correct', (batches) => batches, /^valid$/],
  ['drops a change', (batches) => batches.toSpliced(1, 1), /^(missed event|progress past a gap)/],
  ['repeats a change', (batches) => [...batches, ...batches.slice(0, 1)], /^event out of order/],
  ['splits batches', (batches) => batches.flat(), /^(partial batch|event out of order)/],
])(
  'a history of the watch workload is valid only if the store delivers its changes intact: a store that %s',
  { tags: ['deep'] },
  ([, damage, expected]) => {
    let checked = 0;
    for (let seed = 1; seed <= caseCount(300); seed++) {
      let polls = 0;
      const ops = simulate(seed, (batches) => (polls++, damage(batches)));
      // In a few runs, compaction ends the streams before they deliver enough for the damage to show.
      if (polls < 3) continue;
      checked++;
      expect(verdictOf(ops), `seed ${seed}`).toMatch(expected);
    }
    expect(checked).toBeGreaterThan(0.8 * caseCount(300));
  },
);

test('with openAhead, watch streams start after the newest change, and a correct store is still valid', () => {
  for (const seed of [1, 2, 3, 4, 5]) {
    const ops = simulate(seed, (batches) => batches, { openAhead: 20 });
    const opens = ops.filter(({ type, f }) => type === 'invoke' && f === 'open');
    for (const { index, value } of opens) {
      const puts = ops.slice(0, index).filter(({ type, f }) => type === 'ok' && f === 'put');
      expect((value as { from: number }).from).toBeGreaterThan(
        Math.max(0, ...puts.map((put) => Number(put.value))),
      );
    }
    expect(opens.length).toBeGreaterThan(8);
    expect(verdictOf(ops)).toBe('valid');
  }
});

test('the watch workload keeps receiving events although history trims often end its streams', () => {
  let polls = 0;
  for (let seed = 1; seed <= 30; seed++) simulate(seed, (batches) => (polls++, batches), { trim: 10 });
  expect(polls).toBeGreaterThan(300);
});

test.each([
  [[A, B], 'valid', 'in order and without gaps'],
  [[A, { progress: 4 }], 'unknown', 'stream s had not received position 5'],
  [undefined, 'unknown', 'no stream had received position 5'],
])('a final poll that returns %j makes the history %s', (items, verdict, text) => {
  const ops = [...historyOf(`${SETUP_OPS}; ${poll(...(items ?? [A, B]))}`.split('; '))];
  ops.splice(items ? -2 : ops.length, 0, {
    index: 0,
    time: 0,
    process: 'runner',
    type: 'info',
    f: 'final-reads',
  });
  const checker = new WatchChecker();
  for (const [index, op] of ops.entries()) checker.push({ ...op, index, time: index });
  expect(checker.finish()).toMatchObject({ verdict, summary: expect.stringContaining(text) });
});
