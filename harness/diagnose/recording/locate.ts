/** Finds the recording that a path names, and rejects the options that do not apply to its kind. */
import { existsSync, realpathSync } from 'node:fs';
import { SetupError } from '../../../platform/node/setup-error.ts';
import { readStoredSeed, type StoredSeed } from '../../run/stored-seed.ts';
import { findRunFolder, RunFolder } from '../../store/run-folder.ts';
import { findSeedFolder } from '../../store/seed-folders.ts';

export type StoredRecording =
  | { readonly kind: 'plan'; readonly run: RunFolder }
  | { readonly kind: 'seed'; readonly seed: StoredSeed };

/** The options of the seven tools that need a plan, each with what a user of a seed may want instead. */
const PLAN_OPTIONS: Readonly<Record<string, string>> = {
  host: 'to try other schedules, use "replay --nearby"',
  times: 'it repeats exactly; to try other schedules, use "replay --nearby"',
  lockstep: 'it already repeats exactly',
  bin: 'it runs the programs of its command',
  seed: 'each seed has its own folder',
  confirm: 'it does not run in real time',
  node: 'it has no nodes',
  op: 'it has no operations; use --at or --step',
};
/** The options that need the tracer. */
const TRACER_OPTIONS = ['syscalls', 'program', 'listen', 'core'];

/** Returns undefined if `path` names no recording. Throws `SetupError` for a damaged one, or an option that does not apply. */
export function findRecording(path: string, options: object = {}): StoredRecording | undefined {
  const run = findRunFolder(path);
  // The path may be the link `latest`, which will point to the next run.
  if (run !== undefined) return { kind: 'plan', run: new RunFolder(realpathSync(run.path)) };
  const folder = findSeedFolder(path);
  if (folder === undefined) return undefined;
  const seed = readStoredSeed(folder, path);
  for (const [name, value] of Object.entries(options)) {
    if (value === undefined) continue;
    if (Object.hasOwn(PLAN_OPTIONS, name))
      throw new SetupError(`--${name} does not apply to a seed of ${seed.madeBy}: ${PLAN_OPTIONS[name]}`);
    if (seed.summary === undefined && TRACER_OPTIONS.includes(name)) throw needsNativeRun(`--${name}`);
  }
  return { kind: 'seed', seed };
}

/** Like `findRecording`, but throws `SetupError` if there is none. */
export function locateRecording(path: string, options: object = {}): StoredRecording {
  const found = findRecording(path, options);
  if (found !== undefined) return found;
  if (!existsSync(path))
    throw new SetupError(
      `${path} does not exist; name the folder of a run, or of a failing seed of exec or go-test`,
    );
  if (/\bgo-test\b.*seed-\d+\.log$/.test(path))
    throw new SetupError(
      `${path} is only the output of a seed; run that seed again with go-test to record it`,
    );
  throw new SetupError(`${path} is not the folder of a run, or of a failing seed of exec or go-test`);
}

export function needsNativeRun(feature: string): SetupError {
  return new SetupError(
    `${feature} does not apply to a test that ran as WebAssembly; "faultline go-test --holds" runs tests natively`,
  );
}
