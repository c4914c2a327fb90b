import { expect, test } from 'vitest';
import type { Json, Op } from '../../../history/op.ts';
import { createRandom } from '../../../nemesis/random.ts';
import { caseCount } from '../../../testing/same-draws.ts';
import { Budget } from '../../budget.ts';
import { runCheckerOnHistory } from '../../testing/judge.ts';
import { implies, LEVELS } from '../levels.ts';
import { recordingOf, recordingOfOps } from '../testing/recording-of.ts';
import { TransactionsChecker, type TransactionsDetails } from '../transactions.ts';
import { decideIsolationLevel } from './decide.ts';
import { RegisterHistory } from './history.ts';
import { judgeRegisters, LEVEL_DEFINITIONS } from './judge.ts';
import { findWindows, Windows } from './windows.ts';

const budget = new Budget();

/** The history of a serial store in which some reads are stale, some writes are lost and some outcomes are unknown. */
function faultyHistory(seed: number, length: number, keys: number): readonly Op[] {
  const random = createRandom(seed);
  const written = new Map<number, number[]>();
  const ops: Op[] = [];
  const push = (process: number, type: Op['type'], value: Json): number =>
    ops.push({ index: ops.length, time: ops.length, process, type, f: 'txn', value });
  const processes = [0, 1, 2];
  const open = new Map<number, Json>();
  const complete = (client: number): void => {
    const isUnknown = random.int(12) === 0;
    push(processes[client]!, isUnknown ? 'info' : 'ok', open.get(client)!);
    open.delete(client);
    if (isUnknown) processes[client]! += processes.length;
  };
  for (let number = 1; number <= length; number++) {
    const client = random.int(processes.length);
    if (open.has(client)) complete(client);
    const used = new Set([random.int(keys), random.int(keys), random.int(keys)]);
    const steps = [...used].map((key): Json => {
      const values = written.getOrInsert(key, []);
      const isFaulty = random.int(length) === 0;
      if (random.int(2) === 0) return ['r', key, values.at(isFaulty ? -2 - random.int(3) : -1) ?? null];
      if (!isFaulty) values.push(number);
      return ['w', key, number];
    });
    push(processes[client]!, 'invoke', steps);
    open.set(client, steps);
    for (const other of [...open.keys()]) if (random.int(3) > 0) complete(other);
  }
  for (const client of [...open.keys()]) complete(client);
  return ops;
}

test.each(['strict-serializable', 'strong-snapshot-isolation', 'session-serializable'] as const)(
  'the windows around violations of %s decide each weaker level as the whole history does',
  { tags: ['drawn'] },
  (strong) => {
    const seen = new Set<string>();
    for (let seed = 1; seed <= caseCount(1500, 60); seed++) {
      const history = new RegisterHistory(recordingOfOps(faultyHistory(seed, 24, 3 + (seed % 3))));
      const [isolation, order] = LEVEL_DEFINITIONS[strong];
      const proof = decideIsolationLevel(history, isolation, order, budget);
      if (proof === 'holds') continue;
      const windows = findWindows(history, LEVEL_DEFINITIONS[strong], proof, budget, Infinity);
      for (const level of LEVELS) {
        if (windows === undefined || level === 'read-uncommitted' || !implies(strong, level)) continue;
        const [isolation, order] = LEVEL_DEFINITIONS[level];
        const decision = windows.decide([isolation, order], budget);
        const holds = decideIsolationLevel(history, isolation, order, budget) === 'holds';
        expect(decision && decision === 'holds', `seed ${seed}, ${level}`).toBe(holds);
        seen.add(`${level} ${holds}`);
      }
    }
    for (const level of ['read-atomic', 'causal', 'parallel-snapshot-isolation', 'session-causal'])
      expect([...seen]).toEqual(expect.arrayContaining([`${level} true`, `${level} false`]));
  },
);

