/** Runs the waits at the end of a run against nodes whose state is a function of the time. */
import { describe, expect, test } from 'vitest';
import { caveatsOfLag, judgeCatchUp } from '../../../../checkers/run/catch-up.ts';
import { ReplicasChecker } from '../../../../checkers/run/replicas.ts';
import type { Completion, Json, ProgramStatus } from '../../../../systems/contract.ts';
import type { Timeline } from '../../../hosts/timeline.ts';
import { mayChangeMembers } from '../../../../checkers/run/membership.ts';
import { awaitCatchUp } from './catch-up.ts';
import { ReplicaReads } from './replica-reads.ts';

const LIMIT_MS = 10_000;
const members = ['n1', 'n2', 'n3'].map((node) => ({ node, group: '', isOnlyPrinted: false }));
const { signal } = new AbortController();

function instantTimeline(): Timeline {
  let now = 0;
  return {
    now: () => now,
    sleepUntil: (time: number) => Promise.resolve(void (now = time)),
  } as unknown as Timeline;
}

describe('catching up', () => {
  type Third = (seconds: number, writes: number) => Partial<ProgramStatus> | undefined;

  /** n1 leads and n2 follows it closely, from index 100 on. */
  async function judge(
    third: Third,
    { isVirtual = true, isWritable = true, second = {}, leadsUntil = Infinity } = {},
  ) {
    const timeline = instantTimeline();
    let writes = 0;
    const status = (role: string): ProgramStatus => ({
      role,
      leader: 'n1',
      term: 2,
      commit: 100 + writes,
      applied: 100 + writes,
    });
    const poll = () => {
      const own = third(timeline.now() / 1000, writes);
      return Promise.resolve(
        new Map([
          ['n1', status(timeline.now() < leadsUntil ? 'leader' : 'follower')],
          ['n2', { ...status('follower'), ...second }],
          ['n3', own && { ...status('follower'), ...own }],
        ]),
      );
    };
    const write = () => Promise.resolve(isWritable && ++writes > 0);
    const lagging = await awaitCatchUp({
      members,
      leaderRole: 'leader',
      poll,
      write,
      timeline,
      limit: LIMIT_MS,
      signal,
    });
    return {
      lagging,
      verdict: undefined,
      warnings: caveatsOfLag(lagging).map(({ reason }) => reason),
      ...judgeCatchUp({ within: LIMIT_MS, isVirtual, lagging }),
    };
  }

  test.each<[string, Third, string]>([
    ['whose commit index stands still', () => ({ commit: 7 }), 'node left behind'],
    ['that stops applying', () => ({ applied: 7 }), 'node left behind'],
    [
      'that appends but stops committing',
      (_, writes) => ({ commit: 7, logEnd: 100 + writes }),
      'node left behind',
    ],
    [
      'that commits but stops applying',
      (_, writes) => ({ commit: 100 + writes, applied: 7 }),
      'node left behind',
    ],
    ['that still leads an old term', () => ({ role: 'leader', term: 1, commit: 7 }), 'node left behind'],
    [
      'that stays a candidate',
      (seconds) => ({ role: 'candidate', term: seconds, commit: 7, applied: 7 }),
      'node without a role',
    ],
    ['that gives no status', () => undefined, 'node without a role'],
  ])('a member %s is a finding', async (_, third, kind) => {
    const stuck: Third = (seconds, writes) =>
      third(seconds, writes) && { commit: 100, applied: 100, ...third(seconds, writes) };
    expect(await judge(stuck)).toMatchObject({
      verdict: 'invalid',
      anomalies: [{ kind }],
      lagging: [{ node: 'n3' }],
    });
  });

  test.each<[string, Third]>([
    [
      'that needs three times the limit but makes progress',
      (seconds) => ({ commit: Math.floor(seconds * 3.5) }),
    ],
    ['that learns of a commit only with the next write', (_, writes) => ({ commit: 99 + writes })],
    [
      'that fetches its log for three times the limit before it commits',
      (seconds) => (seconds < 30 ? { commit: 7, applied: 7, logEnd: Math.floor(7 + 3 * seconds) } : {}),
    ],
    ['that is a witness', () => ({ role: 'witness', commit: 0 })],
    ['that has no state machine', () => ({ applied: 0 })],
  ])('a member %s has recovered', async (_, third) => {
    expect((await judge(third)).lagging).toEqual([]);
  });

  test('a member that still makes progress at the end, or whose leader makes none, is only a warning', async () => {
    const slow = await judge((seconds) => ({ commit: Math.floor(seconds / 5), applied: 0 }));
    const idle = await judge(() => ({ commit: 7 }), { isWritable: false });
    for (const { verdict, warnings } of [slow, idle])
      expect([verdict, warnings?.length]).toEqual([undefined, 1]);
  });

  test('a member that stands still is a finding even if the wait ends during an election', async () => {
    expect((await judge(() => ({ commit: 7 }), { leadsUntil: LIMIT_MS - 1000 })).verdict).toBe('invalid');
  });

  test('a commit index of 0 is a finding on one follower, and only a warning on all of them', async () => {
    const zero = { commit: 0, applied: 0 };
    expect((await judge(() => zero)).verdict).toBe('invalid');
    const { verdict, warnings } = await judge(() => zero, { second: zero });
    expect([verdict, warnings?.length]).toEqual([undefined, 2]);
  });

  test('a member that stands still in real time makes the run unknown', async () => {
    expect((await judge(() => ({ commit: 7, applied: 7 }), { isVirtual: false })).verdict).toBe('unknown');
  });

  test('only actions that are known as maintenance leave the members as they are', () => {
    const actions = ['snapshot', 'transfer-leader', 'shrink', 'restore-snapshot'];
    expect(actions.map((run) => mayChangeMembers({ name: 'do', parameters: { run } }))).toEqual([
      false,
      false,
      true,
      true,
    ]);
  });
});

