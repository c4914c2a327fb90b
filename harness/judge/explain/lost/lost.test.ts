import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { ConvergenceChecker } from '../../../../checkers/objects/convergence.ts';
import { runCheckerOnHistory } from '../../../../checkers/testing/judge.ts';
import { parseOps } from '../../../../checkers/testing/ops.ts';
import { explainFile } from '../index.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'faultline-lost-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

const HISTORY = parseOps(`
  10  0         invoke add 1
  11  0         ok     add 1 @n0
  15  nemesis-0 invoke partition.start {"about":"n1 | n0 n2"}
  15  nemesis-0 ok     partition.start {"targets":["n1"],"about":"n1 | n0 n2"}
  20  0         invoke add 2
  21  0         ok     add 2 @n0
  30  0         invoke add 3
  31  0         ok     add 3 @n0
  60  nemesis-1 invoke crash.start {}
  60  nemesis-1 ok     crash.start {"targets":["n2"]}
  100 runner    info   final-reads
  101 1         invoke read @n0
  102 1         ok     read [1,2,3] @n0
  103 1         invoke read @n1
  104 1         ok     read [1] @n1
  105 1         invoke read @n2
  106 1         ok     read [2,2] @n2`);

/** Returns a recorded gossip message. Its `round` field can equal an element's value, but is not an element. */
const message = (ms: number, fate: string, dest: string, value: number, round: number) => {
  const body = { type: 'gossip', round, seen: [value] };
  return JSON.stringify({ sent: ms * 1e6, at: (ms + 1) * 1e6, fate, message: { src: 'n0', dest, body } });
};
const MESSAGES = [
  message(11, 'ok', 'n1', 1, 1),
  message(11, 'ok', 'n2', 1, 2),
  message(21, 'cut', 'n1', 2, 3),
  message(21, 'ok', 'n2', 2, 4),
  '{"sent":1',
];

test('the explanation of a lost element traces its path between nodes using only recorded messages', async () => {
  const file = join(folder, 'history.jsonl');
  writeFileSync(file, HISTORY.map((op) => `${JSON.stringify(op)}\n`).join(''));
  writeFileSync(join(folder, 'messages.jsonl'), MESSAGES.join('\n'));
  const result = runCheckerOnHistory(new ConvergenceChecker(), HISTORY);
  expect(result.summary).toBe('3 of 3 elements lost: 1 never reached n2, …');
  expect(await explainFile(file, [result])).toMatchObject({
    pattern: 'lost element',
    sentences: [
      '1, acknowledged by n0 at 0.011 s, is missing on n2.',
      '2, acknowledged by n0 at 0.021 s, is missing on n1.',
      '3, acknowledged by n0 at 0.031 s, is missing on n1, n2.',
      'The last read of n2 (op 15) lacks 1.',
      'No node sent 3 to n1 or n2.',
      '1 arrived at n2 from n0 at 0.012 s, but its last read does not contain it.',
      'n1 was cut off from 0.015 s on (n1 | n0 n2).',
      'n0 sent 2 to n1 at 0.021 s into a partition, and did not send it again.',
      'n2 had been killed by 0.060 s.',
    ],
  });
});

test.each([
  [90, 'arrived at n1 from n0 at 0.091 s, but its last read does not contain it'],
  [102.5, 'after its last read began at 0.103 s'],
  [110, 'arrived at n1 from n0 at 0.111 s, after its last read ended at 0.104 s'],
])(
  'the explanation of a lost element says whether a message sent at %d ms arrived before the last read',
  async (ms, sentence) => {
    const file = join(folder, 'history.jsonl');
    writeFileSync(file, HISTORY.map((op) => `${JSON.stringify(op)}\n`).join(''));
    writeFileSync(join(folder, 'messages.jsonl'), message(ms, 'ok', 'n1', 2, 4));
    const explanation = await explainFile(file, [runCheckerOnHistory(new ConvergenceChecker(), HISTORY)]);
    expect(explanation?.sentences.join('\n')).toContain(sentence);
  },
);

test('the explanation names the power loss in which a node lost an element', async () => {
  const file = join(folder, 'history.jsonl');
  const history = HISTORY.map((op) => ({ ...op, f: op.f.replace('crash', 'power-loss') }));
  writeFileSync(file, history.map((op) => `${JSON.stringify(op)}\n`).join(''));
  writeFileSync(join(folder, 'messages.jsonl'), MESSAGES.join('\n'));
  const explanation = await explainFile(file, [runCheckerOnHistory(new ConvergenceChecker(), history)]);
  expect(explanation?.sentences.at(-1)).toMatch(/^n2 .*power.* 0\.060 s/);
});

test("the runner's final write does not hide the field that carries the elements", async () => {
  const file = join(folder, 'history.jsonl');
  const value = { f: 'add', outcome: 'ok', attempts: 1 };
  const history = [
    ...HISTORY,
    { index: HISTORY.length, time: 2e8, process: 'runner', type: 'info', f: 'final-write', value },
  ];
  writeFileSync(file, history.map((op) => `${JSON.stringify(op)}\n`).join(''));
  writeFileSync(
    join(folder, 'messages.jsonl'),
    [message(21, 'cut', 'n1', 2, 3), message(190, 'ok', 'n1', 4, 9)].join('\n'),
  );
  const explanation = await explainFile(file, [runCheckerOnHistory(new ConvergenceChecker(), HISTORY)]);
  expect(explanation!.sentences.join()).toContain('n0 sent 2 to n1 at 0.021 s');
});
