/** The options that a plan can set, and their conversion to `Settings`. */
import type { OptionSpec, OptionValues, RunTiming } from '../contract.ts';
import { expiresEarly, outlastsSettle } from '../kit/timing.ts';

export const options = {
  mode: {
    about:
      'strong: linearizable per region and per log. relaxed: as in the paper, record append at least once, reads from any replica.',
    kind: 'choice',
    values: ['strong', 'relaxed'],
    default: 'strong',
  },
  chunkSize: { about: 'Chunk size in bytes.', kind: 'count', default: 1024, min: 128, max: 67_108_864 },
  replicas: { about: 'Number of replicas of each chunk.', kind: 'count', default: 3, min: 1, max: 7 },
  lease: {
    about: 'Duration of a primary’s lease, on the master’s clock.',
    kind: 'duration',
    default: 2000,
    min: 100,
    max: 600_000,
  },
  leaseMargin: {
    about:
      'Percentage by which the holder shortens its lease, to allow for clock drift. No margin protects against a clock jump.',
    kind: 'count',
    default: 20,
    min: 0,
    max: 90,
  },
  heartbeat: {
    about: 'Interval at which chunkservers report their chunks to the master.',
    kind: 'duration',
    default: 200,
    min: 10,
    max: 60_000,
  },
  deadAfter: {
    about: 'Time without a heartbeat after which the master considers a chunkserver dead.',
    kind: 'duration',
    default: 1000,
    min: 20,
    max: 600_000,
  },
  resend: {
    about: 'Time before an unacknowledged message is resent.',
    kind: 'duration',
    default: 50,
    min: 5,
    max: 10_000,
  },
  secondaryTimeout: {
    about: 'Time after which a replica that does not acknowledge is dropped.',
    kind: 'duration',
    default: 400,
    min: 20,
    max: 60_000,
  },
  checkpointEvery: {
    about: 'Number of operation log records between checkpoints.',
    kind: 'count',
    default: 1000,
    min: 5,
    max: 1_000_000,
  },
  compactAfter: {
    about: 'Bytes of mutations after which a chunk’s file is compacted.',
    kind: 'count',
    default: 262_144,
    min: 256,
    max: 268_435_456,
  },
  trash: {
    about: 'How long a deleted file’s chunks are kept.',
    kind: 'duration',
    default: 5000,
    min: 0,
    max: 600_000,
  },
  pushBuffer: {
    about:
      'Size of a chunkserver’s buffer for pushed data, in bytes; the least recently used data is evicted.',
    kind: 'count',
    default: 67_108_864,
    min: 64,
    max: 1_073_741_824,
  },
  maxPending: {
    about: 'Maximum number of mutations in flight per chunk; more are rejected as overloaded.',
    kind: 'count',
    default: 1000,
    min: 1,
    max: 100_000,
  },
  attemptTimeout: {
    about: 'Time that a client waits for a response before it retries.',
    kind: 'duration',
    default: 500,
    min: 10,
    max: 60_000,
  },
  // The cache lifetime bounds how stale a relaxed read can be. The checker allows 2 s, so the maximum must not exceed
  // that.
  cacheFor: {
    about: 'How long a client caches a chunk’s location.',
    kind: 'duration',
    default: 1000,
    min: 0,
    max: 2000,
  },
} as const satisfies { readonly [name: string]: OptionSpec };

type Options = typeof options;
type NumericOptionName = {
  [Name in keyof Options]: Options[Name]['kind'] extends 'choice' ? never : Name;
}[keyof Options];

export type Settings = { readonly [Name in NumericOptionName]: number } & {
  readonly isStronglyConsistent: boolean;
};

export function settingsFrom(values: OptionValues): Settings {
  const number = (name: NumericOptionName): number => {
    const value = values[name];
    return typeof value === 'number' ? value : options[name].default;
  };
  return {
    isStronglyConsistent: values.mode !== 'relaxed',
    chunkSize: number('chunkSize'),
    replicas: number('replicas'),
    lease: number('lease'),
    leaseMargin: number('leaseMargin'),
    heartbeat: number('heartbeat'),
    deadAfter: number('deadAfter'),
    resend: number('resend'),
    secondaryTimeout: number('secondaryTimeout'),
    checkpointEvery: number('checkpointEvery'),
    compactAfter: number('compactAfter'),
    trash: number('trash'),
    pushBuffer: number('pushBuffer'),
    maxPending: number('maxPending'),
    attemptTimeout: number('attemptTimeout'),
    cacheFor: number('cacheFor'),
  };
}

/** The master may wait for a lease to expire, for a chunkserver to be dead, and for the reports of the others. */
export function timingProblem(run: RunTiming): string | undefined {
  return (
    outlastsSettle(run, { lease: 2, deadAfter: 1, secondaryTimeout: 2, heartbeat: 2, resend: 4 }) ??
    expiresEarly(run.options, 'deadAfter', 'heartbeat')
  );
}