describe('comparing replicas', () => {
  async function judge(
    copy: (node: string, seconds: number) => Json | undefined,
    isUnordered = false,
    error = 'status 503',
  ) {
    const timeline = instantTimeline();
    const invoke = ({ node = '' }): Promise<Completion> => {
      const value = copy(node, timeline.now() / 1000);
      return Promise.resolve(value === undefined ? { type: 'fail', error } : { type: 'ok', value, node });
    };
    const reads = new ReplicaReads(members, {
      reads: [{ f: 'read', key: 'k1' }],
      invoke,
      isUnordered,
      timeline,
      signal,
    });
    const checker = new ReplicasChecker();
    checker.push({
      index: 0,
      time: 0,
      process: 'runner',
      type: 'info',
      f: 'replicas',
      value: await reads.settle([], LIMIT_MS),
    });
    return checker.finish();
  }

  test.each<[Json, Json, string]>([
    ['a', null, 'n1 and n2 have "a", but n3 has null'],
    [[1, 2, 3], [1, 3], 'n1 and n2 have 2, but n3 lacks 2'],
    [[1, 2, 3], [1, 3, 2], 'at position 2, n1 and n2 have 2, but n3 has 3'],
  ])(
    'a lasting difference between %j and %j is a finding that shows the nodes',
    async (usual, third, text) => {
      const { verdict, summary } = await judge((node) => (node === 'n3' ? third : usual));
      expect([verdict, summary]).toEqual(['invalid', `replicas differ on 1 of 1 key: for key "k1", ${text}`]);
    },
  );

  test('copies that converge late, or sets in another order, agree', async () => {
    expect(
      (await judge((node, seconds) => (node === 'n3' ? Math.min(3, Math.floor(seconds / 8)) : 3))).verdict,
    ).toBe('valid');
    expect((await judge((node) => (node === 'n3' ? [2, 1] : [1, 2]), true)).verdict).toBe('valid');
  });

  test('a node that always refuses the read makes the run unknown, and is not said to agree', async () => {
    expect(await judge((node) => (node === 'n3' ? undefined : 1))).toMatchObject({
      verdict: 'unknown',
      summary: 'the copy of n3 could not be read: status 503; n1, n2 agree on 1 key',
    });
  });

  test('a node that does not hold the key is named in a warning', async () => {
    expect(await judge((node) => (node === 'n3' ? undefined : 1), false, 'MOVED 7 n1')).toMatchObject({
      verdict: 'valid',
      summary: 'n1, n2 agree on 1 key',
      warnings: ['the copy of n3 could not be read: MOVED 7 n1'],
    });
  });

  test('any one refused read leaves the verdict as it is', async () => {
    for (let refused = 0; refused < 60; refused++)
      for (const [third, expected] of [
        [1, 'valid'],
        [2, 'invalid'],
      ] as const) {
        let reads = 0;
        const { verdict } = await judge((node) =>
          reads++ === refused ? undefined : node === 'n3' ? third : 1,
        );
        expect(verdict, `read ${refused}`).toBe(expected);
      }
  });

  test('a node that lagged and then stops answering is unknown, not a finding', async () => {
    expect((await judge((node, seconds) => (node !== 'n3' ? 1 : seconds < 1 ? 0 : undefined))).verdict).toBe(
      'unknown',
    );
  });
});
