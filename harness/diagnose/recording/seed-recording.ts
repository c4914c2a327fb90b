/** What the recordings of `exec` and `go-test` have in common, whether they ran under the tracer or as WebAssembly. */
import { rmSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import type { HoldOptions, OrderOptions, OrderRecord } from '../../../tracer/index.ts';
import { commandFolder } from '../../run/command/command-engine.ts';
import { digestOfSources } from '../../run/command/sources.ts';
import { isSameFailure } from '../../run/runners/findings/crash-sites.ts';
import type { StoredSeed, SeedJudgement } from '../../run/stored-seed.ts';
import { makeFolder } from '../../../platform/os/make-folder.ts';
import { SHRUNK_FOLDER } from '../../store/seed-folders.ts';
import type {
  BranchableCase,
  HoldListAccessors,
  RecordedRerun,
  Recording,
  RecordRequest,
  Rerun,
  FindingOutcome,
} from './recording.ts';
import type { Finding } from '../../judge/findings/finding.ts';
import type { KeptFolder } from '../../store/writer/folders.ts';

export interface SeedCase extends BranchableCase {
  readonly holds: HoldOptions | undefined;
  /** For a seed of `exec --faults`: asks for the smallest fault that still has this finding. */
  readonly reducesFaultFor?: Finding;
}

export interface SeedRecording extends Recording<SeedCase> {
  readonly kind: 'seed';
  readonly seed: StoredSeed;
  /** Runs an order experiment. Absent unless the seed ran under the tracer. */
  reorder?(
    candidate: SeedCase,
    order: OrderOptions,
    signal: AbortSignal,
  ): Promise<Rerun & OrderRecord & { readonly isUnknown: boolean }>;
  /** Lets later runs find the recorded build, and returns false if it is lost. Absent unless the seed ran under the tracer. */
  restoreBuild?(onNote: (line: string) => void): Promise<boolean>;
  /** Builds the present sources, and lets later runs use that build. For a seed that `hasChangedSources`. */
  rebuild(out: string, signal: AbortSignal): Promise<void>;
}

/** Looking up source lines takes time, and a longer list is not shown. */
const MAX_LOCATED_HOLDS = 5;

export const SEED_HOLDS: HoldListAccessors<SeedCase> = {
  listOf: ({ holds }) => holds?.list,
  withList: (baseCase, list, options) => ({
    ...baseCase,
    holds: baseCase.holds && { list, locates: list.length <= MAX_LOCATED_HOLDS, ...options },
  }),
};

/** Returns undefined for a seed that had no build step. */
export function hasChangedSources({ command: { sources, cwd, goTest } }: StoredSeed): boolean | undefined {
  return sources === undefined
    ? undefined
    : sources !== digestOfSources(resolve(cwd, goTest?.package ?? '.'));
}

/** Returns the folder among the results `out` that holds the seeds of the same command or package. */
export function resultsFolderOf({ command: { argv, builtBy, goTest } }: StoredSeed, out: string): string {
  return resolve(goTest ? join(out, 'go-test', goTest.name) : commandFolder(builtBy ?? argv, out));
}

/** Returns the first name that the folder of a rerun may get, and creates its parent. */
export function rerunFolderOf(
  seed: StoredSeed,
  { branches }: SeedCase,
  { out, purpose }: RecordRequest,
): string {
  if (purpose === 'shrunk') return join(seed.isShrunk ? dirname(seed.folder) : seed.folder, SHRUNK_FOLDER);
  const parent = join(resultsFolderOf(seed, out), seed.command.goTest?.test ?? '');
  makeFolder(parent);
  return join(
    parent,
    `seed-${seed.seed}-${purpose === 'nearby' ? `nearby-${branches?.at(-1)?.seed}` : purpose}`,
  );
}

export function keptRerun({ path, isNew }: KeptFolder): Pick<RecordedRerun, 'folder' | 'discard'> {
  return {
    folder: path,
    discard: () => (isNew ? rmSync(path, { recursive: true, force: true }) : undefined),
  };
}

export function seedOutcome({ status, findings }: SeedJudgement, finding: Finding): FindingOutcome {
  if (findings.some((found) => isSameFailure(found, finding))) return 'failed';
  return status === 'passed' ? 'passed' : 'undecided';
}
