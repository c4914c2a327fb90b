/** @module-tag deep */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { CheckerName } from '../../../checkers/catalogue.ts';
import { simulate } from '../../../checkers/transactions/testing/store.ts';
import type { Entry } from '../../../history/recorder.ts';
import { HistoryWriter } from '../../../history/writer.ts';
import type { Explanation } from '../explain/index.ts';
import type { SeenViolation, OnlineThreadProgress } from './online-protocol.ts';
import { OnlineThread } from './online-thread.ts';

let folder: string;
beforeEach(() => (folder = mkdtempSync(join(tmpdir(), 'watch-'))));
afterEach(() => rmSync(folder, { recursive: true }));

/** Appends these entries to a history, and returns what the online checker reports. */
async function checkOnline(
  workload: string,
  entries: readonly Entry[],
  checks: readonly CheckerName[] = ['linearizable'],
): Promise<{ violation: SeenViolation } | { failure: string }> {
  const file = join(folder, 'history.jsonl');
  let watch: OnlineThread | undefined;
  let clock = 0;
  const history = new HistoryWriter(
    file,
    () => clock++,
    (error) => {
      throw error;
    },
    (bytes) => watch?.onAppended(bytes),
  );
  try {
    return await new Promise((resolve, reject) => {
      watch = new OnlineThread(
        { file, workload: { name: workload }, system: 'raft-kv', checks },
        {
          onViolation: (violation) => resolve({ violation }),
          onLost: (reason) => reject(new Error(reason)),
          onFailure: ({ message }) => resolve({ failure: message }),
        },
      );
      for (const entry of entries) history.record(entry);
    });
  } finally {
    history.close();
    await watch?.close();
  }
}

const put = (type: 'invoke' | 'ok', value: string): Entry => {
  return { process: 0, type, f: 'put', key: 'k', value };
};
const get = (type: 'invoke' | 'ok', value?: string): Entry => ({
  process: 1,
  type,
  f: 'get',
  key: 'k',
  value,
});

test('a violation is reported while the history is still being written', async () => {
  const rounds = Array.from({ length: 100 }, (_, i) => String(i)).flatMap((value) => [
    put('invoke', value),
    put('ok', value),
    get('invoke'),
    get('ok', value === '10' ? '8' : value),
  ]);
  expect(await checkOnline('kv', rounds)).toEqual({
    violation: { checker: 'linearizable', key: 'k', index: 42, description: 'get k → "8"' },
  });
});

test('a crash of the online checker is reported', async () => {
  expect(await checkOnline('kv', [put('ok', 'never invoked')])).toEqual({
    failure: expect.stringContaining('completes an operation that it did not invoke') as string,
  });
});

test('the online checker also reports a violated invariant, if the plan checks invariants', async () => {
  const leads = (node: string): Entry => ({
    process: 'host',
    type: 'info',
    f: 'node.status',
    node,
    value: {
      state: 'up',
      role: 'leader',
      term: 3,
      leader: node,
      logEnd: 0,
      commit: 0,
      applied: 0,
      facts: { led: [3] },
    },
  });
  const entries = [put('invoke', '1'), leads('n1'), put('ok', '1'), leads('n2')];
  const violation = {
    checker: 'invariants',
    key: '',
    index: 3,
    description: 'one-leader-a-term: n1 and n2 both led term 3',
  };
  expect(await checkOnline('kv', entries, ['linearizable', 'invariants'])).toEqual({ violation });
});

test('the online checker reports its progress and explains a violation on request', async () => {
  const file = join(folder, 'history.jsonl');
  const entries = ['a', 'b', 'c'].flatMap((value, round) => [
    put('invoke', value),
    put('ok', value),
    { ...get('invoke'), key: 'other' },
    { ...get('ok'), key: 'other', value: null },
    ...(round === 2 ? [get('invoke'), get('ok', 'a')] : []),
  ]);
  const progress: OnlineThreadProgress[] = [];
  let watch: OnlineThread | undefined;
  let clock = 0;
  const history = new HistoryWriter(
    file,
    () => 1e6 * clock++,
    (error) => {
      throw error;
    },
    (bytes) => watch?.onAppended(bytes),
  );
  const explanation = await new Promise<Explanation>((resolve, reject) => {
    watch = new OnlineThread(
      { file, workload: { name: 'kv' }, system: 'raft-kv', checks: ['linearizable'], tells: true },
      {
        onViolation: () => {},
        onLost: (reason) => reject(new Error(reason)),
        onFailure: reject,
        onProgress: (update) => progress.push(update),
        onExplained: resolve,
      },
    );
    for (const entry of entries) history.record(entry);
  });
  history.close();
  await watch?.close();
  expect(progress.at(-1)).toEqual({ op: 13, keys: 2, explained: 1, undecided: 0 });
  expect(explanation.pattern).toBe('stale read');
  expect(explanation.sentences.join(' ')).toContain('read "a"');
});

test('the online checker reports transactions that violate their level, with the proof', async () => {
  const entries = simulate({
    transactions: 1000,
    objectType: 'lists',
    isolation: 'read-committed',
    activeKeys: 3,
  }).map(({ process, type, f, value }): Entry => ({ process, type, f, value }));
  const found = await checkOnline('list-append', entries, ['transactions']);
  const { violation } = found as { violation: SeenViolation };
  expect(violation.description).toMatch(/: the transactions are not strict-serializable$/);
  expect(violation.explanation!.sentences[0]).toMatch(/T1/);
  expect(violation.explanation!.sentences.at(-1)).toMatch(/^T\d+, process \d+ \(op \d+ – \d+, .*\): /);
  expect(violation.explanation!.sentences.length).toBeGreaterThan(1);
});
