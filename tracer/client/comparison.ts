/** Compares two runs of the tracer that should be the same. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { placeholderName } from './environment.ts';
import { STEPS_FILE, SUMMARY_FILE, type TracerSummary } from './protocol.ts';
import { firstDifferentStep, type StepDifference } from './step-log.ts';

export interface Comparison {
  /** Whether the schedule and all bytes written were the same. */
  readonly isExact: boolean;
  /** Set if the runs were compared only up to this time, in ms. */
  readonly until?: number;
  readonly steps: number;
  readonly hash: string;
  /** Null if the runs are the same, or if the step logs do not reach the difference. */
  readonly difference: StepDifference | null;
  /** The names of the environment variables that differ. */
  readonly variables: readonly string[];
}

/** Returns undefined unless the tracer completed a run in both folders. A difference after the time `until` does not count. */
export function compareRuns(
  recordedFolder: string,
  folder: string,
  until = Infinity,
): Comparison | undefined {
  const recorded = readSummary(recordedFolder);
  const now = readSummary(folder);
  if (recorded === undefined || now === undefined) return undefined;
  const isExact = recorded.hash === now.hash && recorded.steps === now.steps;
  const before = join(recordedFolder, STEPS_FILE);
  const after = join(folder, STEPS_FILE);
  const difference =
    isExact || !existsSync(before)
      ? undefined
      : firstDifferentStep({ file: before, groups: recorded.groups }, { file: after, groups: now.groups });
  const names = Object.keys({ ...recorded.environment, ...now.environment });
  const fillers = new Set(Object.keys(recorded.environment).map(placeholderName));
  const variables = names.filter(
    (name) => !fillers.has(name) && recorded.environment[name] !== now.environment[name],
  );
  if (
    difference !== undefined &&
    [difference.recorded, difference.now].every((step) => (step?.ms ?? Infinity) > until)
  )
    return { isExact: true, until, steps: difference.step - 1, hash: now.hash, difference: null, variables };
  return { isExact, steps: now.steps, hash: now.hash, difference: difference ?? null, variables };
}

/** Returns undefined if `folder` holds no complete run of the tracer. */
export function readSummary(folder: string): TracerSummary | undefined {
  try {
    return JSON.parse(readFileSync(join(folder, SUMMARY_FILE), 'utf8')) as TracerSummary;
  } catch {
    return undefined;
  }
}
