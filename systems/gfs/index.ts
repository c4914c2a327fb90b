/** A file system modeled on GFS: one master, several chunkservers and a client library. */
import type { System } from '../contract.ts';
import { bugs, bugsNamed } from './bugs.ts';
import { GfsClient } from './client.ts';
import { invariants } from './invariants.ts';
import { marks } from './marks.ts';
import { createNode } from './node.ts';
import { options, settingsFrom, timingProblem } from './settings.ts';

export const system: System = {
  name: 'gfs',
  about:
    'A file system modeled on GFS: a master with an operation log, chunkservers with leases, and record append.',
  roles: ['master', 'chunkserver'],
  leaderRole: 'master',
  nodes: { default: 5, min: 4, max: 9 },
  // The master has no replica.
  tolerates: () => 0,
  operations: [
    'create',
    'delete',
    'rename',
    'snapshot',
    'stat',
    'list',
    'read',
    'write',
    'append',
    'records',
  ],
  bugs,
  options,
  timingProblem,
  weakModes: [
    {
      option: 'mode',
      value: 'relaxed',
      checks: { 'gfs-file': ['gfs-regions'], 'gfs-append': ['record-append'], 'gfs-snapshot': [] },
    },
  ],
  marks,
  invariants,
  createNode: (env, config) => createNode(env, settingsFrom(config.options), bugsNamed(config.bugs)),
  createClient: (env, config) => new GfsClient(env, settingsFrom(config.options), bugsNamed(config.bugs)),
};
