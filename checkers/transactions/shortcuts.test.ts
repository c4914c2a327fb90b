/** A shortcut that gives up changes no verdict, because a slower check takes over. These tests therefore call each one directly. */
import { expect, test } from 'vitest';
import { createRandom } from '../../nemesis/random.ts';
import { Budget } from '../budget.ts';
import { judgeLists } from './judge.ts';
import { findLevelByReplay } from './lists/replay.ts';
import { Constraints } from './registers/constraints.ts';
import { RegisterHistory } from './registers/history.ts';
import { likelyOrder } from './registers/order.ts';
import { chainsConflict, orderInitialChains, pruneRound, sortedChains } from './registers/pruning.ts';
import { holdsByDefinition } from './testing/definition.ts';
import { randomTransactions } from './testing/random-transactions.ts';
import { recordingOf, recordingOfOps } from './testing/recording-of.ts';
import { simulate, type TrafficSettings } from './testing/store.ts';

const SEEDS = [1, 2, 3, 4];
const KEYS = 5;
const listsOf = (isolation: TrafficSettings['isolation'], seed: number) =>
  simulate({ transactions: 60, objectType: 'lists', isolation, activeKeys: KEYS, seed });

test.each(['strict-serializable', 'serializable'] as const)(
  'a replay alone shows that a store is %s, also if outcomes are unknown and appends unread',
  (level) => {
    for (const seed of SEEDS) {
      const ops = listsOf(level, seed)
        .slice(0, -2 * KEYS)
        .map((op) => (op.type !== 'invoke' && op.index % 9 === 0 ? { ...op, type: 'info' as const } : op));
      const recording = recordingOfOps(ops);
      expect(findLevelByReplay(recording), `seed ${seed}`).toBe(level);
      expect(judgeLists(recording).dependencies === undefined).toBe(level === 'strict-serializable');
    }
  },
);

test('a replay finds a serial order exactly if there is one', () => {
  for (let seed = 1; seed <= 60; seed++) {
    const ops = randomTransactions(seed, 'lists', 4);
    const levels = new Map(holdsByDefinition(ops, null));
    expect(findLevelByReplay(recordingOfOps(ops)), `seed ${seed}`).toBe(
      (['strict-serializable', 'serializable'] as const).find((level) => levels.get(level)),
    );
  }
});

test('snapshot isolation is decided although nobody has read the last appends', () => {
  for (const seed of SEEDS) {
    const { undecidedLevels, violatedLevels } = judgeLists(
      recordingOfOps(listsOf('strong-snapshot-isolation', seed).slice(0, -2 * KEYS)),
    );
    expect([[...undecidedLevels], violatedLevels.has('strong-snapshot-isolation')], `seed ${seed}`).toEqual([
      [],
      false,
    ]);
  }
});

test('two unread appends whose writers must overlap do not pass as snapshot isolation', () => {
  const { undecidedLevels, violatedLevels } = judgeLists(
    recordingOf('0 r:x append:y:1 append:z:1; 1 r:y append:x:1 append:z:2'),
  );
  expect([...undecidedLevels, ...violatedLevels.keys()]).toEqual(
    expect.arrayContaining(['snapshot-isolation', 'parallel-snapshot-isolation']),
  );
});

const budget = new Budget({});

function constraintsOf(transactions: readonly string[], isolation: 'serial' | 'snapshot'): Constraints {
  const history = new RegisterHistory(
    recordingOf(transactions.map((steps, process) => `${process} ${steps}`).join('; ')),
  );
  const constraints = new Constraints(history, isolation, 'none');
  orderInitialChains(constraints, budget);
  return constraints;
}

test.each(['serial', 'snapshot'] as const)(
  'the first order that is tried (%s) lets no writer overtake the readers or the updater of a value',
  (isolation) => {
    const random = createRandom(1);
    for (let round = 0; round < 20; round++) {
      const transactions: string[] = [];
      for (const value of [1, 3, 5])
        for (const steps of [
          `w:x:${value}`,
          `r:x:${value} w:a${value}:1`,
          `r:x:${value} w:x:${value + 1}`,
          `r:x:${value + 1} w:b${value}:1`,
        ].slice(0, 1 + random.int(4)))
          transactions.splice(random.int(transactions.length + 1), 0, steps);
      // A read before its write shows that the order of the history means nothing.
      const constraints = constraintsOf([...transactions, 'r:t:1', 'w:t:1'], isolation);
      const { positions } = likelyOrder(constraints, budget)!;
      const [first, second, third] = sortedChains(constraints, positions, 0);
      expect(
        [
          chainsConflict(constraints, positions, first!, second!),
          chainsConflict(constraints, positions, second!, third!),
          chainsConflict(constraints, positions, second!, first!),
        ],
        transactions.join('; '),
      ).toEqual([false, false, true]);
    }
  },
);

test.each<[name: string, transactions: string[], pairs: number]>([
  ['unrelated writers', ['w:x:1', 'w:x:2'], 0],
  ['a writer that has read from the other', ['w:x:1 w:a:1', 'w:x:2 r:a:1'], 1],
  ['a reader of one that has seen the other', ['w:x:1 w:a:1', 'w:x:2', 'r:a:1 r:x:2'], 1],
  ['three in a row, without the pair that follows', ['w:x:1 w:a:1', 'w:x:2 r:a:1 w:b:1', 'w:x:3 r:b:1'], 2],
  ['two readers that need opposite orders', ['w:x:1 w:a:1', 'w:x:2 w:b:1', 'r:a:1 r:x:2', 'r:b:1 r:x:1'], 2],
])('the pairs of writes that pruning orders, once: %s', (_, transactions, pairs) => {
  const constraints = constraintsOf(transactions, 'serial');
  const order = likelyOrder(constraints, budget)!;
  expect([pruneRound(constraints, order, budget), pruneRound(constraints, order, budget)]).toEqual([
    pairs,
    0,
  ]);
});
