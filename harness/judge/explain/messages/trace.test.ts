import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { Json, Op } from '../../../../history/op.ts';
import { loadCatalogue } from '../../../plan/index.ts';
import { resolvePlan } from '../../../plan/resolve.ts';
import { runPlan } from '../../../run/plan/run.ts';
import { relevantOps } from '../../../views/report/relevant-ops.ts';
import { OperationFinder } from './asked.ts';
import { drawTrace } from './diagram.ts';
import { isClient } from './recorded.ts';
import { traceOperation, type MessageTrace } from './trace.ts';

let folder: string;
beforeEach(() => (folder = mkdtempSync(join(tmpdir(), 'faultline-way-'))));
afterEach(() => rmSync(folder, { recursive: true }));

/**
 * Writes a message log. The line `10 c1 n0 {"type":"broadcast"}` is a message sent at 10 ms that arrives 1 ms later. An
 * outcome such as `cut` may precede the body.
 */
function writeMessageLog(text: string): string {
  const file = join(folder, 'messages.jsonl');
  const lines = text
    .trim()
    .split('\n')
    .map((line) => {
      const [, ms, src, dest, fate, body] = /^\s*(\d+) +(\S+) (\S+) (\w*) ?(\{.*)$/.exec(line)!;
      const sent = Number(ms) * 1e6;
      const at = (Number(ms) + 1) * 1e6;
      const message = { src, dest, body: JSON.parse(body!) as Json };
      return JSON.stringify({ sent, at, fate: fate === '' ? 'ok' : fate, message });
    });
  writeFileSync(file, `${lines.join('\n')}\n{"sent":1`);
  return file;
}

const op = (ms: number, type: Op['type'], rest: Partial<Op>): Op => ({
  index: ms,
  time: ms * 1e6,
  process: 0,
  type,
  f: 'read',
  ...rest,
});
const traceLines = (messageTrace: MessageTrace | undefined, width = 100): string[] =>
  drawTrace(messageTrace!, width).map(({ text }) => text);

test.each(['ok', 'fail'] as const)(
  'if two clients invoke at once, the message trace follows the one that got the response (outcome: %s)',
  async (type) => {
    const file = writeMessageLog(`
    10 c1 n0 {"type":"write"}
    10 c2 n0 {"type":"read"}
    14 n0 c2 {"type":"answer"}`);
    const trace = await traceOperation(file, {
      invocation: op(10, 'invoke', {}),
      completion: op(15, type, {}),
    });
    expect(trace!.hops.map(({ message }) => `${message.src}→${message.dest}`)).toEqual(['c2→n0', 'n0→c2']);
  },
);

test('the trace of a broadcast value shows its messages to the nodes that missed it, and ignores the same number in other fields', async () => {
  const file = writeMessageLog(`
    5  c1 n0 {"type":"broadcast","message":1,"msg_id":1}
    7  n0 n1 {"type":"gossip","round":7,"seen":[1]}
    10 c2 n0 {"type":"broadcast","message":2,"msg_id":1}
    11 c1 n2 {"type":"broadcast","message":3,"msg_id":2}
    12 n0 c2 {"type":"broadcast_ok","in_reply_to":1}
    13 n0 n1 {"type":"gossip","round":2,"seen":[1]}
    14 n0 n1 {"type":"gossip","round":9,"seen":[1,2]}
    15 n0 n2 cut {"type":"gossip","round":10,"seen":[1,2]}
    25 n0 n2 cut {"type":"gossip","round":11,"seen":[1,2]}
    35 n0 n2 lost {"type":"gossip","round":12,"seen":[1,2]}
    36 n1 n0 {"type":"gossip","round":13,"seen":[1,2]}`);
  const invocation = op(10, 'invoke', { f: 'add', value: 2 });
  const trace = await traceOperation(file, { invocation, completion: op(13, 'ok', { f: 'add', value: 2 }) });
  expect(traceLines(trace)).toEqual([
    '             client    n0      n1      n2',
    '   0.00 ms      ├───────▶       │       │     broadcast message 2',
    '   2.00 ms      ◀───────┤       │       │     broadcast_ok',
    '   4.00 ms      │       ├───────▶       │     gossip seen [1,2], round 9',
    '   5.00 ms      │       ├───────┼──────✗│     gossip seen [1,… ✗ partition, and 2 more until 0.035 s',
    '            It never reached n2.',
  ]);
});

test("the message diagram shows a node's requests to a service, and omits columns in a narrow terminal", async () => {
  const file = writeMessageLog(`
    10 c1 n0 {"type":"add","delta":3,"msg_id":1}
    11 n0 seq-kv {"type":"read","key":"sum","msg_id":7}
    12 n1 seq-kv {"type":"read","key":"sum","msg_id":8}
    13 seq-kv n0 {"type":"read_ok","value":5,"in_reply_to":7}
    14 n0 seq-kv {"type":"cas","key":"sum","from":5,"to":8,"msg_id":9}
    16 seq-kv n0 {"type":"cas_ok","in_reply_to":9}
    18 n0 c1 {"type":"add_ok","in_reply_to":1}
    19 n0 n1 {"type":"hello"}`);
  const invocation = op(10, 'invoke', { f: 'add', value: 3 });
  const trace = await traceOperation(file, { invocation, completion: op(20, 'ok', { f: 'add', value: 3 }) });
  expect(traceLines(trace, 60)).toEqual([
    '',
    '   0.00 ms  client ─▶ n0      add delta 3',
    '   1.00 ms  n0 ─▶ seq-kv      read key sum',
    '   3.00 ms  seq-kv ─▶ n0      read_ok value 5',
    '   4.00 ms  n0 ─▶ seq-kv      cas key sum, from 5, to 8',
    '   6.00 ms  seq-kv ─▶ n0      cas_ok',
    '   8.00 ms  n0 ─▶ client      add_ok',
    '            The response may depend on these messages; some may be unrelated.',
  ]);
  expect(
    await traceOperation(file, { invocation: op(30, 'invoke', {}), completion: undefined }),
  ).toBeUndefined();
});

const PLAN = `
name: quorum
system: { name: raft-kv, nodes: 5 }
host: sim
workload: { name: kv, clients: 5, rate: 200/s, keys: 3 }
nemesis: [{ fault: partition, shape: isolate-leader, after: 1s, every: 2s, for: 1s }]
time: 4s
seed: 1
require: { okOps: 100 }
`;

async function run(plan: string, ...set: string[]): Promise<{ folder: string; telling: readonly number[] }> {
  const resolved = resolvePlan(plan, 'plan.yaml', { set }, await loadCatalogue());
  if (!('plan' in resolved)) throw new Error(JSON.stringify(resolved.problems));
  const signal = new AbortController().signal;
  const done = await runPlan(resolved.plan, {
    resultsFolder: folder,
    signal,
    onEvent: () => {},
    reproduce: () => [],
  });
  return { folder: done.folder, telling: relevantOps(done.verdict.checks) };
}

const opsOf = (path: string): readonly Op[] =>
  readFileSync(join(path, 'history.jsonl'), 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as Op);

describe('the messages show that a write reached a majority before Raft acknowledged it', () => {
  const wasWithMajority = async (host: string): Promise<void> => {
    const { folder: path } = await run(PLAN, `host=${host}`);
    const ops = opsOf(path);
    const puts = ops.filter(({ f, type }) => f === 'put' && type === 'ok').filter((_, at) => at % 5 === 0);
    const operationFinder = new OperationFinder(puts.map(({ index }) => index));
    for (const one of ops) operationFinder.push(one);
    expect(operationFinder.foundOperations.length).toBeGreaterThan(5);
    for (const operation of operationFinder.foundOperations) {
      const { hops = [] } = (await traceOperation(join(path, 'messages.jsonl'), operation)) ?? {};
      const answer = hops.findLast(({ message }) => isClient(message.dest))!;
      const had = hops.filter(
        ({ at, fate, message }) =>
          fate === 'ok' && at <= answer.sent && (message.body as { type?: string }).type === 'append',
      );
      expect(had.length, `op ${operation.invocation.index}`).toBeGreaterThanOrEqual(2);
    }
  };
  test.each(['sim'])(
    'on host %s, the trace shows a write reaching a majority before its acknowledgement',
    wasWithMajority,
  );
  test.each(['process'])(
    'on host %s, the trace shows a write reaching a majority before its acknowledgement',
    { tags: ['deep'] },
    wasWithMajority,
  );
});

test(
  'the trace of a stale read shows a leader that contacted no other node',
  { tags: ['deep'] },
  async () => {
    const { folder: path, telling } = await run(
      readFileSync('plans/bugs/raft-kv/stale-read.yaml', 'utf8'),
      'host=sim',
    );
    const operationFinder = new OperationFinder(telling.slice(0, 1));
    for (const one of opsOf(path)) operationFinder.push(one);
    const trace = await traceOperation(join(path, 'messages.jsonl'), operationFinder.foundOperations[0]!);
    expect(trace!.hops.every(({ message }) => isClient(message.src) || isClient(message.dest))).toBe(true);
  },
);
