/**
 * Runs a plan and produces a verdict: records an experiment on the plan's host in a folder, then checks the recorded
 * history.
 *
 * The execution phase only records, and the judge only reads what was recorded.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { formatPath } from '../../../platform/text/paths.ts';
import { SetupError } from '../../../platform/node/setup-error.ts';
import { relocateExcerpt } from '../../../platform/text/log-excerpt.ts';
import type { SystemInvariants } from '../../../checkers/invariants/invariants.ts';
import type { HostStart } from '../../hosts/definition.ts';
import { stackLines } from '../../../tracer/index.ts';
import { hosts } from '../../hosts/registry.ts';
import type { ProgramVersion } from '../../../systems/program.ts';
import { isSystemPath, systemDisplayPath, systemPathFor } from '../../hosts/system-path.ts';
import { nodeNames, runsPrograms, stringifyPlan, type Plan } from '../../plan/index.ts';
import { metadataText } from '../../store/about-run.ts';
import { createRunFolder, type RunFolder } from '../../store/run-folder.ts';
import { isDiskFull, StorageError } from '../../store/storage-error.ts';
import type { RunVerdict } from '../../store/verdict.ts';
import { amendmentAfter } from './amendments.ts';
import { faultlineBuild } from './environment.ts';
import { dropIrrelevantDumps, unwindRunStacks, addExceptionStacks } from './sandbox/dumps.ts';
import { recordInputs } from './sandbox/inputs.ts';
import type { RecordedRun, RunExecutor, RunOptions } from './executor.ts';
import { recordProject } from './sandbox/surroundings.ts';
import { makeNamesPortable } from '../../store/portable-names.ts';
import { dependencyOf } from '../../plan/system/service.ts';
import { hasImages } from '../../plan/system/fields/container-fields.ts';
import { removeRequests } from '../../store/requests.ts';
import { hideInVerdict, hidingSecrets, type FilteredOptions } from './filtered-run.ts';
import { experimentOf } from '../../plan/experiment-kind.ts';
import { mapStrings, revealed } from '../../secrets/kept.ts';
import { followUpCommands, safeCommands } from '../../store/follow-up-commands.ts';
import type { StagedRun } from './staged-run.ts';
import { secretsOf, type Secrets } from '../../secrets/secrets.ts';
import { storeJson } from '../../store/writer/files.ts';

export interface RunOutcome {
  readonly folder: string;
  readonly verdict: RunVerdict;
  /** Why the run is still in its raw folder. */
  readonly unstored?: string;
}

/** Returns the execution phase of a run, which is loaded lazily. */
async function loadExecutor(start: HostStart): Promise<RunExecutor> {
  switch (start.kind) {
    case 'simulation':
      return (await import('./simulated-run.ts')).simulationExecutor;
    case 'maelstrom':
      return (await import('./stdio-run.ts')).stdioExecutor;
    case 'sandbox':
      return (await import('./sandbox/sandboxed-run.ts')).sandboxExecutor;
    case 'direct': {
      const { runInRealTime: realRun } = await import('./process-run.ts');
      const { confinementOf } = await import('./confinement.ts');
      return async (...run) => {
        const confinement = await confinementOf(...run);
        return realRun((_system, options) => start.host({ ...options, confinement }), ...run);
      };
    }
  }
}

/**
 * Runs a validated plan. The phases are:
 *
 * 1. Prepare: load the user's invariants, so that a mistake in one costs no run.
 * 2. Record: start the system and run the experiment, which writes the history to a raw folder (`staged-run.ts`).
 * 3. Judge: check the history, and explain any violation (`run-verdict.ts`).
 * 4. Tidy: delete what explains nothing, hide the secrets in what remains, and move it to the results.
 * 5. Publish: save the verdict, and let the caller confirm a failure with a second run.
 *
 * Rejects only if the harness fails (a full disk, a node that does not start). In that case, everything the run started has been
 * stopped, and the recorded files stay in the folder. A violation that cannot be stored is returned with its raw folder.
 */
