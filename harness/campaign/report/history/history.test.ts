import { expect, test } from 'vitest';
import { parseNodeSample } from '../../../../checkers/invariants/samples.ts';
import type { Op } from '../../../../history/op.ts';
import { findDisruptions } from './disruptions.ts';
import { findTakeovers } from './leaders.ts';
import { measureReactions } from './reaction-times.ts';
import { findSituations } from './situations.ts';

/** Times are in ms. */
type Events = readonly Omit<Op, 'index'>[];

const status = (time: number, node: string, role: string, fields = {}): Events => [
  { time, process: 'host', type: 'info', f: 'node.status', node, value: { role, ...fields } },
];
const fault = (name: string, node: string, from: number, until: number): Events => [
  { time: from, process: `nemesis-${from}`, type: 'ok', f: `${name}.start`, value: { targets: [node] } },
  { time: until, process: `nemesis-${from}`, type: 'ok', f: `${name}.stop`, value: { observed: true } },
];
const put = (from: number, until: number, type: Op['type']): Events => [
  { time: from, process: from, type: 'invoke', f: 'put' },
  { time: until, process: from, type, f: 'put', node: 'n2' },
];

function observe(...events: readonly Events[]) {
  const history = [status(0, 'n1', 'leader', { term: 1 }), status(0, 'n2', 'follower'), ...events]
    .flat()
    .sort((a, b) => a.time - b.time)
    .map((op, index) => ({ ...op, index, time: op.time * 1e6 }));
  const samples = history.flatMap((op) => parseNodeSample(op) ?? []);
  const takeovers = findTakeovers(samples);
  return {
    ...measureReactions(history, findDisruptions(history), takeovers),
    ...findSituations(history, samples, takeovers),
  };
}

const LOSS = fault('pause', 'n1', 1000, 9000);
const SUCCESSOR = status(6000, 'n2', 'leader');

test('an election lasts from the loss of the leader to the first sign of its successor', () => {
  expect(observe(LOSS, SUCCESSOR).election).toBe(5000);
  expect(observe(LOSS, SUCCESSOR, put(5400, 5500, 'ok')).election).toBe(4500);
  expect(observe(LOSS, SUCCESSOR, put(1100, 1200, 'ok')).election).toBe(5000);
});

test.each([
  ['another fault overlaps it', [LOSS, fault('crash', 'n3', 2000, 5000)]],
  ['an earlier fault has hit the same leader', [fault('crash', 'n1', 200, 900), LOSS]],
  ['an action may have moved the leader', [fault('do', 'n2', 800, 810), LOSS]],
  ['the leader hands over', [fault('shutdown', 'n1', 1000, 9000)]],
  ['the fault hits a follower', [fault('pause', 'n3', 1000, 9000)]],
])('an election is not measured if %s', (_, faults) => {
  expect(observe(...faults, SUCCESSOR).election).toBeUndefined();
});

test('a recovery counts failed writes after the healing, but neither an earlier write nor a later fault', () => {
  const writes = [put(12_000, 12_010, 'fail'), put(12_100, 12_110, 'ok')];
  expect(observe(LOSS, ...writes).recovery).toBe(3000);
  expect(observe(LOSS, put(8000, 14_000, 'info'), put(14_000, 14_010, 'ok')).recovery).toBe(10);
  expect(observe(LOSS, fault('crash', 'n2', 9500, 13_000), ...writes).recovery).toBeUndefined();
});

test('a snapshot counts as sent only if it exceeds what the node had committed', () => {
  const withSnapshot = (snapshot: number) =>
    observe(
      status(1, 'n2', 'follower', { commit: 20, snapshot: 0 }),
      status(2, 'n2', 'follower', { snapshot }),
    );
  expect(withSnapshot(20)).toMatchObject({ 'snapshot taken': true, 'snapshot sent': false });
  expect(withSnapshot(50)).toMatchObject({ 'snapshot sent': true });
  expect(observe()).not.toHaveProperty('snapshot sent');
});

test('a run has a new leader, a removed member and a successful operation only if its history shows them', () => {
  const all = (is: boolean) => ({ 'new leader': is, 'member removed': is, 'operation put': is });
  expect(observe(put(1, 2, 'fail'))).toMatchObject(all(false));
  expect(observe(put(1, 2, 'ok'), fault('rejoin', 'n1', 3, 4), SUCCESSOR)).toMatchObject(all(true));
});
