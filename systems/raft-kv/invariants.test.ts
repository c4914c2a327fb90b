/** Tests the invariants on sequences of status samples, with the invariants that the last sample violates. */
import { describe, expect, test } from 'vitest';
import type { Json } from '../../history/op.ts';
import type { NodeSample } from '../contract.ts';
import { invariants } from './invariants.ts';

type StatusSample = readonly [node: string, facts: Json];

const DEFAULT_STATUS = { role: 'follower', term: 9, leader: null, logEnd: 0, commit: 0, applied: 0 };

function sample([node, facts]: StatusSample, index: number): NodeSample {
  return { node, time: index, index, state: 'up', status: { ...DEFAULT_STATUS, facts } };
}

/** Returns the names of the invariants that each sample violates. */
function violatedInvariants(looks: readonly StatusSample[]): string[][] {
  const all = invariants.map((make) => make());
  return looks.map((status, index) =>
    all.flatMap((invariant) => (invariant.observe(sample(status, index)) ? [invariant.name] : [])),
  );
}

const COMMITTED_ENTRY = [16, 2, 111];

describe('no violation', () => {
  test.each<[string, readonly StatusSample[]]>([
    [
      'repeated samples of one node that leads many terms',
      [
        ['n1', { led: [1, 3] }],
        ['n1', { led: [1, 3, 7] }],
        ['n2', { led: [2, 4] }],
      ],
    ],
    [
      'two nodes at the same position',
      [
        ['n1', { committed: [COMMITTED_ENTRY] }],
        ['n2', { committed: [COMMITTED_ENTRY] }],
      ],
    ],
    [
      'a node that is behind',
      [
        ['n1', { committed: [COMMITTED_ENTRY, [32, 2, 222], [40, 3, 333]] }],
        ['n2', { committed: [COMMITTED_ENTRY, [20, 2, 444]] }],
        ['n2', { committed: [COMMITTED_ENTRY, [32, 2, 222]] }],
      ],
    ],
    [
      "a snapshot that matches another node's log",
      [
        ['n1', { committed: [COMMITTED_ENTRY] }],
        ['n2', { committed: [[20, 2, 444]], snapshot: COMMITTED_ENTRY }],
      ],
    ],
    [
      'a restarted node that reports an earlier position',
      [
        ['n1', { led: [5], committed: [COMMITTED_ENTRY, [20, 2, 444]] }],
        ['n1', { led: [], committed: [], snapshot: null }],
        ['n1', { led: [6], committed: [COMMITTED_ENTRY] }],
      ],
    ],
    [
      'missing or malformed facts',
      [
        ['n1', { led: 'all', committed: { of: 'them' }, snapshot: [1] }],
        ['n2', null],
        ['n3', { led: ['x', null], committed: [[1, 2], ['a', 'b', 'c'], 7] }],
      ],
    ],
  ])('the Raft invariants hold for %s', (_, looks) => {
    expect(violatedInvariants(looks).flat()).toEqual([]);
  });
});

describe('violations', () => {
  test.each<[string, readonly StatusSample[], readonly string[]]>([
    [
      'a term that two nodes led, though at different times',
      [
        ['n1', { led: [3, 5] }],
        ['n2', { led: [4] }],
        ['n3', { led: [5] }],
      ],
      ['one-leader-a-term'],
    ],
    [
      'different logs before the same index and term',
      [
        ['n1', { committed: [COMMITTED_ENTRY] }],
        ['n2', { committed: [[16, 2, 999]] }],
      ],
      ['logs-match', 'committed-entries-survive'],
    ],
    [
      'a different entry at a committed index',
      [
        ['n1', { committed: [COMMITTED_ENTRY] }],
        ['n2', { committed: [[16, 3, 999]] }],
      ],
      ['committed-entries-survive'],
    ],
    [
      'a different entry after a restart of the same node',
      [
        ['n1', { committed: [COMMITTED_ENTRY] }],
        ['n1', { committed: [] }],
        ['n1', { committed: [[16, 3, 999]] }],
      ],
      ['committed-entries-survive'],
    ],
    [
      'a snapshot that differs from the log',
      [
        ['n1', { committed: [COMMITTED_ENTRY] }],
        ['n2', { committed: [], snapshot: [16, 2, 555] }],
      ],
      ['logs-match', 'committed-entries-survive'],
    ],
  ])('the Raft invariants detect %s', (_, looks, names) => {
    const found = violatedInvariants(looks);
    expect(found.slice(0, -1).flat()).toEqual([]);
    expect(found.at(-1)).toEqual(names);
  });

  test('a violation of a Raft invariant includes a description', () => {
    const [one, , stays] = invariants.map((make) => make());
    one!.observe(sample(['n1', { led: [5] }], 0));
    expect(one!.observe(sample(['n4', { led: [5] }], 1))).toEqual({
      what: 'n1 and n4 both led term 5',
      nodes: ['n1', 'n4'],
      evidence: { term: 5, leaders: ['n1', 'n4'] },
    });
    stays!.observe(sample(['n1', { committed: [COMMITTED_ENTRY] }], 0));
    expect(stays!.observe(sample(['n4', { committed: [[16, 3, 9]] }], 1))).toEqual({
      what: 'n1 has committed an entry of term 2 at 16, and n4 one of term 3',
      nodes: ['n1', 'n4'],
      evidence: { index: 16, claims: [COMMITTED_ENTRY, [16, 3, 9]] },
    });
  });
});

test('a Raft invariant reports that it compared nothing until a second node has a status', () => {
  const [, match, stays] = invariants.map((make) => make());
  for (const invariant of [match!, stays!]) {
    invariant.observe(sample(['n1', { committed: [COMMITTED_ENTRY] }], 0));
    invariant.observe(sample(['n1', { committed: [COMMITTED_ENTRY] }], 1));
    expect(invariant.compared).toBe(0);
    invariant.observe(sample(['n2', { committed: [COMMITTED_ENTRY] }], 2));
    expect(invariant.compared).toBe(1);
  }
});
