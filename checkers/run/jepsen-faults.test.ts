import { expect, test } from 'vitest';
import { runCheckerOnHistory } from '../testing/judge.ts';
import { parseOps } from '../testing/ops.ts';
import { AvailabilityChecker, type AvailabilityDetails } from './availability.ts';
import { NonVacuityChecker } from './non-vacuity.ts';

const windowsOf = (text: string): readonly (readonly unknown[])[] => {
  const { windows } = runCheckerOnHistory(new AvailabilityChecker(), parseOps(text))
    .details as AvailabilityDetails;
  return windows.map(({ fault, targets, from, until }) => [
    fault,
    targets,
    from / 1e6,
    until === null ? null : until / 1e6,
  ]);
};

test("the faults of Jepsen's nemesis become fault windows", () => {
  expect(
    windowsOf(`
      10 nemesis info start-partition
      20 nemesis info start-partition [{"#keyword":"isolated"},{"#map":[["n1",{"#set":["n2","n3"]}],["n2",{"#set":["n1"]}],["n3",{"#set":["n1"]}]]}]
      30 nemesis info kill {"#keyword":"one"}
      40 nemesis info kill {"#map":[["n2",{"#keyword":"killed"}]]}
      50 nemesis info stop-partition
      60 nemesis info stop-partition {"#keyword":"network-healed"}
      70 nemesis info start {"#keyword":"all"}
      80 nemesis info start {"n2":"started"}
      90 nemesis info pause
      95 nemesis info pause {"n3":"paused"}`),
  ).toEqual([
    ['partition', ['n1'], 10, 60],
    ['crash', ['n2'], 30, 80],
    ['pause', ['n3'], 90, null],
  ]);
});

test('the unnamed start and stop ops of an old Jepsen test become a fault window', () => {
  expect(
    windowsOf(`
      10 nemesis info start
      20 nemesis info start "Cut off {:n1 #{:n2}}"
      30 nemesis info stop
      40 nemesis info stop "fully connected"
      50 nemesis info check-clock-offsets`),
  ).toEqual([['nemesis', null, 10, 40]]);
});

test('a fault in a Jepsen history counts towards a conclusive run even without an observed effect', () => {
  const { verdict, summary } = runCheckerOnHistory(
    new NonVacuityChecker({ okOps: 1, faults: 0 }),
    parseOps(`
      0  0       invoke write 1
      10 0       ok     write 1
      20 nemesis info   start-partition
      30 nemesis info   start-partition`),
  );
  expect([verdict, summary]).toEqual(['valid', '1 of 1 operation ok, 1 fault recorded']);
});

test('a Jepsen membership fault lasts until every node that left has joined again', () => {
  const actions = ['leave', 'leave', 'join', 'join'].flatMap((f, at) =>
    [10, 15].map((time) => `${10 * at + time} nemesis info ${f}`),
  );
  expect(windowsOf(actions.join('\n'))).toEqual([['membership', null, 10, 45]]);
});

test('a Jepsen kill that threw an exception is not counted as a fault, and the summary lists an unknown action as not counted', () => {
  const history = parseOps(
    ['kill', 'kill', 'start', 'start', 'bitflip', 'bitflip']
      .map((f, at) => `${at} nemesis info ${f}`)
      .join('\n'),
  ).map((op, at) => (at === 1 ? { ...op, error: 'indeterminate: No implementation of method' } : op));
  expect(runCheckerOnHistory(new AvailabilityChecker(), history).summary).toMatch(
    /^0 ok[^:]*; not counted as faults: bitflip$/,
  );
});

const nemesisHistory = (...names: string[]): string =>
  names.flatMap((name, at) => [10, 20].map((ms) => `${20 * at + ms} nemesis info ${name}`)).join('\n');

test.each([
  ['crash', 'restart', 'crash'],
  ['crash', 'recover', 'crash'],
  ['kill-node', 'restart-node', 'crash'],
  ['stop-node', 'start-node', 'crash'],
  ['killLeader', 'start', 'crash'],
  ['freeze', 'thaw', 'pause'],
  ['SIGSTOP', 'SIGCONT', 'pause'],
  ['partition', 'heal', 'partition'],
  ['isolate_leader', 'reconnect', 'partition'],
  ['partition-start', 'partition-stop', 'partition'],
  ['start_partition', 'stop_partition', 'partition'],
  ['minority-kill', 'minority-start', 'crash'],
  ['node-kill-all', 'node-restart-all', 'crash'],
  ['leader-pause', 'leader-resume', 'pause'],
  ['majority-partition', 'undo-partition', 'partition'],
  ['one-way-partition', 'partition-heal', 'partition'],
  ['leader-bump-clock', 'reset-clock', 'clock'],
  ['clock-skew', 'reset-clock', 'clock'],
])('the nemesis actions %s and %s start and stop the fault %s', (start, stop, fault) => {
  expect(windowsOf(nemesisHistory(start, stop))).toEqual([[fault, null, 10, 40]]);
});

test('the availability check lists a Jepsen restart that follows no crash as not counted among the faults', () => {
  expect(
    runCheckerOnHistory(new AvailabilityChecker(), parseOps(nemesisHistory('restart'))).summary,
  ).toContain('not counted as faults: restart');
});

test('different kills count separately, and one restart ends them all', () => {
  expect(
    windowsOf(nemesisHistory('leader-kill', 'minority-kill', 'range-split', 'check-partition', 'start')),
  ).toEqual([
    ['crash', null, 10, 100],
    ['crash', null, 30, 100],
  ]);
});
