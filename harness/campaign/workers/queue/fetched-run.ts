/** Saves a worker's run as if it had run locally. */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { isSystemPath, systemDisplayPath, systemPathFor } from '../../../hosts/system-path.ts';
import { stringifyPlan, type Plan } from '../../../plan/index.ts';
import type { RunOutcome } from '../../../run/plan/run.ts';
import { recordAdoptedProject } from '../../../run/plan/sandbox/surroundings.ts';
import { recordModule } from '../../../store/about-run.ts';
import { createRunFolder, type RunFolder } from '../../../store/run-folder.ts';
import { followUpCommands } from '../../../store/follow-up-commands.ts';
import { runVerdictSchema } from '../../../store/verdict.ts';
import { unpackFolder } from './packed-folder.ts';
import { deserializePlan, type PackedRun } from './wire.ts';
import { storeFile, storeJson } from '../../../store/writer/files.ts';

export interface FetchedRunOptions {
  /** Where run folders go. */
  readonly resultsFolder: string;
  /** Whether `<out>/latest` points to the run. Defaults to true. */
  readonly isLatest?: boolean;
  /** Returns the commands that reproduce the run in `folder`. */
  readonly reproduce: (folder: string) => readonly string[];
}

export interface FetchedRun extends RunOutcome {
  readonly plan: Plan;
}

/**
 * Saves a run that a worker sent to a local run folder. Throws on file system errors, and if the run has no verdict.
 */
export function saveFetchedRun(
  run: PackedRun,
  { resultsFolder, reproduce, isLatest }: FetchedRunOptions,
): FetchedRun {
  const plan = deserializePlan(run.plan);
  const { name } = plan.system;
  const folder = createRunFolder(resultsFolder, plan.name, plan.seed, new Date(), isLatest);
  unpackFolder(run.folder, folder.path);
  const module = isSystemPath(name)
    ? { fromFolder: systemPathFor(name, folder.path), fromProject: systemDisplayPath(name) }
    : undefined;
  recordModule(folder.path, module);
  recordAdoptedProject(plan, folder.path);
  storeFile(folder.plan, stringifyPlan(plan, folder.path));
  const verdict = {
    ...readFolderVerdict(folder),
    reproduce: [...followUpCommands(folder, reproduce(folder.path))],
  };
  storeJson(folder.verdict, verdict);
  return { folder: folder.path, verdict, plan };
}

function readFolderVerdict(folder: RunFolder): RunOutcome['verdict'] {
  return runVerdictSchema.parse(JSON.parse(readFileSync(folder.verdict, 'utf8')));
}

/** Reads the verdict of a packed run without saving the run. */
export function packedVerdict({ folder: { files } }: PackedRun): RunOutcome['verdict'] | undefined {
  const packed = files['verdict.json'];
  if (packed === undefined) return undefined;
  return runVerdictSchema.parse(JSON.parse(gunzipSync(Buffer.from(packed, 'base64')).toString()));
}

/** Returns the lines that explain why a run failed. */
export function explanationOf({ explanation, checks }: RunOutcome['verdict']): readonly string[] {
  const [first] = checks.filter(({ verdict }) => verdict === 'invalid');
  if (explanation === null) return first === undefined ? [] : [`${first.checker}: ${first.summary}`];
  return [`${explanation.pattern}: ${explanation.sentences.join(' ')}`];
}
