/** Builds the catalogue from the built-in systems and the custom modules that plans refer to. */
import { faults } from '../../../nemesis/faults/index.ts';
import { shapes } from '../../../nemesis/grudge.ts';
import { isProgram, type AnySystem, type Program } from '../../../systems/program.ts';
import { systems } from '../../../systems/index.ts';
import { isSqlSystem } from '../../../systems/programs/sql/system.ts';
import { hasImages } from '../system/fields/container-fields.ts';
import { describesProgram } from '../system/fields/fields.ts';
import { workloads } from '../../../workloads/index.ts';
import type { FaultLimit, MachineNeeds } from '../../../platform/os/availability.ts';
import type { HostDefinition, SystemKind } from '../../hosts/definition.ts';
import { SetupError } from '../../../platform/node/setup-error.ts';
import { HOST_NAMES, hosts as definitions, isSimulator } from '../../hosts/registry.ts';
import { systemProblemText } from '../../hosts/system-shape.ts';
import { loadSystem } from '../../hosts/system.ts';
import { isSystemPath, systemDisplayPath } from '../../hosts/system-path.ts';
import type { Catalogue, HostEntry, ProgramShape, SystemEntry, WorkloadEntry } from '../fields/catalogue.ts';
import { classifySystem } from '../host-of.ts';
import { readRawSections, customModulePath, type RawSections, type PlanSource } from '../load.ts';
import { ownProperty } from '../fields/diagnostic.ts';
import type { Overrides } from '../overrides.ts';
import { workloadEntryOf as entryOfWorkload } from './workload-entry.ts';
import { loadPlanWorkload } from './workload-named.ts';

interface Intent {
  readonly willRun?: boolean;
  readonly willNotRun?: boolean;
}

/** Every host, assumed to be available. */
export const allHosts: Catalogue['hosts'] = Object.fromEntries(
  HOST_NAMES.map((name) => [name, createHostEntry(definitions[name])]),
);

function createHostEntry(
  { faults: supported, cutModes, tellsPortsApart, maxNodes }: HostDefinition,
  limits: readonly FaultLimit[] = [],
): HostEntry {
  const lacks = Object.fromEntries(limits.flatMap((limit) => limit.faults.map((name) => [name, limit.why])));
  return {
    available: true,
    faults: Object.values(faults).flatMap(({ name }) =>
      supported.includes(name) && !(name in lacks) ? [name] : [],
    ),
    modes: cutModes,
    ...(tellsPortsApart && { tellsPortsApart }),
    ...(limits.length > 0 && { lacks }),
    ...(maxNodes !== undefined && { maxNodes }),
  };
}

/**
 * Loads the catalogue for `plans`, importing only the built-in systems that they use. Custom systems and workloads are
 * imported too, which executes their code. Errors in a plan or module do not reject the promise; they are reported when
 * the plan is validated. If the plans `willRun`, those without `host` do so on a real one. If they `willNotRun`, no module gets the real files.
 */
export async function loadCatalogue(
  plans: readonly PlanSource[] = [],
  overrides: Overrides = {},
  intent: Intent = {},
): Promise<Catalogue> {
  const drafts = plans.map((plan) => readRawSections(plan, overrides));
  const builtIns = await builtInCatalogue(drafts);
  const modules = await loadUserModules(drafts, intent);
  const knownSystems = { ...builtIns.systems, ...modules.systems };
  const parts = drafts.map(({ system }) => system);
  const kinds = parts.map((system) => systemKindOf(system, knownSystems));
  return {
    ...builtIns,
    systems: knownSystems,
    moduleLoadErrors: modules.moduleLoadErrors,
    workloads: { ...builtIns.workloads, ...modules.workloads },
    hosts: { ...allHosts, ...(await probeHosts(kinds, { hasImages: parts.some(hasImages) })) },
  };
}

/** Returns a catalogue that imports no custom modules, for reading the plan of a recorded run. */
export async function catalogueWithoutModules(plan: PlanSource): Promise<Catalogue> {
  return { ...(await builtInCatalogue([readRawSections(plan, {})])), isForReading: true };
}

async function builtInCatalogue(plans: readonly RawSections[]): Promise<Catalogue> {
  const systemNames = builtInSystemsUsed(plans) ?? Object.keys(systems);
  const loaded = await Promise.all(
    systemNames.map(
      async (name) => [name, createLoadedSystemEntry((await systems[name]!()).system)] as const,
    ),
  );
  const entries = Object.entries(workloads).map(([name, workload]) => [name, entryOfWorkload(workload)]);
  return {
    systems: Object.fromEntries(loaded),
    workloads: Object.fromEntries(entries),
    shapes,
    hosts: allHosts,
  };
}

/**
 * Returns the built-in systems that the plans use, or undefined if a name is unknown and all are needed for
 * suggestions.
 */
function builtInSystemsUsed(plans: readonly RawSections[]): readonly string[] | undefined {
  const parts = plans.map(({ system }) => system);
  const others = parts
    .filter((system) => !describesProgram(system))
    .map((system) => ownProperty(system, 'name'));
  const isKnown = (name: unknown): name is string =>
    typeof name === 'string' && (isSystemPath(name) || Object.hasOwn(systems, name));
  if (plans.length === 0 || !others.every(isKnown)) return undefined;
  return [...new Set(others)].filter((name) => Object.hasOwn(systems, name));
}

