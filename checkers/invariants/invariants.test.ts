import { describe, expect, test } from 'vitest';
import type { Json, Op } from '../../history/op.ts';
import { type Invariant, type NodeSample } from '../../systems/contract.ts';
import { invariants } from '../../systems/raft-kv/invariants.ts';
import { runCheckerOnHistory } from '../testing/judge.ts';
import { parseOps } from '../testing/ops.ts';
import { InvariantViolationTracker } from './breaches.ts';
import { InvariantsChecker, type InvariantsDetails, type SystemInvariants } from './invariants.ts';

const SECOND = 1e9;

/** Returns a `node.status` op as the host records it. Without `facts`, the node did not respond. */
function statusOp(index: number, node: string, facts?: Json, state = 'up'): Op {
  const reportedStatus = { role: 'follower', term: 1, leader: null, logEnd: 1, commit: 1, applied: 1 };
  const value = facts === undefined ? { state } : { state, ...reportedStatus, facts };
  return { index, time: index * SECOND, process: 'host', type: 'info', f: 'node.status', node, value };
}

const RAFT_INVARIANTS: SystemInvariants = { system: 'raft-kv', invariants };
const AGREEING_FACTS = { led: [], committed: [[16, 1, 7]] };

test('the invariants check is valid if there are enough status samples and no violation', () => {
  const { verdict, summary, details } = runCheckerOnHistory(new InvariantsChecker(RAFT_INVARIANTS), [
    statusOp(0, 'n1', AGREEING_FACTS),
    statusOp(1, 'n2', AGREEING_FACTS),
    statusOp(2, 'n3', undefined, 'paused'),
    statusOp(3, 'n1', AGREEING_FACTS),
  ]);
  expect({ verdict, summary }).toEqual({
    verdict: 'valid',
    summary:
      'one-leader-a-term, logs-match, committed-entries-survive: held in 3 status samples from 3 nodes',
  });
  expect((details as InvariantsDetails).answers).toEqual({ n1: 2, n2: 1, n3: 0 });
});

test.each<[string, SystemInvariants | undefined, readonly Op[], RegExp]>([
  ['no node was sampled', RAFT_INVARIANTS, [], /^no node status was sampled/],
  ['no answer', RAFT_INVARIANTS, [statusOp(0, 'n1'), statusOp(1, 'n2')], /^none of the 2 nodes reported/],
  [
    'one node answered',
    RAFT_INVARIANTS,
    [statusOp(0, 'n1', AGREEING_FACTS), statusOp(1, 'n2')],
    /^only n1 reported/,
  ],
  [
    'nothing to compare',
    RAFT_INVARIANTS,
    [statusOp(0, 'n1', AGREEING_FACTS), statusOp(1, 'n2', { led: [3], committed: [[32, 1, 9]] })],
    /^logs-match: no two nodes reported comparable/,
  ],
  [
    'a system without invariants',
    { system: 'mine', invariants: [] },
    [statusOp(0, 'n1', AGREEING_FACTS)],
    /^mine has no invariants$/,
  ],
  [
    "the system's invariants are not loaded",
    { system: 'mine', invariants: [], loadProblem: 'in ./system' },
    [statusOp(0, 'n1', AGREEING_FACTS)],
    /^in .\/system$/,
  ],
  ['no system', undefined, [statusOp(0, 'n1', AGREEING_FACTS)], /^the history does not name its system/],
])('the invariants check is unknown if there is too little to check: %s', (_, system, ops, summary) => {
  const result = runCheckerOnHistory(new InvariantsChecker(system), ops);
  expect(result.verdict).toBe('unknown');
  expect(result.summary).toMatch(summary);
});

test('the invariants check reports the first violation and also later ones', () => {
  const { verdict, summary, details } = runCheckerOnHistory(new InvariantsChecker(RAFT_INVARIANTS), [
    statusOp(0, 'n1', { led: [4], committed: [[16, 1, 7]] }),
    statusOp(1, 'n2', { led: [], committed: [[16, 1, 8]] }),
    statusOp(2, 'n2', { led: [4], committed: [[16, 1, 8]] }),
    statusOp(3, 'n3', { led: [4], committed: [[16, 2, 9]] }),
  ]);
  expect({ verdict, summary }).toEqual({
    verdict: 'invalid',
    summary:
      'logs-match was broken at 1.00 s: n1 and n2 have entry 16 of term 1, and differ before it; then committed-entries-survive, one-leader-a-term',
  });
  const { invariants } = details as InvariantsDetails;
  expect(invariants.map(({ name, broken }) => [name, broken?.time, broken?.index, broken?.nodes])).toEqual([
    ['one-leader-a-term', 2 * SECOND, 2, ['n1', 'n2']],
    ['logs-match', SECOND, 1, ['n1', 'n2']],
    ['committed-entries-survive', SECOND, 1, ['n1', 'n2']],
  ]);
});