export async function runPlan(plan: Plan, options: RunOptions): Promise<RunOutcome> {
  const invariants = await loadInvariants(plan);

  const finished = await hidingSecrets(plan, options, async (filtered): Promise<FinishedRun> => {
    const { staged, ...run } = await record(plan, filtered);
    await recordInputs(plan, run.programs, run.folder);

    options.onEvent({ kind: 'judging', ops: 0 });
    // The judge is loaded only now, so that loading it does not delay the first operation.
    const { judgeRun } = await import('./run-verdict.ts');
    const judged = await judgeRun(plan, run, invariants, filtered);

    const written = options.reproduce(staged.stored.path);
    const verdictIn = (folder: RunFolder, commands: readonly string[]): RunVerdict => {
      const relocated = folder === staged.raw ? judged : mapStrings(judged, staged.relocate);
      return hideInVerdict({ ...relocated, reproduce: [...commands] }, filtered.secrets);
    };
    try {
      if (experimentOf(plan).name === 'list')
        (await import('./races/scripts.ts')).saveRaceScripts(revealed(plan), run.folder, judged);
      await tidyFolder(plan, run.folder, judged, options);
      // The verdict is among the small files, which move first.
      storeJson(staged.raw.verdict, verdictIn(staged.stored, safeCommands(written)));
    } catch (error) {
      // None of this is needed to store the run, and the results may have room.
      if (!isDiskFull(error)) throw error;
    }

    try {
      staged.finish();
      return {
        folder: staged.stored,
        verdict: verdictIn(staged.stored, followUpCommands(staged.stored, written)),
      };
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
      // The paths in the plan lead from the stored folder, so only that one can be replayed.
      const reruns = safeCommands(written).filter((command) => !command.startsWith('faultline replay '));
      return { folder: staged.raw, verdict: verdictIn(staged.raw, reruns), unstored: error };
    }
  });
  return publish(finished, secretsOf(plan), options);
}

interface FinishedRun {
  readonly folder: RunFolder;
  readonly verdict: RunVerdict;
  /** Set if the run is still in its raw folder. */
  readonly unstored?: Error;
}

async function loadInvariants(plan: Plan): Promise<SystemInvariants | undefined> {
  if (!plan.checks.includes('invariants')) return undefined;
  return (await import('../../judge/program-invariants.ts')).programInvariants(plan);
}

async function tidyFolder(
  plan: Plan,
  folder: RunFolder,
  verdict: RunVerdict,
  { unwindsStacks, keepsData = true }: RunOptions,
): Promise<void> {
  const isValid = verdict.verdict === 'valid';

  // A program's data is large, and useful only for explaining a failure.
  if (runsPrograms(plan.host) && (isValid || !keepsData)) folder.dropData(nodeNames(plan));
  if (runsPrograms(plan.host)) makeNamesPortable(folder.nodes);
  if (isValid) removeRequests(folder.path);

  dropIrrelevantDumps(folder.path, verdict);
  addExceptionStacks(folder.path, verdict);
  if (unwindsStacks !== false) await unwindRunStacks(folder.path);
}

/** Announces the verdict before any failure to store it. Such a failure ends a run that passes, but does not hide a violation. */
async function publish(
  { folder, verdict, unstored }: FinishedRun,
  secrets: Secrets,
  { confirm, onEvent }: RunOptions,
): Promise<RunOutcome> {
  let failure: unknown = unstored;
  try {
    if (unstored === undefined) {
      storeJson(folder.verdict, verdict, { secrets });
      // The second run reads the saved verdict, which then gains its result.
      const reproduced = await confirm?.(folder.path, verdict);
      if (reproduced !== undefined)
        storeJson(folder.verdict, Object.assign(verdict, { reproduced }), { secrets });
    }
  } catch (error) {
    failure = error;
  }

  onEvent({ kind: 'judged', verdict, folder: folder.path });
  if (failure !== undefined) {
    const isStorage = failure instanceof StorageError || isDiskFull(failure);
    if (!isStorage || verdict.met || verdict.verdict !== 'invalid') throw failure;
    onEvent({ kind: 'notice', text: (failure as Error).message, failing: folder.path });
  }
  return { folder: folder.path, verdict, ...(unstored && { unstored: unstored.message }) };
}

