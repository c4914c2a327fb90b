import { expect, test } from 'vitest';
import { judgeCalmPeriod } from '../../../../checkers/run/calm.ts';
import type { ProgramStatus } from '../../../../systems/contract.ts';
import type { Timeline } from '../../../hosts/timeline.ts';
import { watchCalmPeriod } from './calm.ts';

type Changes = (seconds: number) => Record<string, Partial<ProgramStatus>>;
const NODES = ['n1', 'n2', 'n3'];
const BEHIND = 'node behind while idle';
const DEPOSED = 'leaders deposed repeatedly';
const lateFollower: Changes = (seconds) => ({ n3: { commit: seconds < 30 ? 5 : 9 } });
const elections =
  (count: number): Changes =>
  (seconds) => ({ n1: { term: 1 + Math.min(count, Math.floor(seconds)) } });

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
  ['four elections', undefined, elections(4)],
  ['five elections', DEPOSED, elections(5)],
  ['five elections under load', DEPOSED, elections(5), { write: () => Promise.resolve() }],
])('a calm period with %s gives the finding %s', async (_, kind, changesAt, options = {}) => {
  let now = 0;
  const statusOf = (node: string): ProgramStatus => ({
    role: node === 'n1' ? 'leader' : 'follower',
    leader: 'n1',
    term: 1,
    commit: 9,
    ...changesAt(now / 1000)[node],
  });
  const report = await watchCalmPeriod({
    members: NODES.map((node) => ({ node, group: '', isOnlyPrinted: false })),
    leaderRole: 'leader',
    poll: async () => new Map(NODES.map((node) => [node, statusOf(node)])),
    write: undefined,
    pace: 1000,
    minPatience: 15_000,
    timeline: {
      now: () => now,
      sleepUntil: async (time: number) => void (now = time),
    } as unknown as Timeline,
    signal: new AbortController().signal,
    ...options,
  });
  expect(report && judgeCalmPeriod(report).anomalies?.[0]?.kind).toBe(kind);
});
