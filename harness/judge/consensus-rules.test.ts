/** The consensus invariants that the conventional fields of a status turn on. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { caveatsOfWhole, describeCountedCaveat } from '../campaign/report/caveats.ts';
import { uncheckedInvariantsOf } from '../plan/system/chosen-invariants.ts';
import {
  anomalyKindsOf,
  plansIn,
  POLLED_STATUS,
  PRINTED_STATUS,
  polledStep,
  printedStep,
  type Step,
} from './testing/statuses.ts';

const { checkInvariants, planOf } = plansIn(import.meta.dirname);

const FIELD_NAMES = 'vote applied logEnd lastTerm snapshot stateHash matchIndex nextIndex commitTerm'.split(
  ' ',
);
const FIELDS = Object.fromEntries(FIELD_NAMES.map((name) => [name, name]));
const POLLED = { status: { ...POLLED_STATUS, ...FIELDS } };
const PRINTED = { status: { ...PRINTED_STATUS, ...FIELDS } };
const STRICT = { 'commit-never-decreases': true, 'match-never-decreases': true, 'next-above-match': true };

type State = readonly [node: string, role: string, term: number, commit: number, fields: object] | Step;
const leader = (commit: number, fields: object): State => ['n1', 'leader', 2, commit, fields];
const follower = (commit: number, fields: object): State => ['n2', 'follower', 2, commit, fields];

/** Returns the findings for nodes that print each state, and for nodes that are polled four times in each. */
async function findingsIn(states: readonly State[], invariants?: object): Promise<readonly string[]> {
  const printed = states.map((state) => (state.length === 2 ? state : printedStep(...state)));
  const polled = states.flatMap((state) =>
    state.length === 2 ? [state] : Array<Step>(4).fill(polledStep(...state)),
  );
  return [
    anomalyKindsOf(await checkInvariants({ ...PRINTED, invariants }, printed)),
    anomalyKindsOf(await checkInvariants({ ...POLLED, invariants }, polled)),
  ];
}

test.each<[string, readonly State[]]>([
  [
    'one-vote-a-term',
    [['n2', 'candidate', 2, 1, { vote: 'n2' }], follower(1, { vote: null }), follower(1, { vote: 'n3' })],
  ],
  ['applied-never-decreases', [follower(9, { applied: 9 }), follower(9, { applied: 8 })]],
  ['snapshot-never-decreases', [follower(9, { snapshot: 9 }), follower(9, { snapshot: 8 })]],
  ['applied-within-commit', [leader(5, { applied: 5 }), leader(5, { applied: 6 })]],
  [
    'applied-within-commit',
    [follower(5, { applied: 5 }), follower(5, { applied: 9 }), follower(6, { applied: 9 })],
  ],
  ['commit-within-log', [follower(5, { logEnd: 6, applied: 5 }), follower(7, { logEnd: 6, applied: 5 })]],
  [
    'snapshot-within-commit',
    [leader(5, { applied: 5, snapshot: 2 }), leader(5, { applied: 5, snapshot: 8 })],
  ],
  ['last-term-within-term', [follower(1, { lastTerm: 1 }), follower(1, { lastTerm: 3 })]],
  ['leader-appends-only', [leader(1, { logEnd: 9 }), leader(1, { logEnd: 8 })]],
  [
    'keeps-leaders-entries',
    [follower(1, { logEnd: 9, lastTerm: 2 }), follower(1, { logEnd: 4, lastTerm: 1 })],
  ],
  ['leader-has-committed-entries', [follower(9, {}), ['n3', 'leader', 3, 1, { logEnd: 8 }]]],
  ['match-within-log', [leader(1, { matchIndex: { n2: 7 }, logEnd: 6 })]],
  ['commit-is-replicated', [5, 6].map((commit) => leader(commit, { matchIndex: { n2: 5, n3: 5 } }))],
  ['commits-own-term', [4, 5].map((commit) => leader(commit, { commitTerm: 1, matchIndex: [5, 3] }))],
  ['states-match', [leader(5, { applied: 5, stateHash: 'a' }), follower(5, { applied: 5, stateHash: 'b' })]],
])(
  'printed and polled statuses show a violation of %s without a declared rule (%#)',
  { tags: ['deep'] },
  async (name, states) => {
    expect(await findingsIn(states)).toEqual([name, name]);
  },
);

test.each<[string, readonly State[]]>([
  ['match-never-decreases', [leader(1, { matchIndex: { n2: 7 } }), leader(1, { matchIndex: { n2: 6 } })]],
  [
    'match-never-decreases',
    [leader(0, { matchIndex: [0] }), ...[1, 0].map((match) => leader(1, { matchIndex: [match] }))],
  ],
  ['next-above-match', [8, 7].map((next) => leader(1, { matchIndex: [7], nextIndex: [next] }))],
])(
  'a violation of %s is a finding only if the plan turns the rule on (%#)',
  { tags: ['deep'] },
  async (name, states) => {
    expect(await findingsIn(states)).toEqual(['valid', 'valid']);
    expect(await findingsIn(states, { [name]: true })).toEqual([name, name]);
  },
);

