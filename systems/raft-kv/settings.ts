/** The options that a plan can set, and their conversion to typed `Settings`. */
import type { OptionSpec, OptionValues, RunTiming } from '../contract.ts';
import { expiresEarly, outlastsSettle } from '../kit/timing.ts';
import { sessionOptions } from '../kit/session-options.ts';

export const options = {
  electionTimeout: {
    about:
      'Election timeout. A follower starts an election after one to two times this long without a leader.',
    kind: 'duration',
    default: 300,
    min: 20,
    max: 60_000,
  },
  heartbeat: {
    about: 'Heartbeat interval when there is nothing to replicate.',
    kind: 'duration',
    default: 50,
    min: 5,
    max: 10_000,
  },
  preVote: {
    about: 'Run a pre-vote before each election (thesis §9.6).',
    kind: 'flag',
    default: true,
  },
  checkQuorum: {
    about: 'A leader steps down if it hears from no majority for an election timeout (thesis §6.2).',
    kind: 'flag',
    default: true,
  },
  leaseReads: {
    about:
      'The leader answers reads on a lease (thesis §6.4.1), without asking a majority each time. Safe only while clock errors stay within `clockBound`.',
    kind: 'flag',
    default: false,
  },
  clockBound: {
    about:
      'With `leaseReads`: the maximum time that a clock may lose within two election timeouts, by drift or by a jump. Leases are this much shorter than the election timeout.',
    kind: 'duration',
    default: 50,
    min: 0,
    max: 60_000,
  },
  snapshotEvery: {
    about: 'Number of applied entries between snapshots; half as many stay in the log for slow followers.',
    kind: 'count',
    default: 10_000,
    min: 10,
    max: 10_000_000,
  },
  snapshotChunk: {
    about: 'Characters per message of a snapshot transfer.',
    kind: 'count',
    default: 65_536,
    min: 16,
    max: 1_048_576,
  },
  maxBatch: {
    about: 'Maximum entries per append message.',
    kind: 'count',
    default: 1024,
    min: 1,
    max: 65_536,
  },
  maxInFlight: {
    about: 'Maximum unacknowledged append messages per follower.',
    kind: 'count',
    default: 32,
    min: 1,
    max: 1024,
  },
  maxPending: {
    about:
      'Maximum number of pending reads, and of pending writes, on the leader; more are rejected as overloaded.',
    kind: 'count',
    default: 10_000,
    min: 1,
    max: 1_000_000,
  },
  members: {
    about:
      'Initial number of members; the `do` fault adds and removes members. With 0, all nodes are permanent members.',
    kind: 'count',
    default: 0,
    min: 0,
    max: 9,
  },
  ...sessionOptions,
} as const satisfies { readonly [name: string]: OptionSpec };

type Options = typeof options;
export type Settings = {
  readonly [Name in keyof Options]: Options[Name]['kind'] extends 'flag' ? boolean : number;
};

export function settingsFrom(values: OptionValues): Settings {
  const number = (name: keyof Options, fallback: number): number => {
    const value = values[name];
    return typeof value === 'number' ? value : fallback;
  };
  const flag = (name: keyof Options, fallback: boolean): boolean => {
    const value = values[name];
    return typeof value === 'boolean' ? value : fallback;
  };
  return {
    electionTimeout: number('electionTimeout', options.electionTimeout.default),
    heartbeat: number('heartbeat', options.heartbeat.default),
    preVote: flag('preVote', options.preVote.default),
    checkQuorum: flag('checkQuorum', options.checkQuorum.default),
    leaseReads: flag('leaseReads', options.leaseReads.default),
    clockBound: number('clockBound', options.clockBound.default),
    snapshotEvery: number('snapshotEvery', options.snapshotEvery.default),
    snapshotChunk: number('snapshotChunk', options.snapshotChunk.default),
    maxBatch: number('maxBatch', options.maxBatch.default),
    maxInFlight: number('maxInFlight', options.maxInFlight.default),
    maxPending: number('maxPending', options.maxPending.default),
    members: number('members', options.members.default),
    maxSessions: number('maxSessions', options.maxSessions.default),
    attemptTimeout: number('attemptTimeout', options.attemptTimeout.default),
  };
}

/** An election starts within two timeouts, and may have to be repeated. */
export function timingProblem(run: RunTiming): string | undefined {
  return (
    outlastsSettle(run, { electionTimeout: 6 }) ?? expiresEarly(run.options, 'electionTimeout', 'heartbeat')
  );
}
