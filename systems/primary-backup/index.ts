/** Primary/backup: a deterministic service on a primary and its backup, modelled on VM-FT. */
import type { System } from '../contract.ts';
import { SessionClient } from '../kit/session-client.ts';
import { Arbiter } from './arbiter.ts';
import { bugs, bugsNamed } from './bugs.ts';
import { invariants } from './invariants.ts';
import { marks } from './marks.ts';
import { arbiterOf } from './messages.ts';
import { Replica } from './replica.ts';
import { options, settingsFrom, timingProblem } from './settings.ts';

export const system: System = {
  name: 'primary-backup',
  about:
    'Primary-backup replication modeled on VM-FT: a primary, a backup, spares and a test-and-set arbiter.',
  roles: ['primary', 'backup', 'spare', 'waiting', 'arbiter'],
  leaderRole: 'primary',
  nodes: { default: 4, min: 3, max: 9 },
  // A primary that has no backup yet cannot be replaced.
  tolerates: () => 0,
  operations: ['get', 'put', 'append', 'cas', 'delete', 'draw', 'tick'],
  bugs,
  options,
  timingProblem,
  marks,
  invariants,
  createNode(env, config) {
    const seeded = bugsNamed(config.bugs);
    if (env.id === arbiterOf([env.id, ...env.peers])) return new Arbiter(env, seeded);
    return new Replica(env, settingsFrom(config.options), seeded);
  },
  createClient: (env, config) =>
    new SessionClient(env, {
      nodes: env.nodes.filter((node) => node !== arbiterOf(env.nodes)),
      isRead: ({ f }) => f === 'get' || f === 'tick',
      valueReturningFunctions: ['get', 'tick', 'draw'],
      attemptTimeout: settingsFrom(config.options).attemptTimeout,
    }),
};