test.each<[string, readonly State[]]>([
  [
    'an unsynced vote that a restart loses',
    [follower(1, { vote: 'n1' }), ['n2', 'restart'], follower(1, { vote: 'n3' })],
  ],
  [
    'a durable state beside a volatile commit index',
    [0, 3, 9].map((commit) => follower(commit, { applied: 9 })),
  ],
  ['a snapshot that arrives before the commit index', [3, 50, 90].map((applied) => follower(3, { applied }))],
  [
    'a snapshot beyond the log',
    [follower(3, { logEnd: 3, snapshot: 1 }), follower(50, { logEnd: 3, snapshot: 50 })],
  ],
  [
    'the removal of conflicting entries',
    [follower(1, { logEnd: 9, lastTerm: 1 }), follower(1, { logEnd: 4, lastTerm: 2 })],
  ],
  ['a new leadership', [leader(1, { matchIndex: [7] }), ['n1', 'leader', 4, 1, { matchIndex: [0] }]]],
  [
    'a member that is added again',
    [leader(1, { matchIndex: [7] }), ['n1', 'remove'], leader(1, { matchIndex: [0] })],
  ],
  [
    'a leader’s unused next index for itself',
    [6, 7].map((end) => leader(1, { matchIndex: [end, end], nextIndex: [1, end + 1] })),
  ],
  [
    'an older entry that every server has',
    [4, 5].map((commit) => leader(commit, { commitTerm: 1, matchIndex: [5, 5] })),
  ],
  ['a deposed leader with a short log', [['n3', 'follower', 3, 9, {}], leader(1, { logEnd: 2 })]],
])('the consensus invariants allow %s', { tags: ['deep'] }, async (_, states) => {
  // A rule that a plan turns on is `unknown` without its fields.
  const hasPeers = JSON.stringify(states).includes('matchIndex');
  const hasNext = JSON.stringify(states).includes('nextIndex');
  const invariants = { ...STRICT, 'match-never-decreases': hasPeers, 'next-above-match': hasNext };
  expect(await findingsIn(states, invariants)).toEqual(['valid', 'valid']);
});

test(
  'no rule is broken by a correct node that reads the fields of a response at different instants',
  { tags: ['deep'] },
  async () => {
    /** The node alternately leads and follows for 40 ticks each, and appends an entry at each tick. */
    const stateAt = (tick: number): Record<string, unknown> => {
      const term = 1 + Math.floor(tick / 40);
      const since = tick % 40;
      const match = term % 2 === 1 && since > 0 ? tick : 0;
      const role = term % 2 === 1 ? 'leader' : 'follower';
      const positions = { commit: tick, applied: tick, logEnd: tick, snapshot: tick, stateHash: `h${tick}` };
      return {
        ...positions,
        role,
        term,
        lastTerm: term,
        vote: `v${term}`,
        matchIndex: [match],
        nextIndex: [tick + 1],
      };
    };
    const names = Object.keys(stateAt(0));
    const readings = fc.tuple(
      fc.shuffledSubarray(names, { minLength: names.length }),
      fc.array(fc.nat(1), { minLength: names.length }),
    );
    await fc.assert(
      fc.property(fc.array(readings, { minLength: 40, maxLength: 40 }), async (responses) => {
        let tick = 1;
        const steps = responses.map(([order, delays]): Step => [
          'n1',
          Object.fromEntries(order.map((name, at) => [name, stateAt((tick += delays[at]!))[name]])),
        ]);
        expect(anomalyKindsOf(await checkInvariants({ ...POLLED, invariants: STRICT }, steps))).toBe('valid');
      }),
      { numRuns: 15, seed: 1 },
    );
  },
);

test.each([
  ['peers.*.match', (match: number) => ({ a: { match: 9 }, 'b.example': { match } }), 'b.example'],
  ['peers.g-*.all.*.match', (match: number) => ({ 'g-1': { all: { a: { match: 9 }, b: { match } } } }), 'b'],
  ['peers.*.match', (match: number) => [{ match }, { match: 9 }], '#2'],
])(
  'a finding names a peer of %s by its key, or by its rank in a list (%#)',
  async (matchIndex, peersWith, name) => {
    const steps = [7, 6].map((match) => printedStep('n1', 'leader', 2, 1, { peers: peersWith(match) }));
    const { summary } = await checkInvariants(
      { status: { ...PRINTED_STATUS, matchIndex }, invariants: { 'match-never-decreases': true } },
      steps,
    );
    expect(summary).toContain(`for peer ${name} fell from 7 to 6`);
  },
);

test('a campaign names the rules that lack a field, unless the plan turns them off', () => {
  const { vote: _, stateHash: __, ...status } = POLLED.status as Record<string, string>;
  const warningsFor = (system: object): readonly string[] =>
    caveatsOfWhole({
      tally: { seeds: 1, crashed: 0, hung: 0 },
      failures: [],
      unknowns: [],
      uncheckedInvariants: uncheckedInvariantsOf(planOf(system)),
    } as never).map(describeCountedCaveat);
  expect(warningsFor({ status, invariants: { 'states-match': false } })).toEqual([
    '1 invariant of consensus went unchecked, because `status` lacks `vote`',
  ]);
  expect([POLLED, { status: { http: 'GET :80/', role: 'role' } }].flatMap(warningsFor)).toEqual([]);
});
