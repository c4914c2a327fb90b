/** Records what a run of programs takes from its machine, and gives the replay of a recording the same. */
import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { FolderAlias } from '../hosts/lockstep/protocol.ts';
import { planEnvironment } from '../hosts/lockstep/index.ts';
import { isSystemPath } from '../hosts/system.ts';
import type { Plan } from '../plan/index.ts';
import { isWithin, locateProject, projectOf, withFolderReplaced } from '../store/project.ts';
import { replaceFile } from '../store/run-files.ts';
import { readSurroundings, SURROUNDINGS, type Surroundings } from '../store/surroundings.ts';

interface Inputs {
  readonly plan: Plan;
  readonly env: Readonly<Record<string, string>>;
}

interface Place {
  /** The new run's folder. */
  readonly folder: string;
  /** Whether the programs run under the tracer. */
  readonly isTraced: boolean;
  /** The folder of the run that this one replays. */
  readonly recording: string | undefined;
}

/** Returns the plan and the environment as the sandbox gets them, and where it must show the project. */
export function surround(
  { plan, env }: Inputs,
  { folder, isTraced, recording }: Place,
): Inputs & { readonly alias?: FolderAlias } {
  const recorded = recording === undefined ? undefined : readSurroundings(recording);
  const root = recorded?.project && locateProject(recorded.project, recording!);
  const planFolder = planFolderOf(plan);
  const project = planFolder === undefined ? undefined : projectOf(planFolder, realpathSync(folder), root);
  const shownAs = recorded?.project?.shownAs;
  const alias =
    isTraced && project !== undefined && shownAs !== undefined && canShow(project.path, shownAs, folder)
      ? { path: project.path, shownAs }
      : undefined;
  const shown = alias === undefined ? { plan, env } : (moved({ plan, env }, alias) as Inputs);
  const environment = isTraced ? planEnvironment(shown.env, recorded?.environment) : undefined;
  const surroundings: Surroundings = {
    project: project && { ...project, ...alias },
    environment: environment?.record,
  };
  replaceFile(join(folder, SURROUNDINGS), `${JSON.stringify(surroundings, null, 2)}\n`);
  return { plan: shown.plan, env: environment?.env ?? env, ...(alias && { alias }) };
}

/** Returns undefined if the plan names no file of the user's. */
function planFolderOf({ system, workload }: Plan): string | undefined {
  const paths = [system.name, system.program, system.bin, workload.name].filter((path) => path !== undefined);
  const namesFiles = paths.some((path) => isSystemPath(path) && isWithin(path, process.cwd()));
  return (system.described ?? system.extension)?.folder ?? (namesFiles ? process.cwd() : undefined);
}

/** The alias must not hide anything that the run needs. */
function canShow(path: string, shownAs: string, folder: string): boolean {
  const needed = [path, folder, process.execPath, fileURLToPath(import.meta.url)];
  return !isWithin(shownAs, path) && !needed.some((each) => isWithin(each, shownAs));
}

function moved(value: unknown, alias: FolderAlias): unknown {
  if (typeof value === 'string') return withFolderReplaced(value, alias.path, alias.shownAs);
  if (Array.isArray(value)) return value.map((item: unknown) => moved(item, alias));
  if (typeof value !== 'object' || value === null || Object.getPrototypeOf(value) !== Object.prototype)
    return value;
  return Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, moved(inner, alias)]));
}
