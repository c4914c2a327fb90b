/** Records what a run takes from its machine, and gives the replay of a recording the same. */
import { realpathSync, existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { tracedEnvironment, variablesMatching, type FolderAlias } from '../../../../tracer/index.ts';
import { isSystemPath } from '../../../hosts/system-path.ts';
import type { Plan } from '../../../plan/index.ts';
import { procedureModulesOf } from '../../../plan/procedures.ts';
import { inheritedVariablePatterns } from '../../../plan/inherited-variables.ts';
import {
  adoptProject,
  isWithin,
  locateProject,
  describeProject,
  replaceFolderInPaths,
} from '../../../store/project.ts';
import { readSurroundings, writeSurroundings, type Surroundings } from '../../../store/surroundings.ts';
import { commandEnvironment } from '../../runners/variables.ts';
import type { ReplaySettings } from '../executor.ts';
import { parseStartDate } from '../../../plan/fields/start-date.ts';

type EnvironmentVariables = Readonly<Record<string, string>>;

interface PlanAndEnvironment {
  readonly plan: Plan;
  readonly env: EnvironmentVariables;
}

interface RunLocation extends ReplaySettings {
  /** The new run's folder. */
  readonly folder: string;
  /** Where that folder will be in the end, if it moves. */
  readonly storedFolder?: string | undefined;
  /** Whether the programs run under the tracer. */
  readonly isTraced: boolean;
}

export interface CommandSurroundings {
  readonly env: EnvironmentVariables;
  readonly alias: FolderAlias | undefined;
  readonly project: Surroundings['project'];
  readonly referenceTime: number;
  /** Writes the record into `folder`, which is then moved to `finalFolder`. */
  save(folder: string, finalFolder: string): void;
}

/** Returns the plan and the environment as the sandbox gets them, and where it must show the project. */
export function recordSurroundings(
  { plan, env }: PlanAndEnvironment,
  runLocation: RunLocation,
): PlanAndEnvironment & Pick<Surroundings, 'referenceTime' | 'startTime'> & { readonly alias?: FolderAlias } {
  const { folder, isTraced, usesOwnVariables } = runLocation;
  const { surroundings, project, alias } = locateProjectFor(planFolderOf(plan), runLocation);
  const aliased = applyFolderAlias({ plan, env }, alias);
  // A recording lists its variables, also if it was made before plans could.
  const inherited = surroundings?.environment
    ? aliased.env
    : variablesMatching(aliased.env, inheritedVariablePatterns(plan));
  const environment = isTraced
    ? tracedEnvironment(inherited, { recordedEnvironment: surroundings?.environment, usesOwnVariables })
    : undefined;
  const referenceTime = isTraced ? referenceTimeOf(surroundings) : undefined;
  const startTime =
    plan.date === undefined ? undefined : (surroundings?.startTime ?? parseStartDate(plan.date));
  writeSurroundings(folder, {
    project,
    referenceTime,
    startTime,
    environment: environment?.record,
  });
  return {
    plan: aliased.plan,
    env: environment?.env ?? env,
    referenceTime,
    startTime,
    ...(alias && { alias }),
  };
}

/** For a run outside a sandbox, records only where the project is. */
export function recordProject(plan: Plan, folder: string, storedFolder = folder): void {
  const { project } = locateProjectFor(planFolderOf(plan), { folder, storedFolder, isTraced: false });
  if (project !== undefined) writeSurroundings(folder, { project });
}

/** For a run from another machine, records where the project is here, because the paths in its plan are read by that record. */
export function recordAdoptedProject(plan: Plan, folder: string): void {
  const { project: remote, ...rest } = readSurroundings(folder) ?? {};
  if (remote === undefined) return;
  const planFolder = planFolderOf(plan);
  const project =
    planFolder === undefined ? undefined : adoptProject(remote, planFolder, realpathSync(folder));
  writeSurroundings(folder, { project, ...rest });
}

/** Like `recordSurroundings`, for the seeds of a command that runs in `cwd`, and whose results are in `folder`. */
export function recordCommandSurroundings(
  cwd: string,
  folder: string,
  replaySettings: ReplaySettings,
  defaults: EnvironmentVariables = {},
): CommandSurroundings {
  const { surroundings, project, alias } = locateProjectFor(cwd, {
    ...replaySettings,
    folder,
    isTraced: true,
  });
  const inherited = applyFolderAlias({ ...defaults, ...commandEnvironment() }, alias);
  const own = inherited['TMPDIR'] ?? '';
  const isOwnUsable = surroundings === undefined && /^\/[^/]/.test(own) && existsSync(own);
  const temporaryFolder = isOwnUsable ? own : surroundings?.temporaryFolder;
  const { env, record } = tracedEnvironment(
    { ...inherited, ...(temporaryFolder && { TMPDIR: temporaryFolder }) },
    {
      recordedEnvironment: surroundings?.environment,
      usesOwnVariables: replaySettings.usesOwnVariables,
      isCommand: true,
    },
  );
  const referenceTime = referenceTimeOf(surroundings);
  return {
    env,
    alias,
    project,
    referenceTime,
    save: (targetFolder, runFolder) =>
      writeSurroundings(targetFolder, {
        project: project && { ...project, runFolder },
        referenceTime,
        temporaryFolder,
        environment: record,
      }),
  };
}

/** Returns whether a replay of `recording` on this machine gets a stand-in for some variable. */
export function usesPlaceholderValues(recording: string): boolean {
  const recordedEnvironment = readSurroundings(recording)?.environment;
  const [defaultEnvironment, ownEnvironment] = [false, true].map((usesOwnVariables) =>
    JSON.stringify(tracedEnvironment(commandEnvironment(), { recordedEnvironment, usesOwnVariables }).env),
  );
  return defaultEnvironment !== ownEnvironment;
}

function referenceTimeOf(recorded: Surroundings | undefined): number {
  return recorded?.referenceTime ?? Math.ceil(Date.now() / 1000);
}

function locateProjectFor(
  inside: string | undefined,
  { folder, storedFolder = folder, isTraced, recording }: RunLocation,
): Pick<Surroundings, 'project'> & {
  surroundings: Surroundings | undefined;
  alias: FolderAlias | undefined;
} {
  const surroundings = recording === undefined ? undefined : readSurroundings(recording);
  const root = surroundings?.project && locateProject(surroundings.project, recording!);
  const project =
    inside === undefined ? undefined : describeProject(inside, realpathSync(storedFolder), root);
  const shownAs = surroundings?.project?.shownAs;
  const alias =
    isTraced && project !== undefined && shownAs !== undefined && isAliasSafe(project.path, shownAs, folder)
      ? { path: project.path, shownAs }
      : undefined;
  return { surroundings, project: project && { ...project, ...alias }, alias };
}

/** Returns undefined if the plan names no file of the user's. */
function planFolderOf(plan: Plan): string | undefined {
  const { system, workload } = plan;
  const paths = [system.name, system.program, system.bin, workload.name, ...procedureModulesOf(plan)].filter(
    (path) => path !== undefined,
  );
  const namesFiles = paths.some((path) => isSystemPath(path) && isWithin(path, process.cwd()));
  return (system.described ?? system.extension)?.folder ?? (namesFiles ? process.cwd() : undefined);
}

/** The alias must not hide anything that the run needs. */
function isAliasSafe(path: string, shownAs: string, folder: string): boolean {
  const needed = [path, folder, process.execPath, fileURLToPath(import.meta.url)];
  return !isWithin(shownAs, path) && !needed.some((neededPath) => isWithin(neededPath, shownAs));
}

function applyFolderAlias<Value>(value: Value, alias: FolderAlias | undefined): Value {
  if (alias === undefined) return value;
  if (typeof value === 'string') return replaceFolderInPaths(value, alias.path, alias.shownAs) as Value;
  if (Array.isArray(value)) return value.map((item: unknown) => applyFolderAlias(item, alias)) as Value;
  if (typeof value !== 'object' || value === null || Object.getPrototypeOf(value) !== Object.prototype)
    return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, inner]) => [name, applyFolderAlias(inner, alias)]),
  ) as Value;
}
