import { spawnSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import type { NodeEnd } from '../../../../checkers/run/crashes/nodes.ts';
import type { Fault } from '../../../../checkers/run/faults.ts';
import type { LoggedRequest } from '../../../../nemesis/moments/requests.ts';
import { exceptionOf, parseExceptionStack } from './exception-stack.ts';
import { mayBeUnrelated, mostSuspectFirst, serviceFacts } from './index.ts';
import { sentencesOf } from '../../story/wording.ts';
import { findInterruptions, type Interruption } from './interruptions.ts';

const textOf = (one: Interruption): string => sentencesOf({ kind: 'interrupted', ...one })[0]!.text;

describe('interrupted requests', () => {
  const request = (
    seconds: number,
    name: string,
    content: number,
    more: Partial<LoggedRequest> = {},
  ): LoggedRequest => ({
    node: 'app',
    peer: 'db',
    connection: Math.floor(seconds / 3),
    content,
    name,
    size: name.includes(' ') ? 50 : 12,
    sent: seconds * 1e9,
    at: seconds * 1e9,
    outcome: 'answered',
    ...more,
  });
  const fault = (name: string, node: string): Fault =>
    ({
      name,
      targets: [node],
      from: 2e9,
      endTime: 2.5e9,
      outcome: 'stopped',
      evidence: null,
    }) as Partial<Fault> as Fault;

  test('a lost reply is blamed on the partition that cut its connection', () => {
    const cuts = ['other', 'app'].map((node): Fault => ({
      ...fault('partition', node),
      links: [['db', node]],
    }));
    const [found] = findInterruptions([request(2, 'COMMIT', 2, { outcome: 'reply-lost' })], cuts);
    expect(found!.faults).toEqual([cuts[1]]);
  });

  test.each([
    [0, [1e9, 2e9]],
    [1.5e9, [2e9]],
    [3e9, [1e9, 2e9]],
  ])('for an operation that began at %d ns, the story has the interruptions at %j', (from, times) => {
    const lost = [1, 2].map((seconds) => request(seconds, 'INSERT a', seconds, { outcome: 'reply-lost' }));
    const interruptions = findInterruptions(lost, [{ ...fault('partition', 'app'), from: 0 }]);
    const check = { checker: 'set-full', verdict: 'invalid', summary: '', details: null } as never;
    const facts = serviceFacts('', check, { from: 0, endTime: 5e9 }, interruptions, [{ from, endTime: 4e9 }]);
    expect(facts).toMatchObject(times.map((time) => ({ time })));
  });

  const describeCommit = (
    outcome: LoggedRequest['outcome'],
    faults: readonly Fault[],
    nextContent = 1,
  ): readonly string[] =>
    findInterruptions(
      [
        request(0, 'BEGIN', 0),
        request(1, 'INSERT a', 1),
        request(2, 'COMMIT', 2, { outcome }),
        request(3, 'BEGIN', 0),
        request(4, 'INSERT a', nextContent),
      ],
      faults,
    ).map(textOf);

  test.each([
    ['reply-lost', 'partition', 'db', '; it arrived, but the reply was lost during a partition'],
    ['lost', 'partition', 'db', ', but it was lost during a partition'],
    ['arrived', 'crash', 'db', ', and db was killed before it replied'],
    ['answered', 'crash', 'app', ', and was killed before its next request'],
  ] as const)('%s at a %s of %s', (outcome, name, node, event) => {
    expect(describeCommit(outcome, [fault(name, node)])).toEqual([
      `app sent \`COMMIT\` to db at 2.000 s${event}; at 4.000 s, app sent the same \`INSERT a\` again.`,
    ]);
  });

  test('a second retry is recognized', () => {
    const requests = [
      request(0, 'INSERT a', 1, { connection: 9, outcome: 'lost' }),
      request(1, 'BEGIN', 0),
      request(1, 'INSERT a', 1),
      request(2, 'COMMIT', 2, { outcome: 'reply-lost' }),
      request(4, 'INSERT a', 1),
    ];
    expect(findInterruptions(requests, [fault('partition', 'db')])[0]!.repeats).toEqual([requests[4]]);
  });

  test('a request with other bytes is not the same', () => {
    expect(describeCommit('reply-lost', [fault('partition', 'db')], 9)[0]).toContain(
      'went on with `BEGIN` and `INSERT a`',
    );
  });

  test('a request that was answered at once did not wait for a fault', () => {
    const requests = [request(2.2, 'INSERT a', 1), request(2.3, 'INSERT a', 1)];
    const sentencesAt = (at: number) =>
      findInterruptions([{ ...requests[0]!, at }, requests[1]!], [fault('pause', 'db')]).map(textOf);
    expect(sentencesAt(2.2e9)).toEqual([]);
    expect(sentencesAt(2.5e9)[0]).toContain('the reply came only at 2.500 s');
  });

  test('a write that was done twice comes before an earlier write, and both before reads and logins', () => {
    const lost = { outcome: 'reply-lost' } as const;
    const requests = [
      request(2, 'user postgres', 1, lost),
      request(2.01, 'LRANGE done', 2, lost),
      request(2.02, 'ZADD jobs', 3, { ...lost, connection: 7 }),
      request(2.4, 'RPUSH done', 4, { ...lost, connection: 8 }),
      request(2.45, 'POST charges', 5, { ...lost, connection: 9, peer: 'provider' }),
      request(4, 'LRANGE done', 2),
      request(30, 'RPUSH done', 4),
    ];
    const all = findInterruptions(requests, [fault('partition', 'db')]);
    const firstTwo = (mayBeDuplicate: boolean, peer?: string): readonly string[] =>
      mostSuspectFirst(all, [{ from: 1.9e9, endTime: 2e9 }], { mayBeDuplicate, peer })
        .slice(0, 2)
        .map((one) => one.request.name);
    expect(firstTwo(true)).toEqual(['RPUSH done', 'ZADD jobs']);
    expect(firstTwo(true, 'provider')).toEqual(['POST charges', 'RPUSH done']);
    expect(firstTwo(false)).toEqual(['ZADD jobs', 'RPUSH done']);
  });

  test('nothing is interrupted without a fault, or by one that missed it', () => {
    expect(describeCommit('reply-lost', [])).toEqual([]);
    expect(describeCommit('answered', [fault('partition', 'db'), fault('crash', 'other')])).toEqual([]);
  });
});

describe('the stack of an exception', () => {
  const stackOf = (program: string, ...args: string[]) =>
    parseExceptionStack(spawnSync(program, args, { encoding: 'utf8' }).stderr.split('\n'));

  test('is that of the uncaught one in Node.js', { tags: ['deep'] }, () => {
    const handled = 'console.error(new Error("handled"));\n';
    expect(
      stackOf(process.execPath, '-e', `${handled}function pay() { throw new Error("no"); } pay();`)[0],
    ).toMatchObject({ function: 'pay', line: 2 });
    expect(stackOf(process.execPath, '-e', `${handled}process.exit(1);`)).toEqual([]);
  });

  test.runIf(spawnSync('python3', ['-V']).status === 0)(
    'has the innermost frame first in Python',
    { tags: ['deep'] },
    () => {
      expect(stackOf('python3', '-c', 'def pay(): 1 / 0\npay()')).toMatchObject([
        { function: 'pay', line: 1 },
        { line: 2 },
      ]);
    },
  );
});

test("a request that precedes the finding's operation is not left to look like its cause", () => {
  const operation = { from: 5, endTime: 6 };

  expect(mayBeUnrelated([{ time: 4 }], 1, [operation])).toBe(true);
  expect(mayBeUnrelated([{ time: 7 }], 1, [operation])).toBe(false);
});

test.each([
  ['node:internal/deps/undici/undici', true],
  ['server.js', false],
])('an exception from %s alone gets advice on finding its line: %s', (file, hasAdvice) => {
  const exit = { stack: [{ file, line: 1 }] } as Partial<NodeEnd> as NodeEnd;
  expect(
    exceptionOf('.', exit)
      .flatMap(sentencesOf)
      .some(({ text }) => text.includes('not awaited')),
  ).toBe(hasAdvice);
});
