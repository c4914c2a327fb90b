/** Checks that a worker can serve a campaign: both need the same Faultline build and the same modules of the user. */
import { existsSync, realpathSync } from 'node:fs';
import { resolve, sep } from 'node:path';
import { thrownText } from '../../../../platform/node/user-error.ts';
import { systems } from '../../../../systems/index.ts';
import { findHost } from '../../../hosts/registry.ts';
import { isSystemPath } from '../../../hosts/system-path.ts';
import { isPlanName, type Plan } from '../../../plan/index.ts';
import { digestOfModule, userModulesOf } from './identity.ts';
import { mapStrings, relocatePlan, serializePlan, type CampaignNotice, type QueuedModule } from './wire.ts';

export interface WorkerAbilities {
  readonly faultline: string;
  /** Folder from which user modules may be run. Undefined if none are allowed. */
  readonly modules: string | undefined;
  /** The worker's copy of the project, if it may run external programs. */
  readonly programs?: string | undefined;
}

const MODULE_EXTENSIONS = ['', '.js', '.mjs', '.ts'];

/** Returns why the worker cannot serve the campaign, or undefined if it can. */
export async function whyIneligible(
  { faultline, modules, host, project, tests }: CampaignNotice,
  workerAbilities: WorkerAbilities,
): Promise<string | undefined> {
  if (faultline !== workerAbilities.faultline)
    return `the campaign uses Faultline ${faultline}, but the worker runs ${workerAbilities.faultline}; install the same version on both`;
  if (tests !== undefined || startsPrograms(host, project))
    return workerAbilities.programs === undefined
      ? `${tests === undefined ? 'its plan runs an external program' : 'it runs tests'}; start the worker with --allow-programs DIR, where DIR is a copy of the project`
      : undefined;
  for (const module of modules) {
    const reason = await whyUnloadable(module, workerAbilities.modules);
    if (reason !== undefined) return reason;
  }
  return undefined;
}

async function whyUnloadable(module: QueuedModule, folder: string | undefined): Promise<string | undefined> {
  if (folder === undefined)
    return `its plan loads the module ${module.path}; start the worker with --allow-modules DIR, where DIR is a copy of the project`;
  const path = resolveAllowedPath(module.path, folder);
  if (path === undefined) return `there is no ${module.path} in ${folder}, which --allow-modules names`;

  let digest: string;
  try {
    digest = await digestOfModule(path, module.kind);
  } catch (error) {
    return `${thrownText(error)}; copy the project again and restart the worker`;
  }
  return digest === module.digest
    ? undefined
    : `${module.path} is ${module.digest} where the campaign was started and ${digest} on the worker, counting the files and libraries that it loads; copy the project again and restart the worker`;
}

/** A simulation runs a program too, if its campaign has a `project`. */
function startsPrograms(host: string, project: string | undefined): boolean {
  return project !== undefined || findHost(host)?.runs !== 'modules';
}

/** Resolves a module path in the allowed folder. Returns undefined if it is missing or leads outside that folder. */
function resolveAllowedPath(path: string, modules: string): string | undefined {
  const root = realpathSync(modules);
  const found = MODULE_EXTENSIONS.map((ending) => resolve(root, path) + ending).find(existsSync);
  return found !== undefined && realpathSync(found).startsWith(root + sep) ? resolve(root, path) : undefined;
}

/**
 * Validates a plan from the queue and resolves its modules locally. Anyone with write access to the server controls the
 * plan, so this throws if the plan names a disallowed program or module, or a folder.
 */
export function resolveQueuedPlan(plan: Plan, campaign: CampaignNotice, abilities: WorkerAbilities): Plan {
  const { host, fallback, project } = campaign;
  const { programs } = abilities;
  if (
    programs !== undefined &&
    startsPrograms(host, project) &&
    isPlanName(plan.name) &&
    [host, fallback].includes(plan.host)
  )
    return project === undefined ? plan : relocatePlan(plan, project, programs);
  const { name, described, program, bin, args } = plan.system;
  const isOdd =
    startsPrograms(host, project) ||
    described !== undefined ||
    program !== undefined ||
    bin !== undefined ||
    args !== undefined ||
    !(isSystemPath(name) || Object.hasOwn(systems, name));
  if (!isPlanName(plan.name) || isOdd || plan.host !== host) throw new Error('received an invalid plan');

  const places = placesOfModules(campaign, abilities);
  const local = renameModules(plan, places);
  if (userModulesOf(local).some((module) => !places.values().some((place) => place === module.name)))
    throw new Error('received an invalid plan');
  return local;
}

/** Serializes a plan with its paths mapped back to the machine that started the campaign. */
export function returnedPlan(plan: Plan, campaign: CampaignNotice, abilities: WorkerAbilities): string {
  const { project } = campaign;
  if (project && abilities.programs) return serializePlan(relocatePlan(plan, abilities.programs, project));
  const names = placesOfModules(campaign, abilities)
    .entries()
    .map(([name, place]) => [place, name] as const);
  return serializePlan(renameModules(plan, new Map(names)));
}

/** Maps the name that the campaign uses for each module to the path of that module on this worker. */
function placesOfModules(
  { modules }: CampaignNotice,
  { modules: folder }: WorkerAbilities,
): ReadonlyMap<string, string> {
  return new Map(
    modules.map(({ name, path }) => {
      const place = resolveAllowedPath(path, folder!);
      if (place === undefined) throw new Error(`${path} no longer exists in ${folder}`);
      return [name, place];
    }),
  );
}

function renameModules(plan: Plan, names: ReadonlyMap<string, string>): Plan {
  return names.size === 0 ? plan : mapStrings(plan, (text) => names.get(text) ?? text);
}
