/** The options that a plan can set, and their conversion to `Settings`. */
import type { OptionSpec, OptionValues, RunTiming } from '../contract.ts';
import { expiresEarly, outlastsSettle } from '../kit/timing.ts';

export const options = {
  heartbeat: {
    about: 'Interval of worker heartbeats and of timeout checks.',
    kind: 'duration',
    default: 50,
    min: 5,
    max: 10_000,
  },
  workerTimeout: {
    about:
      'Time without a heartbeat after which a worker is considered dead; its tasks and completed maps are rerun.',
    kind: 'duration',
    default: 1000,
    min: 50,
    max: 600_000,
  },
  backupAfter: {
    about: 'Running time after which a task gets a backup attempt, if a worker is idle.',
    kind: 'duration',
    default: 1000,
    min: 10,
    max: 600_000,
  },
  retry: {
    about: 'Time that a worker waits for a response before it retries.',
    kind: 'duration',
    default: 100,
    min: 5,
    max: 60_000,
  },
  fetchTimeout: {
    about: 'Timeout for fetching a map output; after it, the map is rerun.',
    kind: 'duration',
    default: 1000,
    min: 20,
    max: 600_000,
  },
  slice: {
    about:
      'Size of a slice: the characters that a worker maps, or the keys it reduces, before it handles messages.',
    kind: 'count',
    default: 1_048_576,
    min: 1,
    max: 16_777_216,
  },
  pace: {
    about: 'Pause between two slices, which makes small jobs take as long as large ones.',
    kind: 'duration',
    default: 0,
    min: 0,
    max: 60_000,
  },
  chunk: {
    about: 'Maximum bytes of a file per message.',
    kind: 'count',
    default: 262_144,
    min: 16,
    max: 1_048_576,
  },
  checkpointEvery: {
    about: 'Number of coordinator log records between checkpoints.',
    kind: 'count',
    default: 1000,
    min: 5,
    max: 1_000_000,
  },
  maxJobs: {
    about: 'Maximum number of jobs that the coordinator stores, with their outputs; more are rejected.',
    kind: 'count',
    default: 10_000,
    min: 1,
    max: 1_000_000,
  },
  inlineOutput: {
    about:
      'Largest output, in bytes, that is returned as text; for larger outputs, clients get lengths and checksums.',
    kind: 'count',
    default: 262_144,
    min: 0,
    max: 1_048_576,
  },
  attemptTimeout: {
    about: 'Time that a client waits for the coordinator before it retries.',
    kind: 'duration',
    default: 1000,
    min: 10,
    max: 600_000,
  },
  module: {
    about: 'Path of a JavaScript module that exports `map` and `reduce`, for jobs of the kind `module`.',
    kind: 'text',
    default: '',
  },
} as const satisfies { readonly [name: string]: OptionSpec };

type Options = typeof options;
type NumberOption = { [N in keyof Options]: Options[N]['default'] extends number ? N : never }[keyof Options];

export type Settings = { readonly [Name in NumberOption]: number } & { readonly module: string };

export function settingsFrom(values: OptionValues): Settings {
  const number = (name: NumberOption): number => {
    const value = values[name];
    return typeof value === 'number' ? value : options[name].default;
  };
  return {
    heartbeat: number('heartbeat'),
    workerTimeout: number('workerTimeout'),
    backupAfter: number('backupAfter'),
    retry: number('retry'),
    fetchTimeout: number('fetchTimeout'),
    slice: number('slice'),
    pace: number('pace'),
    chunk: number('chunk'),
    checkpointEvery: number('checkpointEvery'),
    maxJobs: number('maxJobs'),
    inlineOutput: number('inlineOutput'),
    attemptTimeout: number('attemptTimeout'),
    module: jobModulePath(values),
  };
}

/** Returns the path of the user's job module, or '' if none is set. */
export function jobModulePath({ module }: OptionValues): string {
  return typeof module === 'string' ? module : '';
}

/** Roughly the characters and keys of the jobs that one worker may still have to process after the last fault. */
const BACKLOG_SIZE = 20_000;
/** The tasks among which they are divided. Each has at least one slice. */
const BACKLOG_TASKS = 50;

export function timingProblem(run: RunTiming): string | undefined {
  const slices = BACKLOG_TASKS + BACKLOG_SIZE / Number(run.options['slice']);
  return (
    outlastsSettle(run, { workerTimeout: 2, fetchTimeout: 2, retry: 10, heartbeat: 20, pace: slices }) ??
    expiresEarly(run.options, 'workerTimeout', 'heartbeat')
  );
}
