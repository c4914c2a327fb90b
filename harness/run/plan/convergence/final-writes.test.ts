/** The writes at the end of a run must neither repair a difference between replicas nor cause one. */
import { expect, test } from 'vitest';
import { ReplicasChecker } from '../../../../checkers/run/replicas.ts';
import type { Op } from '../../../../history/op.ts';
import type { Invocation } from '../../../../systems/contract.ts';
import { Convergence } from './convergence.ts';

/** What is special about n3. */
interface Follower {
  readonly lag?: number;
  readonly lagsUntil?: number;
  readonly lacks?: number;
  readonly errorOfSecondKey?: string;
}

/** Three nodes share a log that starts as 1, 2, 3. A read returns its last value or, of a set, all values. */
async function verdictOf(
  workload: string,
  { lag = 0, lagsUntil = Infinity, lacks, errorOfSecondKey }: Follower,
) {
  let now = 0;
  const log = [1, 2, 3];
  const nodes = ['n1', 'n2', 'n3'];
  const commitOf = (node?: string) => log.length - (node === 'n3' && now < lagsUntil ? lag : 0);
  const answer = ({ f, key, node, value }: Invocation) => {
    if (f === 'put') log.push(value as number);
    if (node === 'n3' && key === 'k2') return { type: 'fail', error: errorOfSecondKey };
    const copy = log.slice(0, commitOf(node)).filter((one) => node !== 'n3' || one !== lacks);
    return { type: 'ok', node, value: workload === 'set' ? copy : copy.at(-1) };
  };
  const options = {
    system: { operations: ['local'], leaderRole: 'leader' },
    host: {
      nodes,
      status: async (node: string) => ({
        role: node === 'n1' ? 'leader' : 'follower',
        commit: commitOf(node),
      }),
    },
    timeline: { now: () => now, sleepUntil: async (time: number) => void (now = time) },
    members: nodes.map((node) => ({ node, group: '' })),
    load: {
      finalInvocations: (errorOfSecondKey ? ['k1', 'k2'] : ['k1']).map((key) => ({ f: 'get', key })),
      clientProcessNumbers: [0],
      invokeUnrecorded: async (calls: { invocation: Invocation }[]) =>
        calls.map(({ invocation }) => answer(invocation)),
    },
    writes: {
      generator: { next: () => ({ f: 'put', key: 'k1', value: log.length + 1 }) },
      functions: new Set(['put']),
      isRead: ({ f }: Invocation) => f === 'get',
    },
    limit: 5000,
    comparesCopies: true,
    signal: new AbortController().signal,
  };
  const convergence = new Convergence(
    { workload: { name: workload }, checks: [] } as never,
    options as never,
  );
  await convergence.begin();
  await convergence.write(0);
  const checker = new ReplicasChecker();
  for (const entry of await convergence.finish()) checker.push(entry as Op);
  return checker.finish().verdict;
}

test.each<[string, Follower, string]>([
  ['kv', {}, 'valid'],
  ['kv', { lacks: 3 }, 'invalid'],
  ['kv', { lacks: 3, lag: 1, lagsUntil: 500 }, 'invalid'],
  ['kv', { lag: 1 }, 'valid'],
  ['set', { lag: 1 }, 'valid'],
  ['set', { lag: 1, lacks: 1 }, 'invalid'],
  ['kv', { errorOfSecondKey: 'status 500' }, 'unknown'],
  ['kv', { errorOfSecondKey: 'status 404' }, 'valid'],
])('the replicas of a %s with the follower %j are %s', async (workload, follower, verdict) => {
  expect(await verdictOf(workload, follower)).toBe(verdict);
});
