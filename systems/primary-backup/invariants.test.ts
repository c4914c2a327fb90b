/** Tests the invariants on sequences of status samples, with the invariants that each sample violates. */
import { describe, expect, test } from 'vitest';
import type { Json } from '../../history/op.ts';
import { invariants } from './invariants.ts';

type StatusSample = readonly [node: string, facts: Json];

const DEFAULT_STATUS = { role: 'backup', term: 9, leader: null, logEnd: 0, commit: 0, applied: 0 };

/** Returns the names of the invariants that each sample violates. */
function violatedInvariants(looks: readonly StatusSample[]): string[][] {
  const all = invariants.map((make) => make());
  return looks.map(([node, facts], index) => {
    const sample = { node, time: index, index, state: 'up', status: { ...DEFAULT_STATUS, facts } };
    return all.flatMap((invariant) => (invariant.observe(sample) ? [invariant.name] : []));
  });
}

describe('no violation', () => {
  test.each<[string, readonly StatusSample[]]>([
    [
      'repeated samples of epochs with different primaries',
      [
        ['n2', { served: [1, 3] }],
        ['n2', { served: [1, 3, 7] }],
        ['n3', { served: [2, 4] }],
      ],
    ],
    [
      'a backup at, behind or ahead of the reported position',
      [
        [
          'n2',
          {
            digests: [
              [1, 4, 11],
              [1, 8, 12],
            ],
          },
        ],
        ['n3', { digests: [[1, 4, 11]] }],
        [
          'n3',
          {
            digests: [
              [1, 8, 12],
              [1, 12, 13],
            ],
          },
        ],
      ],
    ],
    [
      'the same position in the log of a new primary',
      [
        ['n2', { digests: [[1, 8, 12]] }],
        ['n3', { digests: [[2, 8, 99]] }],
      ],
    ],
    [
      'a restarted node that reports an earlier position and catches up',
      [
        ['n2', { served: [1], digests: [[1, 4, 11]] }],
        ['n2', { served: [], digests: [] }],
        ['n2', { served: [2], digests: [[1, 4, 11]] }],
      ],
    ],
  ])('the primary-backup invariants hold for %s', (_, looks) => {
    expect(violatedInvariants(looks).flat()).toEqual([]);
  });
});

test('two primaries in one epoch are a violation once the second reports it', () => {
  expect(
    violatedInvariants([
      ['n2', { served: [1, 2] }],
      ['n3', { served: [3] }],
      ['n4', { served: [2] }],
    ]),
  ).toEqual([[], [], ['one-primary-an-epoch']]);
});

test('two replicas with different states at the same log position violate a primary-backup invariant', () => {
  expect(
    violatedInvariants([
      [
        'n2',
        {
          digests: [
            [1, 4, 11],
            [1, 8, 12],
          ],
        },
      ],
      [
        'n3',
        {
          digests: [
            [1, 4, 11],
            [1, 8, 21],
          ],
        },
      ],
    ]),
  ).toEqual([[], ['states-agree']]);
});

test('a node that replays its log to a different state is a violation', () => {
  expect(
    violatedInvariants([
      ['n3', { digests: [[1, 4, 11]] }],
      ['n3', { digests: [[1, 4, 12]] }],
    ]),
  ).toEqual([[], ['states-agree']]);
});

test('the evidence of a violated invariant names the nodes and their statuses', () => {
  const [onePrimary, statesAgree] = invariants.map((make) => make());
  const sampleOf = (node: string, facts: Json) => ({
    node,
    time: 0,
    index: 0,
    state: 'up',
    status: { ...DEFAULT_STATUS, facts },
  });
  onePrimary!.observe(sampleOf('n2', { served: [5] }));
  expect(onePrimary!.observe(sampleOf('n3', { served: [5] }))).toEqual({
    what: 'n2 and n3 both served in epoch 5',
    nodes: ['n2', 'n3'],
    evidence: { epoch: 5, primaries: ['n2', 'n3'] },
  });
  statesAgree!.observe(sampleOf('n2', { digests: [[5, 8, 1]] }));
  expect(statesAgree!.compared).toBe(0);
  expect(statesAgree!.observe(sampleOf('n4', { digests: [[5, 8, -2]] }))).toEqual({
    what: 'n2 and n4 had different states at position 8 of epoch 5',
    nodes: ['n2', 'n4'],
    evidence: { epoch: 5, position: 8, digests: [1, -2] },
  });
  expect(statesAgree!.compared).toBe(1);
});
