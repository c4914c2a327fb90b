/** @module-tag deep */
import { expect, test } from 'vitest';
import type { SentStatement } from '../../../systems/contract.ts';
import type { Connection, Result } from '../../../systems/programs/sql/dialect.ts';
import { postgres } from '../../../systems/programs/sql/postgres/index.ts';
import { playScript, type Server } from './player.ts';
import { findReproducer, type RecordedTransaction } from './reproducer.ts';

/** A database of lists at read committed, with the statements `read KEY`, `append KEY VALUE`, `lock`, `commit` and `rollback`. */
function toyServer(): Server {
  const lists = new Map<string, string[]>();
  const waiting = new Map<string, () => void>();
  let holder: string | undefined;
  let connections = 0;
  const connect = async (): Promise<Connection> => {
    const id = String(++connections);
    let pending: [string, string][] = [];
    const end = (): void => {
      pending = [];
      if (holder !== id) return;
      [holder] = waiting.keys();
      waiting.get(holder!)?.();
      waiting.delete(holder!);
    };
    const query = async (text: string): Promise<Result> => {
      const [verb, key = '', value = ''] = text.split(' ');
      if (verb === 'waiting') return { count: Number(waiting.has(key)) };
      if (verb === 'read') return { count: 1, rows: (lists.get(key) ?? []).map((val) => ({ val })) };
      if (verb === 'drop') lists.clear();
      if (verb === 'append') pending.push([key, value]);
      if (verb === 'lock' && (holder ??= id) !== id)
        await new Promise<void>((resume) => waiting.set(id, resume));
      if (verb === 'commit')
        for (const [to, element] of pending) lists.set(to, [...(lists.get(to) ?? []), element]);
      if (verb === 'commit' || verb === 'rollback') end();
      return { count: 1 };
    };
    return {
      query,
      close: end,
      onClose: () => undefined,
      cancel: '',
      sessionExistsSql: '',
      isWaitingSql: `waiting ${id}`,
    };
  };
  return { dialect: postgres, connect };
}

test('an SQL script continues past a blocked statement, whose session resumes before the next step', async () => {
  const lines = ['T1 lock', 'T2 lock', 'T2 append x 2', 'T2 commit', 'T3 read x', 'T1 commit', 'T3 read x'];
  const played = await playScript(
    toyServer(),
    lines.map((line) => ({ session: line.slice(0, 2), text: line.slice(3) })),
  );
  expect(played.map(({ waited }) => waited)).toEqual([false, true, false, false, false, false, false]);
  expect([played[4]!.rows, played[6]!.rows]).toEqual([[], [['2']]]);
});

/** Each step takes one unit of time, starting at `times[i]`; the commit starts at the last time. */
function recordedTransaction(
  steps: RecordedTransaction['steps'],
  times: readonly number[],
): RecordedTransaction {
  const statements = times.map((sent, step): SentStatement => {
    const [f, key, value] = steps[step] ?? [];
    if (f === undefined) return { text: 'commit', sent, answered: sent + 1, commits: true };
    return {
      text: f === 'r' ? `read ${String(key)}` : `append ${String(key)} ${String(value)}`,
      sent,
      answered: sent + 1,
      step,
    };
  });
  return { steps, session: ['set isolation weak', 'set other'], statements };
}

const reproducerOf = (...transactions: readonly RecordedTransaction[]) =>
  findReproducer(
    toyServer(),
    ['create unused when unique_violation'],
    { level: 'serializable', anomaly: 'non-repeatable read', isOfLists: true, transactions, budget: 60_000 },
    new AbortController().signal,
  );
const READER_STEPS: RecordedTransaction['steps'] = [
  ['r', 'x', null],
  ['append', 'y', 1],
  ['r', 'x', null],
];
const WRITER_STEPS: RecordedTransaction['steps'] = [
  ['append', 'x', 2],
  ['r', 'z', null],
];

test('an SQL reproducer keeps only the statements that the anomaly needs', async () => {
  const earlier = recordedTransaction([['append', 'x', 1]], [0, 2]);
  const writer = recordedTransaction(WRITER_STEPS, [20, 22, 24]);
  const { script } = await reproducerOf(
    recordedTransaction(READER_STEPS, [10, 12, 30, 32]),
    { ...writer, statements: [{ text: 'select 1', sent: 18, answered: 19 }, ...writer.statements] },
    earlier,
  );
  expect(script?.map(({ session, text, expected }) => `${session} ${text} ${expected}`.trim())).toEqual([
    'T1 set isolation weak',
    'T1 read x no rows',
    'T2 set isolation weak',
    'T2 append x 2',
    'T2 commit',
    'T1 read x (2)',
    'T1 commit',
  ]);
});

test('there is no SQL reproducer if no order within the recorded times shows the anomaly', async () => {
  const result = await reproducerOf(
    recordedTransaction(READER_STEPS, [10, 12, 14, 16]),
    recordedTransaction(WRITER_STEPS, [20, 22, 24]),
  );
  expect(result).toEqual({ script: undefined, tries: 30 });
});
