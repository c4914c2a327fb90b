import { register } from 'porcupine-ts';
import { expect, test } from 'vitest';
import { checkersByName, type CheckerName } from '../../../../checkers/catalogue.ts';
import { NodeCrashChecker } from '../../../../checkers/run/crashes/nodes.ts';
import { RecoveryChecker } from '../../../../checkers/run/recovery.ts';
import type { Op } from '../../../../history/op.ts';
import { historyOf } from '../testing/explained.ts';
import { CheckExplainer } from './index.ts';

const CRASH_OPS: readonly Partial<Op>[] = [
  { type: 'invoke', f: 'crash.start' },
  { type: 'ok', f: 'crash.start', value: { targets: ['n1'] } },
  { type: 'invoke', f: 'crash.stop' },
  { type: 'ok', f: 'crash.stop' },
].map((op) => ({ ...op, process: 'nemesis-0' }) as Partial<Op>);

/** Joins two parts of a history with a crash of n1 and the mark of the final reads. */
async function judgeAroundCrash(name: CheckerName, before: string, after: string): Promise<string> {
  const [first, second] = [before, after].map((text) => historyOf(text.split('; ')));
  const mark = { process: 'runner', type: 'info', f: 'final-reads' };
  const ops = [...first!, ...CRASH_OPS, mark, ...second!].map(
    (op, index) => ({ ...op, index, time: index * 1e7, ...(op.type === 'ok' && { node: 'n1' }) }) as Op,
  );
  const checker = checkersByName[name].make({ model: undefined, timeout: 60_000 });
  for (const op of ops) checker.push(op);
  const result = await checker.finish();
  if (result.verdict !== 'invalid') return result.verdict;
  const explainer = new CheckExplainer(result);
  for (const op of ops) explainer.push(op);
  const { pattern, sentences } = explainer.finish();
  return [pattern, ...sentences].join('\n');
}

const APPEND_TRANSACTION = '0 txn [["append","x",1]]; 0 ok [["append","x",1]]';
const readTransaction = (list: string): string => `1 txn [["r","x",null]]; 1 ok [["r","x",${list}]]`;

test.each(['set', 'set-full'] as const)(
  'the explanation of the check %s lists the lost elements',
  async (name) => {
    expect(
      (await judgeAroundCrash(name, '0 add 1; 0 ok; 0 add 2; 0 ok; 0 add 3; 0 ok', '1 read; 1 ok [1]')).split(
        '\n',
      ),
    ).toEqual([
      'lost element',
      '2 acknowledged elements are lost: 2 and 3.',
      "They were acknowledged by n1 from 0.030 s to 0.050 s, starting with process 0's add of 2 (op 2).",
      "The last read lacks all of them: process 1's read (op 11), answered by n1 at 0.120 s.",
      'n1 had been killed by 0.070 s and was started again at 0.080 s.',
    ]);
  },
);

test.each<[CheckerName, string, string, RegExp]>([
  [
    'set',
    '0 add 1; 0 fail timeout',
    '1 read; 1 ok [1]',
    /^dirty read\n.*\n.*\(op 0\), was reported as `fail`/,
  ],
  ['set-full', '0 add 1; 0 ok', '1 read; 1 ok [1,1]', /^duplicate element\n.*contains 1 twice/],
  ['set-full', '0 add 1; 0 ok', '1 read; 1 ok [1,7]', /^phantom element\n.*\n7 was never added/],
  [
    'total-queue',
    '0 enqueue 1; 0 ok',
    '1 drain; 1 ok []',
    /^lost element\n1 acknowledged element is lost: 1\./,
  ],
  [
    'unique-ids',
    '0 generate; 0 ok 7',
    '1 generate; 1 ok 7',
    /^duplicate id\n[^]*\(op 0\) returned 7[^]*\(op 7\) returned 7/,
  ],
  [
    'counter',
    '0 add 2; 0 ok',
    '1 read; 1 ok 0',
    /^impossible count\n[^]*\(op 7\), answered by n1 .* returned 0\.[^]*exactly 2/,
  ],
  [
    'durability',
    APPEND_TRANSACTION,
    readTransaction('[]'),
    /^lost append\n1 acknowledged append is lost: 1 in x\.[^]*n1 had been killed/,
  ],
  ['durability', APPEND_TRANSACTION, `${readTransaction('[]')}; ${readTransaction('[1]')}`, /^valid$/],
  ['durability', '0 txn [["append","x",1]]; 0 info', readTransaction('[]'), /^valid$/],
])(
  'the check %s explains an anomaly across a crash only if there is one (before: "%s"; after: "%s")',
  async (name, before, after, expected) => {
    expect(await judgeAroundCrash(name, before, after)).toMatch(expected);
  },
);

