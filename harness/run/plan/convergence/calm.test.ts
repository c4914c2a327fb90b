import { expect, test } from 'vitest';
import { judgeCalmPeriod, judgeProgress } from '../../../../checkers/run/calm.ts';
import type { ProgramStatus } from '../../../../systems/contract.ts';
import type { Timeline } from '../../../hosts/timeline.ts';
import { awaitProgress, watchCalmPeriod } from './calm.ts';

type Changes = (seconds: number) => Record<string, Partial<ProgramStatus>>;
const NODES = ['n1', 'n2', 'n3'];
const BEHIND = 'node behind while idle';
const DEPOSED = 'leaders deposed repeatedly';
const lateFollower: Changes = (seconds) => ({ n3: { commit: seconds < 30 ? 5 : 9 } });
const elections =
  (count: number): Changes =>
  (seconds) => ({ n1: { term: 1 + Math.min(count, Math.floor(seconds)) } });
const electionsAt =
  (...times: number[]): Changes =>
  (seconds) => ({ n1: { term: 1 + times.filter((time) => time <= seconds).length } });

/** Returns the options for watching three nodes, and aborts after `limit` ms. */
function clusterWith(changesAt: Changes, limit = Infinity) {
  let now = 0;
  const end = new AbortController();
  const statusOf = (node: string): ProgramStatus => ({
    role: node === 'n1' ? 'leader' : 'follower',
    leader: 'n1',
    term: 1,
    commit: 9,
    ...changesAt(now / 1000)[node],
  });
  const sleepUntil = async (time: number): Promise<void> => {
    now = time;
    if (now >= limit) end.abort();
  };
  return {
    members: NODES.map((node) => ({ node, group: '', isOnlyPrinted: false })),
    leaderRole: 'leader',
    poll: async () => new Map(NODES.map((node) => [node, statusOf(node)])),
    pace: 1000,
    timeline: { now: () => now, sleepUntil } as unknown as Timeline,
    signal: end.signal,
  };
}

test.each<[string, string | undefined, Changes, object?]>([
  ['a healthy cluster', undefined, () => ({})],
  ['a follower that needs 30 s', BEHIND, lateFollower],
  ['the same in a slower system', undefined, lateFollower, { pace: 2000 }],
  ['a follower that advances slowly', undefined, (seconds) => ({ n3: { commit: Math.floor(seconds / 10) } })],
  ['a witness', undefined, () => ({ n3: { role: 'witness', commit: 0 } })],
  [
    'followers that lack only the last commit',
    undefined,
    () => ({ n2: { commit: 8 }, n3: { commit: 8, logEnd: 9 } }),
  ],
  ['one that also lacks the entry', BEHIND, () => ({ n2: { commit: 8 }, n3: { commit: 8, logEnd: 8 } })],
  ['four elections in 20 s', undefined, electionsAt(2, 8, 14, 20)],
  ['five elections in 21 s', DEPOSED, electionsAt(1, 6, 11, 16, 21)],
  ['a series of elections with a pause', DEPOSED, electionsAt(1, 2, 3, 4, 5, 15, 25)],
  ['elections that end within the patience', undefined, elections(19)],
  ['elections that outlast it', DEPOSED, elections(20)],
  ['the same with a longer `settle`', undefined, elections(20), { minPatience: 30_000 }],
  ['the same under load', DEPOSED, elections(20), { write: () => Promise.resolve() }],
])('a calm period with %s gives the finding %s', async (_, kind, changesAt, options = {}) => {
  const report = await watchCalmPeriod({
    ...clusterWith(changesAt),
    write: undefined,
    minPatience: 15_000,
    ...options,
  });
  expect(report && judgeCalmPeriod(report).anomalies?.[0]?.kind).toBe(kind);
});

const alwaysBehind: Changes = (seconds) => {
  const commit = 9 + Math.floor(seconds);
  return { n1: { commit }, n2: { commit }, n3: { commit: commit - 4 } };
};

test.each<[string, number, Changes, { maxWatch?: number; servesFrom?: number }?]>([
  ['a healthy cluster', 2, () => ({})],
  ['a healthy cluster in a short run', 0.5, () => ({}), { maxWatch: 500 }],
  ['a follower that needs 30 s', 30, lateFollower],
  ['a follower that never catches up', 60, () => ({ n3: { commit: 5 } })],
  ['a follower that keeps its distance under load', 4, alwaysBehind],
  ['writes that fail for 20 s', 20, () => ({}), { servesFrom: 20_000 }],
  ['no leader', 6, () => ({ n1: { role: 'follower' } })],
  ['one election', 3, elections(1)],
  ['two elections', 8, elections(2)],
  ['endless elections', 60, elections(Infinity)],
])('with %s, a period during a run of 60 s lasts %d s', async (_, seconds, changesAt, options = {}) => {
  const { maxWatch = Infinity, servesFrom = 0 } = options;
  const cluster = clusterWith(changesAt, 60_000);
  await awaitProgress({ ...cluster, maxWatch, isServing: () => cluster.timeline.now() >= servesFrom });
  expect(cluster.timeline.now() / 1000).toBe(seconds);
});

const lagOf = (node: string) =>
  ({ node, leader: 'n1', role: 'follower', field: 'commit', state: 'stalled' }) as const;

test.each([
  ['its own lag', { lagging: [lagOf('n3')] }, []],
  ['the lag of another node', { lagging: [lagOf('n2'), lagOf('n3')] }, [BEHIND]],
  ['both', [{ lagging: [lagOf('n2')] }, { leaders: [{ node: 'n1', term: '9' }] }], [BEHIND, DEPOSED]],
  ['elections', { leaders: [{ node: 'n1', term: '9' }] }, [DEPOSED]],
])('after %s in a calm period, a node left behind hides no other finding', (_, calm, others) => {
  const { anomalies } = judgeProgress(
    [calm].flat().map((one) => ({ within: 1000, lagging: [], leaders: [], ...one })),
    { within: 1000, isVirtual: true, lagging: [lagOf('n3')] },
  )!;
  expect(anomalies!.map(({ kind }) => kind)).toEqual(['node left behind', ...others]);
});
