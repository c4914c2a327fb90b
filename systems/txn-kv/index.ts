/** Transactional KV: multi-key transactions on a Raft log, with a configurable isolation level. */
import type { System } from '../contract.ts';
import { SessionClient } from '../kit/session-client.ts';
import { invariants } from '../raft-kv/invariants.ts';
import { settingsFrom } from '../raft-kv/settings.ts';
import { bugs, bugsNamed } from './bugs.ts';
import { marks } from './marks.ts';
import { TxnNode } from './node.ts';
import { options, txnSettingsFrom, timingProblem } from './settings.ts';
import { areSteps, readsOnly } from './steps.ts';

export const system: System = {
  name: 'txn-kv',
  about: 'Multi-key transactions on a Raft log: serializable, snapshot isolation or read committed.',
  roles: ['leader', 'candidate', 'follower'],
  leaderRole: 'leader',
  nodes: { default: 3, min: 1, max: 9 },
  operations: ['txn'],
  bugs,
  options,
  timingProblem,
  weakModes: [
    { option: 'isolation', value: 'read-committed', isolation: 'read-committed', checks: { bank: [] } },
    { option: 'isolation', value: 'snapshot-isolation', isolation: 'strong-snapshot-isolation' },
  ],
  marks,
  invariants,
  createNode: (env, config) =>
    new TxnNode(
      env,
      { ...settingsFrom(config.options), ...txnSettingsFrom(config.options) },
      bugsNamed(config.bugs),
    ),
  createClient: (env, config) =>
    new SessionClient(env, {
      nodes: env.nodes,
      isRead: ({ value }) => areSteps(value) && readsOnly(value),
      valueReturningFunctions: ['txn'],
      attemptTimeout: settingsFrom(config.options).attemptTimeout,
    }),
};
