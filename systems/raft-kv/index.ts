/** Raft KV: a replicated key-value store on Raft. */
import type { System } from '../contract.ts';
import { SessionClient } from '../kit/session-client.ts';
import { actions } from './actions.ts';
import { bugs, bugsNamed } from './bugs.ts';
import { invariants } from './invariants.ts';
import { marks } from './marks.ts';
import { KvNode } from './kv-node.ts';
import { options, settingsFrom, timingProblem } from './settings.ts';

export const system: System = {
  name: 'raft-kv',
  about: 'A linearizable key-value store: Raft with pre-vote, ReadIndex, sessions and snapshots.',
  roles: ['leader', 'candidate', 'follower'],
  leaderRole: 'leader',
  nodes: { default: 3, min: 1, max: 9 },
  operations: ['get', 'put', 'append', 'cas', 'delete'],
  bugs,
  options,
  timingProblem,
  marks,
  invariants,
  actions,
  createNode: (env, config) => new KvNode(env, settingsFrom(config.options), bugsNamed(config.bugs)),
  createClient: (env, config) =>
    new SessionClient(env, {
      nodes: env.nodes,
      isRead: ({ f }) => f === 'get',
      valueReturningFunctions: ['get'],
      attemptTimeout: settingsFrom(config.options).attemptTimeout,
    }),
};