/** Runs a plan without checking its history. */
export function runPlanWithoutChecking(plan: Plan, options: RunOptions): Promise<RecordedRun> {
  return hidingSecrets(plan, options, async (filtered) => {
    const { staged, ...run } = await record(plan, filtered);
    return { ...run, folder: staged.stored };
  });
}

/** Its `folder` is the raw one. */
type StagedRecording = RecordedRun & { readonly staged: StagedRun };

/** Records a run, and again if it has shown that the plan needs a further field. The stored plan has that field, so a replay needs only one attempt. */
async function record(plan: Plan, options: FilteredOptions): Promise<StagedRecording> {
  const run = await recordOnce(plan, options);
  const amendment = options.signal.aborted ? undefined : amendmentAfter(plan, run);
  if (amendment === undefined) return run;

  options.onEvent({ kind: 'notice', text: amendment.notice });
  return record({ ...plan, ...amendment.fields }, options);
}

async function recordOnce(plan: Plan, options: FilteredOptions): Promise<StagedRecording> {
  const withSecrets = revealed(plan);
  const startedAt = new Date();
  const stored = createRunFolder(options.resultsFolder, plan.name, plan.seed, startedAt, options.isLatest);
  const staged = options.stage(stored);
  const folder = staged.raw;
  const { name } = plan.system;
  const module = isSystemPath(name)
    ? { fromFolder: systemPathFor(name, stored.path), fromProject: systemDisplayPath(name) }
    : undefined;
  staged.writeInput('metadata', metadataText(faultlineBuild(), module));
  staged.writeInput('plan', stringifyPlan(plan, stored.path));
  recordProject(plan, folder.path, stored.path);
  const nodes = nodeNames(plan);
  options.onEvent({ kind: 'started', plan, nodes, folder: stored.path, rawFolder: folder.path });

  const executor = await loadExecutor(hosts[plan.host].start);
  const { described } = plan.system;
  const setsUpServer =
    !hasImages(described) &&
    Object.values(described?.kinds ?? {}).some((kind) => dependencyOf(kind)?.program.setup !== undefined);
  const running =
    (plan.fromCopy ?? setsUpServer)
      ? (await import('./sandbox/from-copy.ts')).createClusterCopyExecutor(executor)
      : executor;

  const programs: ProgramVersion[] = [];
  const onEvent: RunOptions['onEvent'] = (event) => {
    if (event.kind === 'programs') programs.push(...event.programs);
    options.onEvent(event);
  };
  const fileNotices = hosts[plan.host].isVirtual
    ? undefined
    : (await import('./sandbox/user-files.ts')).watchUserFiles(plan, folder.path, options.resultsFolder);
  try {
    const result = await running(withSecrets, folder, { ...options, storedFolder: stored.path, onEvent });
    return { staged, folder, startedAt, programs, result };
  } catch (error) {
    // A node may have crashed as it started.
    const dumps = options.unwindsStacks === false ? [] : await unwindRunStacks(folder.path);
    for (const text of stackLines(dumps, folder.path)) options.onEvent({ kind: 'notice', text });
    for (const text of plan.warnings ?? []) options.onEvent({ kind: 'notice', text });
    if (error instanceof SetupError)
      error.message = relocateExcerpt(error.message, (log) => logPathIn(folder, log));
    throw error;
  } finally {
    for (const text of fileNotices?.() ?? []) options.onEvent({ kind: 'notice', text, failing: text });
  }
}

/** The start that prepares a copy of the data has a folder of its own, which is not kept. */
function logPathIn({ path }: RunFolder, log: string): string {
  return existsSync(join(path, log)) ? formatPath(join(path, log)) : 'its output';
}
