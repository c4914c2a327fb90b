import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { FinalSumChecker } from '../../../../checkers/objects/final-sum.ts';
import { runCheckerOnHistory } from '../../../../checkers/testing/judge.ts';
import { parseOps } from '../../../../checkers/testing/ops.ts';
import { explainFile, type Explanation } from '../index.ts';

let folder: string;
beforeEach(() => (folder = mkdtempSync(join(tmpdir(), 'faultline-updates-'))));
afterEach(() => rmSync(folder, { recursive: true }));

const HISTORY = parseOps(`
  10  0      invoke add 1
  11  1      invoke add 2
  20  0      ok     add 1 @n0
  21  1      ok     add 2 @n1
  100 runner info   final-reads
  101 1      invoke read @n0
  102 1      ok     read 2 @n0`);

/** Returns the explanation for these messages, each given as time in ms, sender, receiver and body. */
async function explainMessages(
  messages: readonly (readonly [number, string, string, object])[],
): Promise<unknown> {
  const file = join(folder, 'history.jsonl');
  writeFileSync(file, HISTORY.map((op) => `${JSON.stringify(op)}\n`).join(''));
  const lines = messages.map(([ms, src, dest, body]) =>
    JSON.stringify({ sent: ms * 1e6, at: ms * 1e6, fate: 'ok', message: { src, dest, body } }),
  );
  writeFileSync(join(folder, 'messages.jsonl'), lines.join('\n'));
  return (await explainFile(file, [runCheckerOnHistory(new FinalSumChecker(), HISTORY)])) satisfies
    | Explanation
    | undefined;
}

test('a counter that is too low is explained by an update that another node overwrote without reading it', async () => {
  expect(
    await explainMessages([
      [11, 'n0', 'seq-kv', { type: 'read', key: 'all', msg_id: 1 }],
      [11, 'seq-kv', 'n0', { type: 'read_ok', value: 0, in_reply_to: 1 }],
      [12, 'n1', 'seq-kv', { type: 'read', key: 'all', msg_id: 1 }],
      [12, 'seq-kv', 'n1', { type: 'read_ok', value: 0, in_reply_to: 1 }],
      [13, 'n0', 'seq-kv', { type: 'write', key: 'all', value: 1, msg_id: 2 }],
      [14, 'n1', 'seq-kv', { type: 'write', key: 'all', value: 2, msg_id: 2 }],
    ]),
  ).toMatchObject({
    pattern: 'lost update',
    sentences: expect.arrayContaining([
      'n1 read 0 from "all" in seq-kv at 0.012 s and wrote 2 there at 0.014 s: that replaced the 1 that n0 had written at 0.013 s.',
    ]),
  });
});

test('no lost update is reported for a node that writes only its own key or has read what it replaces', async () => {
  expect(
    await explainMessages([
      [11, 'n0', 'seq-kv', { type: 'read', key: 'n0', msg_id: 1 }],
      [11, 'seq-kv', 'n0', { type: 'read_ok', value: 0, in_reply_to: 1 }],
      [12, 'n0', 'seq-kv', { type: 'write', key: 'n0', value: 1, msg_id: 2 }],
      [13, 'n0', 'seq-kv', { type: 'write', key: 'n0', value: 2, msg_id: 3 }],
      [14, 'n1', 'seq-kv', { type: 'read', key: 'n0', msg_id: 1 }],
      [14, 'seq-kv', 'n1', { type: 'read_ok', value: 2, in_reply_to: 1 }],
      [15, 'n1', 'seq-kv', { type: 'write', key: 'n0', value: 4, msg_id: 2 }],
    ]),
  ).toMatchObject({ pattern: 'wrong final sum' });
});