/** Puts the transactions between two stretches of correct ones. Each is a process and its steps, as for `recordingOf`. */
function surrounded(transactions: readonly string[], padding: number): readonly Op[] {
  const correct = (from: number): string[] =>
    Array.from(
      { length: padding },
      (_, at) => `${7 + (at % 2)} r:p${from + at === 0 ? '' : `:${from + at}`} w:p:${from + at + 1}`,
    );
  return [...correct(0), ...transactions, ...correct(padding)].flatMap((transaction, at): Op[] => {
    const [process, ...words] = transaction.split(' ');
    const value = words
      .map((word) => word.split(':'))
      .map(([f, key, text]) => [f!, key!, text ? Number(text) : null]);
    const op = { time: 0, process: Number(process), f: 'txn', value };
    return [
      { ...op, index: 2 * at, type: 'invoke' },
      { ...op, index: 2 * at + 1, type: 'ok' },
    ];
  });
}

test('a proof from a window names the transactions and values of the whole history', () => {
  const ops = surrounded(['0 r:x:5 w:y:1', '1 r:y:5 w:x:2'], 100);
  const checker = new TransactionsChecker('strict-serializable', { initial: { x: 5, y: 5 } });
  const { broken, holds } = runCheckerOnHistory(checker, ops).details as TransactionsDetails;
  expect(holds).toEqual(['session-snapshot-isolation']);
  expect(broken[0]).toMatchObject({
    level: 'serializable',
    transactions: [{ begin: 200 }, { begin: 202 }],
    sentences: [
      'T1 read 5 from x, to which T2 wrote, so T1 came before T2.',
      'T2 read 5 from y, to which T1 wrote, so T2 came before T1.',
      'No order of these transactions satisfies all of these constraints.',
    ],
  });
});

test.each(['strict-serializable', 'snapshot-isolation', 'session-causal'] as const)(
  'after a violation of %s, a weaker level is refuted in a window, unless the history is short',
  (requestedLevel) => {
    const partFor = (padding: number): readonly number[] | undefined => {
      const ops = surrounded(
        ['0 w:x:1 w:a:1', '1 r:a:1 w:x:2 w:b:1', '2 r:b:1 w:c:1', '3 r:c:1 r:x:1'],
        padding,
      );
      const { violatedLevels } = judgeRegisters(recordingOfOps(ops), {
        requestedLevel,
        budget: new Budget({ work: 1e9 }),
        otherLevels: 'brief',
      });
      return violatedLevels.get('causal')!.part?.transactions;
    };
    expect(partFor(100)).toEqual([100, 101, 102, 103]);
    expect(partFor(1)).toBeUndefined();
  },
);

test('a window does not separate transactions that overlap in the execution', () => {
  // The last transaction must precede the second. A window of those two alone would hide that they disagree on y.
  const history = new RegisterHistory(recordingOf('0 w:y:1; 1 r:y w:x:1; 2 r:y:1 r:x w:x:2'));
  const windows = new Windows(history, Int32Array.of(0, 2, 1, 3, 4, 5), new Set([2]), Infinity);
  expect(windows.decide(['snapshot', 'none'], budget)).toMatchObject({ kind: 'forced' });
});

test.each([
  ['0 w:x:1; 1 w:x:2; 1 r:x:1', true],
  ['0 w:x:1; 1 w:x:2; 1 r:x:1; 2 w:y:1; 3 w:y:1; 4 r:y:1', false],
  ['0 w:x:1; 1 w:x:2; 1 r:x:1; 2 r:y:9', false],
])('windows need a single source for each read: %s', (transactions, hasWindows) => {
  const history = new RegisterHistory(recordingOf(transactions));
  const proof = decideIsolationLevel(history, 'serial', 'time', budget);
  expect(
    proof !== 'holds' && findWindows(history, ['serial', 'time'], proof, budget, Infinity) !== undefined,
  ).toBe(hasWindows);
});

test.each([
  [1, true],
  [2, false],
])(
  'a second search follows only if the first found no more violations than were known: %i',
  (count, hasWindows) => {
    // The read of a future value closes a cycle at once, and so hides the stale reads, which need deductions.
    const staleReads = ['x', 'y'].slice(0, count).map((key) => `0 w:${key}:1; 0 w:${key}:2; 0 r:${key}:1`);
    const history = new RegisterHistory(recordingOf(['0 r:z:1; 0 w:z:1', ...staleReads].join('; ')));
    const proof = decideIsolationLevel(history, 'serial', 'time', budget);
    expect(
      proof !== 'holds' && findWindows(history, ['serial', 'time'], proof, budget, Infinity) !== undefined,
    ).toBe(hasWindows);
  },
);
