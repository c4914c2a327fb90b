/**
 * Starts the runs of a plan with `fromCopy` from the data folders of a preparation run. Runs of the same system in one
 * process share that preparation. Its seed is fixed, so a replay in lockstep prepares the same bytes again.
 * Without `fromCopy`, only the plan's built-in servers are prepared.
 */
import { chmodSync, existsSync, rmSync } from 'node:fs';
import { resolve } from 'node:path';
import { isProgram } from '../../../../systems/program.ts';
import { SetupError } from '../../../../platform/node/setup-error.ts';
import { readSummary } from '../../../../tracer/index.ts';
import type { Plan } from '../../../plan/index.ts';
import { inheritedVariablePatterns } from '../../../plan/inherited-variables.ts';
import { hasImages } from '../../../plan/system/fields/container-fields.ts';
import { loadPlanSystem } from '../../../plan/system/system-of.ts';
import { RunFolder } from '../../../store/run-folder.ts';
import type { ExecutionResult, RunExecutor, RunOptions } from '../executor.ts';
import { createRawFolder } from '../../../store/raw-folders.ts';
import { storeFile } from '../../../store/writer/files.ts';

/** Unlikely to be the seed of a run, which would then repeat the random bytes of the preparation. */
const PREPARATION_SEED = 0x9e37_79b9;
/** A swarm needs one preparation for each size of cluster. */
const MAX_KEPT_PREPARATIONS = 4;

interface Preparation {
  readonly key: string;
  readonly folder: RunFolder;
  readonly result: Promise<ExecutionResult>;
  /** The number of runs that use the folder now. */
  referenceCount: number;
}

/** The preparations that are kept for later runs, by key. The one that was used last comes last. */
const keptPreparations = new Map<string, Preparation>();
/** The folders of the runs that this process has made in its own surroundings. Their reruns need no other preparation. */
const ownRuns = new Set<string>();
process.on('exit', () => keptPreparations.forEach(removePreparation));

/** Returns why the plan's cluster cannot start from a copy, or undefined if it can. */
export async function whyNotCopied({ system: settings }: Plan): Promise<string | undefined> {
  if (hasImages(settings.described ?? settings.extension))
    return 'nodes from images keep files outside their data folders';
  const system = await loadPlanSystem(settings);
  return isProgram(system) && system.program.copied !== 'never'
    ? undefined
    : `${system.name} cannot start again after all of its nodes have shut down`;
}

export function createClusterCopyExecutor(runExecutor: RunExecutor): RunExecutor {
  return async (plan, folder, options) => {
    const problem = plan.fromCopy === true ? await whyNotCopied(plan) : undefined;
    if (problem !== undefined) throw new SetupError(`\`fromCopy\` is not possible: ${problem}`);
    const preparation = getOrStartPreparation(runExecutor, await preparationPlan(plan), options);
    let isUsable = false;
    try {
      const ending = await preparation.result;
      isUsable = !ending.interrupted && (ending.abandoned ?? ending.movedServer) === undefined;
      // The run that began the preparation may have been aborted while this one goes on.
      if (ending.interrupted && !options.signal.aborted) {
        forgetPreparation(preparation);
        return await createClusterCopyExecutor(runExecutor)(plan, folder, options);
      }
      if (!isUsable) {
        storeFile(folder.history, '');
        return ending;
      }
      const copy = {
        kind: 'restore',
        nodes: preparation.folder.nodes,
        isOfDependencies: plan.fromCopy !== true,
      } as const;
      options.onEvent({ kind: 'copied', steps: readSummary(preparation.folder.path)?.steps });
      return await runExecutor(plan, folder, { ...options, copy });
    } finally {
      if (!isUsable) forgetPreparation(preparation);
      if (--preparation.referenceCount === 0 && keptPreparations.get(preparation.key) !== preparation)
        removePreparation(preparation);
    }
  };
}

/** Returns the plan without what differs between the runs that can share a preparation. */
async function preparationPlan(plan: Plan): Promise<Plan> {
  const system = await loadPlanSystem(plan.system);
  const relevant = isProgram(system) ? system.program.copiedOptions : undefined;
  const irrelevant = Object.entries(system.options ?? {}).filter(
    ([name]) => relevant?.includes(name) === false,
  );
  const options = {
    ...plan.system.options,
    ...Object.fromEntries(irrelevant.map(([name, spec]) => [name, spec.default])),
  };
  const { schedule: _, cpus: __, holds: ___, maxSteps: ____, ...rest } = plan;
  return {
    ...rest,
    system: { ...plan.system, options },
    seed: PREPARATION_SEED,
    seeds: {},
    branches: [],
    nemesis: [],
    // A replay gives the preparation the variables of the run, which depend on its procedures.
    inherit: inheritedVariablePatterns(plan),
    traceFiles: false,
  };
}

function getOrStartPreparation(runExecutor: RunExecutor, plan: Plan, options: RunOptions): Preparation {
  const { recording, usesOwnVariables, storedFolder } = options;
  const isOwn = recording === undefined || usesOwnVariables === true || ownRuns.has(resolve(recording));
  if (isOwn && storedFolder !== undefined) ownRuns.add(resolve(storedFolder));
  const key = JSON.stringify([
    plan.host,
    plan.system,
    plan.date,
    plan.inherit,
    plan.fromCopy,
    plan.privateLocalhost,
    isOwn,
  ]);
  const earlier = keptPreparations.get(key);
  const preparation =
    earlier !== undefined && existsSync(earlier.folder.path)
      ? earlier
      : startPreparation(runExecutor, plan, key, options);
  keptPreparations.delete(key);
  keptPreparations.set(key, preparation);
  for (const oldest of [...keptPreparations.values()].slice(0, -MAX_KEPT_PREPARATIONS)) {
    forgetPreparation(oldest);
    if (oldest.referenceCount === 0) removePreparation(oldest);
  }
  preparation.referenceCount++;
  return preparation;
}

function startPreparation(
  runExecutor: RunExecutor,
  plan: Plan,
  key: string,
  { resultsFolder, signal, onEvent, recording, usesOwnVariables, rerun, secrets }: RunOptions,
): Preparation {
  const folder = new RunFolder(createRawFolder());
  // A program that runs as another user needs permission to reach its data folder.
  chmodSync(folder.path, 0o711);
  const ending = runExecutor(plan, folder, {
    resultsFolder,
    signal,
    recording,
    usesOwnVariables,
    rerun,
    secrets,
    onEvent: (event) => event.kind === 'notice' && onEvent(event),
    reproduce: () => [],
    copy: { kind: 'save', isOfDependencies: plan.fromCopy !== true },
  });
  return { key, folder, result: ending, referenceCount: 0 };
}

function forgetPreparation(preparation: Preparation): void {
  if (keptPreparations.get(preparation.key) === preparation) keptPreparations.delete(preparation.key);
}

function removePreparation({ folder }: Preparation): void {
  rmSync(folder.path, { recursive: true, force: true, maxRetries: 3 });
}
