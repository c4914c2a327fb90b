/** The client and the `kafka` workload against nodes that are plain functions. */
import { expect, test } from 'vitest';
import { MessageLogChecker } from '../../../../checkers/objects/logs.ts';
import { runCheckerOnHistory } from '../../../../checkers/testing/judge.ts';
import { integerJson, parseInteger } from '../../../../history/numbers.ts';
import type { Op } from '../../../../history/op.ts';
import { createRandom } from '../../../../nemesis/random.ts';
import type { ClientEnv, Completion, Invocation, Json } from '../../../../systems/contract.ts';
import { kafka } from '../../../../workloads/maelstrom/kafka.ts';
import type { MessageBody } from '../../../hosts/stdio/message.ts';
import { MaelstromClient } from './client.ts';

/** Each request takes 900 ms of the client's time. */
function connect(node: (request: MessageBody) => MessageBody): (invocation: Invocation) => Completion {
  let now = 0;
  const request: ClientEnv['request'] = (_node, body, timeout, done) => {
    now += 900;
    if (timeout < 900) return done({ kind: 'no-answer', why: 'timeout' });
    done({
      kind: 'reply',
      body: { type: `${String((body as MessageBody)['type'])}_ok`, ...node(body as MessageBody) },
    });
  };
  const client = new MaelstromClient({
    nodes: ['n0'],
    now: () => now,
    after: () => () => {},
    random: () => 0,
    request,
  });
  return (invocation) => {
    let result: Completion | undefined;
    client.invoke(invocation, 1000, (completion) => (result = completion));
    return result!;
  };
}

test.each<[Invocation, MessageBody, Json]>([
  [{ f: 'read-messages' }, { messages: null }, []],
  [{ f: 'read-elements' }, { value: null }, []],
  [{ f: 'assign', value: ['k1'] }, { offsets: null }, { k1: 0 }],
  [
    { f: 'assign', value: ['k1', 'k2', 'k3'] },
    { offsets: { 1: null, 2: -1, 3: 4 } },
    { k1: 0, k2: 0, k3: 4 },
  ],
  [{ f: 'poll' }, { msgs: null }, {}],
  [{ f: 'poll' }, { msgs: { 1: null } }, { k1: [] }],
])(
  'the Maelstrom client reads null in a reply as an empty collection or offset 0 (operation %j, reply %j)',
  (invocation, response, value) => {
    expect(connect(() => response)(invocation)).toEqual({ type: 'ok', value, node: 'n0' });
  },
);

test.each<[Invocation, MessageBody]>([
  [{ f: 'read-messages' }, {}],
  [{ f: 'generate' }, { id: null }],
  [{ f: 'read-sum' }, { value: { '#int': '18446744073709551615' } }],
  [{ f: 'send', key: 'k1', value: 1 }, { offset: '0' }],
  [{ f: 'assign', value: ['k1'] }, { offsets: [0] }],
  [{ f: 'poll' }, { msgs: { 1: [5] } }],
  [{ f: 'txn', value: [['r', 1, null]] }, { txn: null }],
])(
  'the Maelstrom client reports a reply with a missing or mistyped field as a wrong answer (operation %j, reply %j)',
  (invocation, response) => {
    const { error } = connect(() => response)(invocation);
    expect(error).toMatch(/^wrong answer/);
    expect(error).not.toContain('#int');
  },
);

/** A correct node: it uses nanosecond timestamps as offsets, and returns one message per poll. `loses` drops one message. */
function runKafka(loses: number | undefined): {
  readonly verdict: string;
  readonly lengths: readonly number[];
} {
  const logs = new Map<string, [bigint, Json][]>();
  let clock = 1_700_000_000_000_000_001n;
  const invoke = connect(({ type, key, msg = null, offsets }): MessageBody => {
    if (type === 'send') {
      expect(key).toMatch(/^\d+$/);
      if (msg !== loses) logs.set(key as string, [...(logs.get(key as string) ?? []), [clock, msg]]);
      return { offset: integerJson((clock += 3n) - 3n) };
    }
    if (type === 'commit_offsets') expect(offsets).not.toEqual({});
    if (type !== 'poll') return { offsets: null };
    const msgs = Object.entries(offsets as MessageBody).map(([polled, from]): [string, Json] => {
      const next = logs.get(polled)?.find(([offset]) => offset >= parseInteger(from)!);
      return [polled, next === undefined ? null : [[integerJson(next[0]), next[1]]]];
    });
    return { msgs: Object.fromEntries(msgs) };
  });
  const generator = kafka.generator({ keys: 2, ops: kafka.functions, writesPerKey: 5 }, createRandom(1));
  const history: Op[] = [];
  const run = (invocation: Invocation): void => {
    const completion = invoke(invocation);
    for (const op of [
      { ...invocation, type: 'invoke' as const },
      { ...invocation, ...completion },
    ])
      history.push({ index: history.length, time: 0, process: 0, ...op });
    generator.completed!(invocation, completion);
  };
  for (let count = 0; count < 300; count++) run(generator.next(0));
  generator.final().forEach(run);
  expect(history.filter(({ type }) => type === 'fail' || type === 'info')).toEqual([]);
  return {
    verdict: runCheckerOnHistory(new MessageLogChecker(), history).verdict,
    lengths: [...logs.values()].map(({ length }) => length),
  };
}

test('the kafka workload moves on to new keys when keys are full, and passes a correct node', () => {
  const { verdict, lengths } = runKafka(undefined);
  expect(verdict).toBe('valid');
  expect(Math.max(...lengths)).toBe(5);
});

test.each([1, 7, 60])('the kafka workload detects the loss of message %d', (message) => {
  expect(runKafka(message).verdict).toBe('invalid');
});