function explainRun(
  checker: RecoveryChecker | NodeCrashChecker,
  lines: readonly Partial<Op>[],
): readonly string[] {
  const ops = lines.map(
    (op, index) => ({ node: 'n1', type: 'info', ...op, index, time: (index + 1) * 1e7 }) as Op,
  );
  for (const op of ops) checker.push(op);
  const explainer = new CheckExplainer(checker.finish());
  for (const op of ops) explainer.push(op);
  const { pattern, sentences } = explainer.finish();
  return [pattern, ...sentences];
}

test('the explanation of stuck writes has the last success, the next failure on its node and the faults', () => {
  const refusal = historyOf(['1 add 2', '1 fail follower']).map((op) => ({ ...op, node: 'n2' }));
  expect(
    explainRun(new RecoveryChecker(), [
      ...historyOf(['0 add 1', '0 ok']),
      ...CRASH_OPS,
      ...refusal,
      ...historyOf(['0 add 3', '0 info timeout', '2 add 4', '2 info timeout']),
      { process: 'runner', f: 'final-reads' },
      ...historyOf(['1 read', '1 ok [1]']),
      { process: 'runner', f: 'final-write', value: { f: 'add', outcome: 'info' } },
      { process: 'runner', f: 'stuck', value: { within: 60_000 } },
    ]),
  ).toEqual([
    'writes stuck',
    "Process 0's add of 1 (op 0) was acknowledged on n1 at 0.020 s. The workload had no later successful add.",
    "Process 0's add of 3 (op 8) ended with an unknown outcome (timeout) on n1 at 0.100 s.",
    'n1 had been killed by 0.040 s and was started again at 0.050 s.',
  ]);
});

test.each([
  ['forget', true],
  ['stall', false],
])('a stall after a partition with the mode %s advises a longer wait: %s', (mode, isAdvised) => {
  const partition = CRASH_OPS.map((op, nth) => ({
    ...op,
    f: op.f!.replace('crash', 'partition'),
    ...(nth === 0 && { value: { mode } }),
  }));
  const sentences = explainRun(new RecoveryChecker(), [
    ...historyOf(['0 add 1', '0 ok']),
    ...partition,
    ...historyOf(['0 add 3', '0 info timeout']),
    { process: 'runner', f: 'final-write', value: { f: 'add', outcome: 'info' } },
    { process: 'runner', f: 'stuck', value: { within: 60_000 } },
  ]);
  expect(sentences.join().includes('raise `settle`')).toBe(isAdvised);
});

test('the explanation of a crash has its time and the earlier faults of its node, but no later one', () => {
  const exit = { process: 'host', f: 'node.exited', error: 'it was killed by SIGSEGV' } as const;
  expect(
    explainRun(new NodeCrashChecker(), [...CRASH_OPS, ...historyOf(['0 add 1', '0 ok']), exit, ...CRASH_OPS]),
  ).toEqual([
    'crash',
    'n1 exited at 0.070 s.',
    'n1 had been killed by 0.020 s and was started again at 0.030 s.',
  ]);
});

test('the explanation of a crash omits an earlier exit that the machine caused on another node', () => {
  const exit = (node: string, signal: string) =>
    ({ process: 'host', f: 'node.exited', node, error: `it was killed by ${signal}` }) as const;
  const lines = [...historyOf(['0 add 1', '0 ok']), exit('n2', 'SIGKILL'), exit('n1', 'SIGSEGV')];
  expect(explainRun(new NodeCrashChecker(), lines)).toEqual(['crash', 'n1 exited at 0.040 s.']);
});

test.each([
  ['on its key', '0 write @x 1; 0 ok', 'write of 1 (op 0) to key "x"'],
  ['on any key, if there is none on its own', '1 write @z 1; 1 ok', 'write of 2 (op 2) to key "y"'],
])(
  'a result that is not sequentially consistent follows the last write of its process %s',
  async (_, first, write) => {
    const ops = historyOf(
      `${first}; 0 write @y 2; 0 ok; 0 write @y 3; 0 fail; 0 read @x; 0 ok 9; 0 write @y 4; 0 ok`.split('; '),
    );
    const checker = checkersByName.sequential.make({ model: register(), timeout: 60_000 });
    for (const op of ops) checker.push(op);
    const explainer = new CheckExplainer(await checker.finish());
    for (const op of ops) explainer.push(op);
    expect(explainer.finish().sentences).toContain(`It comes after process 0's ${write}.`);
  },
);
