/** The options that a plan can set, and their conversion to typed `Settings`. */
import type { OptionSpec, OptionValues, RunTiming } from '../contract.ts';
import { expiresEarly, outlastsSettle } from '../kit/timing.ts';
import { sessionOptions } from '../kit/session-options.ts';

export const options = {
  heartbeat: {
    about: 'Heartbeat interval between primary and backup when there is nothing to replicate.',
    kind: 'duration',
    default: 50,
    min: 5,
    max: 10_000,
  },
  failureTimeout: {
    about: 'Time without a message from the peer after which a replica asks the arbiter to serve alone.',
    kind: 'duration',
    default: 300,
    min: 20,
    max: 60_000,
  },
  lagBound: {
    about: 'Number of entries by which the backup may lag before the primary throttles requests.',
    kind: 'count',
    default: 2000,
    min: 1,
    max: 1_000_000,
  },
  transferChunk: {
    about: 'Characters per message of a state transfer.',
    kind: 'count',
    default: 65_536,
    min: 16,
    max: 1_048_576,
  },
  snapshotEvery: {
    about: 'Number of executed entries between local snapshots.',
    kind: 'count',
    default: 10_000,
    min: 10,
    max: 10_000_000,
  },
  maxBatch: {
    about: 'Maximum entries per message on the logging channel.',
    kind: 'count',
    default: 1024,
    min: 1,
    max: 65_536,
  },
  maxPending: {
    about: 'Maximum number of pending requests on the primary; more are rejected as overloaded.',
    kind: 'count',
    default: 10_000,
    min: 1,
    max: 1_000_000,
  },
  ...sessionOptions,
} as const satisfies { readonly [name: string]: OptionSpec };

export type Settings = { readonly [name in keyof typeof options]: number };

export function settingsFrom(values: OptionValues): Settings {
  const number = (name: keyof typeof options): number => {
    const value = values[name];
    return typeof value === 'number' ? value : options[name].default;
  };
  return {
    heartbeat: number('heartbeat'),
    failureTimeout: number('failureTimeout'),
    lagBound: number('lagBound'),
    transferChunk: number('transferChunk'),
    snapshotEvery: number('snapshotEvery'),
    maxBatch: number('maxBatch'),
    maxPending: number('maxPending'),
    maxSessions: number('maxSessions'),
    attemptTimeout: number('attemptTimeout'),
  };
}

export function timingProblem(run: RunTiming): string | undefined {
  return (
    outlastsSettle(run, { failureTimeout: 3 }) ?? expiresEarly(run.options, 'failureTimeout', 'heartbeat')
  );
}