/** Returns the entries of the hosts that run these kinds of systems, as they work on this machine. */
async function probeHosts(kinds: readonly SystemKind[], needs: MachineNeeds): Promise<Catalogue['hosts']> {
  const probed = HOST_NAMES.filter((name) => kinds.includes(definitions[name].runs)).map(async (name) => {
    const availability = await definitions[name].available?.(needs);
    const entry =
      availability?.available === false
        ? availability
        : createHostEntry(definitions[name], availability?.limits);
    return [name, entry] as const;
  });
  return Object.fromEntries(await Promise.all(probed));
}

/** `system` is the unvalidated section of a plan. */
function systemKindOf(system: unknown, knownSystems: Catalogue['systems']): SystemKind {
  if (ownProperty(system, 'at') !== undefined) return 'running';
  if (ownProperty(system, 'protocol') !== undefined) return 'maelstrom';
  return describesProgram(system)
    ? 'programs'
    : classifySystem(knownSystems[String(ownProperty(system, 'name'))]);
}

interface UserModules extends Required<Pick<Catalogue, 'systems' | 'moduleLoadErrors'>> {
  readonly workloads: Catalogue['workloads'];
}

async function loadUserModules(plans: readonly RawSections[], intent: Intent): Promise<UserModules> {
  const moduleLoadErrors: Record<string, string> = {};
  const loadedAs = async <T>(
    part: 'system' | 'workload',
    load: (path: string) => Promise<T>,
  ): Promise<Record<string, T>> => {
    const known: Record<string, T> = {};
    for (const path of new Set(plans.map((plan) => customModulePath(plan, part)))) {
      if (path === undefined) continue;
      try {
        known[path] = await load(path);
      } catch (error) {
        if (!(error instanceof SetupError)) throw error;
        moduleLoadErrors[path] = error.message;
      }
    }
    return known;
  };
  const systems = await loadedAs('system', (path) => loadSystemEntry(path, plans, intent));
  const workloads = await loadedAs('workload', loadWorkloadEntry);
  return { systems, workloads, moduleLoadErrors };
}

async function loadSystemEntry(
  path: string,
  plans: readonly RawSections[],
  { willRun = false, willNotRun = false }: Intent,
): Promise<SystemEntry> {
  const hosts = plans.filter((plan) => customModulePath(plan, 'system') === path).map(({ host }) => host);
  const isSimulated = (host: unknown): boolean =>
    HOST_NAMES.some((name) => name === host && isSimulator(name));
  const isReal = (host: unknown): boolean => HOST_NAMES.some((name) => name === host && !isSimulator(name));
  const runsForReal = willRun && hosts.every((host) => host === undefined || isReal(host));
  const destination = hosts.every(isSimulated)
    ? 'simulation'
    : runsForReal
      ? 'real'
      : willNotRun
        ? 'nowhere'
        : 'unknown';

  const system = await loadSystem(path, { destination }).catch((error: unknown) => {
    // A top level that is meant for a real host may fail without the real files.
    if (runsForReal || willNotRun || !hosts.every(isReal)) throw error;
    return loadSystem(path, { destination: 'real' });
  });
  const problem = systemProblemText(system);
  if (problem === undefined) return createLoadedSystemEntry(system);
  throw new SetupError(`${systemDisplayPath(path)} exports an invalid \`system\`: ${problem}`);
}

async function loadWorkloadEntry(path: string): Promise<WorkloadEntry> {
  const workload = await loadPlanWorkload({ name: path });
  try {
    return entryOfWorkload(workload);
  } catch (error) {
    if (error instanceof SetupError) throw error;
    const reason = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
    throw new SetupError(`the generator of ${systemDisplayPath(path)} can't be used: ${reason}`);
  }
}

function programShapeOf({ command, processes, kinds, clientsTo }: Program): ProgramShape {
  const shapes = Object.entries(kinds ?? {}).map(([name, kind]) => [
    name,
    { nodes: kind.nodes, processes: Object.keys(kind.processes ?? {}) },
  ]);
  return {
    ...(kinds && { kinds: Object.fromEntries(shapes), needsKinds: (command ?? processes) === undefined }),
    ...(processes && { processes: Object.keys(processes) }),
    ...(clientsTo && { clientsTo }),
  };
}

function createLoadedSystemEntry(system: AnySystem): SystemEntry {
  const ofProgram = isProgram(system)
    ? {
        isProgram: true,
        hasPorts: system.program.ports !== undefined,
        actions: Object.keys(system.program.actions ?? {}),
        shape: programShapeOf(system.program),
        ...(isSqlSystem(system) && { dialect: system.sql.client.dialect.name }),
      }
    : { actions: Object.keys(system.actions ?? {}) };
  return {
    ...system,
    hasInvariants: system.invariants !== undefined && system.invariants.length > 0,
    ...ofProgram,
  };
}