test('the invariants check skips an invariant after its first violation, and keeps checking the others', () => {
  const callCounts = { a: 0, b: 0 };
  const constantInvariant = (name: 'a' | 'b', breaks: boolean) => (): Invariant => ({
    name,
    about: '',
    observe: () => {
      callCounts[name]++;
      return breaks ? { what: 'it', nodes: [], evidence: null } : undefined;
    },
  });
  const breaches = new InvariantViolationTracker([
    constantInvariant('a', true),
    constantInvariant('b', false),
  ]);
  const found = [0, 1, 2].map((index) => breaches.push(statusOp(index, 'n1', null)).map((b) => b.invariant));
  expect(found).toEqual([['a'], [], []]);
  expect(callCounts).toEqual({ a: 1, b: 3 });
});

test('the invariants check ignores ops other than status samples', () => {
  const { verdict } = runCheckerOnHistory(new InvariantsChecker(RAFT_INVARIANTS), [
    statusOp(0, 'n1', { led: [4] }),
    { ...statusOp(1, 'n2', { led: [4] }), process: 'runner' },
    { ...statusOp(2, 'n2', { led: [4] }), f: 'node.halted' },
  ]);
  expect(verdict).toBe('unknown');
});

describe('a buggy invariant', () => {
  const faulty = (observe: (...args: never[]) => unknown): SystemInvariants['invariants'][number] => {
    return () => ({ name: 'mine', about: 'it', observe }) as unknown as Invariant;
  };
  const statuses = [statusOp(0, 'n1', AGREEING_FACTS), statusOp(1, 'n2', AGREEING_FACTS)];

  test.each<[string, (...args: never[]) => unknown, RegExp]>([
    [
      'throws',
      ({ status }: { status: { facts: { nosuch: number[] } } }) => status.facts.nosuch.length,
      /^the invariant mine has a bug: TypeError: .*undefined.* \(checkers\/invariants\/invariants\.test\.ts:\d+\)$/,
    ],
    ['throws a value other than an Error', () => Promise.reject.call(undefined), /has a bug: TypeError/],
    ['is asynchronous', () => Promise.resolve(), /returned a promise; expected undefined or \{ what/],
    ['returns a string', () => 'broken', /returned "broken"; expected/],
    ['returns a boolean', () => true, /returned true; expected/],
    ['returns null', () => null, /returned null; expected/],
    ['returns evidence that is not JSON', () => ({ what: 'x', nodes: [], evidence: globalThis }), /circular/],
    [
      'modifies its input',
      ({ status }: { status: { facts: { led: number[] } } }) => void status.facts.led.push(1),
      /has a bug: TypeError: Cannot add property/,
    ],
  ])('an invariant that %s gives unknown, with the reason', (_, observe, summary) => {
    const result = runCheckerOnHistory(
      new InvariantsChecker({ system: 'mine', invariants: [faulty(observe)] }),
      statuses,
    );
    expect(result.verdict).toBe('unknown');
    expect(result.summary).toMatch(summary);
  });

  test('a buggy invariant does not hide the violation of another invariant', () => {
    const broken = faulty(() => ({ what: 'n2 is wrong' }));
    const throwing = faulty(() => {
      throw new Error('oops');
    });
    const result = runCheckerOnHistory(
      new InvariantsChecker({ system: 'mine', invariants: [throwing, broken] }),
      statuses,
    );
    expect(result).toMatchObject({ verdict: 'invalid', summary: 'mine was broken at 0.00 s: n2 is wrong' });
    const [first, second] = (result.details as InvariantsDetails).invariants;
    expect(first?.bug).toMatch(/^Error: oops/);
    expect(second?.broken).toMatchObject({ nodes: [], evidence: null });
  });
});

test.each([
  ['pause', 'n1', undefined, undefined],
  ['rejoin', 'n1', true, true],
  ['rejoin', 'n2', true, false],
])(
  'after a %s of %s, a frozen sample of n1 is marked as reconfigured (%s) and wiped (%s)',
  (fault, target, ...marks) => {
    const samples: NodeSample[] = [];
    const tracker = new InvariantViolationTracker([
      () => ({ name: 'mine', about: 'anything', observe: (sample) => void samples.push(sample) }),
    ]);
    const facts = { log: [null] };
    const start = parseOps(
      `0 nemesis-0 invoke ${fault}.start\n0 nemesis-0 ok ${fault}.start {"targets":["${target}"]}`,
    );
    for (const op of [...start, statusOp(2, 'n1', facts)]) tracker.push(op);
    expect(samples.map(({ isReconfigured, mayBeWiped }) => [isReconfigured, mayBeWiped])).toEqual([marks]);
    expect(Object.isFrozen(facts.log)).toBe(true);
  },
);
