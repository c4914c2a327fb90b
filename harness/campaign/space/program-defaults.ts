/** Defaults of the `explore` section for external programs, whose runs cost seconds and whose timeouts are long. */
import type { FaultName } from '../../../nemesis/faults/index.ts';
import { roundToThreeDigits } from '../../plan/faults/draw.ts';
import type { FaultSpace } from '../../plan/faults/drawing.ts';
import type { HostEntry, SystemEntry } from '../../plan/fields/catalogue.ts';
import { ownProperty } from '../../plan/fields/diagnostic.ts';
import { findHost, isSimulator, runsPrograms } from '../../hosts/registry.ts';
import { COMMAND_FAULTS } from '../../hosts/settings/attach.ts';
import { isSystemPath } from '../../hosts/system-path.ts';
import { canHoldThreads } from '../../plan/schema/holds-field.ts';
import { ignoresKeys } from '../../plan/system/keyless.ts';
import type { Exploration, Plan } from '../../plan/index.ts';
import { experimentOf } from '../../plan/experiment-kind.ts';
import { isProcedureEntry, ownFaultTypesOf } from './kept-faults.ts';

/** Operations per second, outside bursts. A higher rate makes a run slower without reaching more states. */
const DEFAULT_RATE = { min: 10, max: 50 };
/** Multiples of the plan's timeout. With a long one, an operation outlasts a fault and still gets its result. */
const TIMEOUT_FACTORS = [0.4, 1, 1, 1, 3, 6];
/** Faults that a durable, replicated server is expected to survive. */
const SERVER_FAULTS: readonly FaultName[] = ['partition', 'pause', 'crash', 'power-loss', 'shutdown'];
/** Faults that it is expected to survive in their mild form (`FaultSpace.program.isMild`). */
const MILD_FAULTS: readonly FaultName[] = ['delay', 'packet', 'disk', 'clock'];
/** Maelstrom nodes keep their state in memory, so they are not expected to survive a crash. */
const MAELSTROM_FAULTS: readonly FaultName[] = ['partition'];

/** Returns the plan's `explore` section with the defaults for programs. Without `faults`, the plan's own are kept. */
export function programDefaults(plan: Plan, system: SystemEntry, host: HostEntry): Exploration {
  if (experimentOf(plan).name === 'list')
    return {
      nodes: [plan.system.nodes],
      rate: [plan.workload.rate],
      opTimeout: [plan.workload.opTimeout],
      ...plan.explore,
    };

  const faults = defaultFaults(plan, system).filter((name) => possibleFaults(plan, host).includes(name));
  const { opTimeout } = plan.workload;
  const variesTimeout =
    usesDenseFaults(plan) && !dependsOnTime(plan) && (plan.explore?.faults ?? faults).length > 0;
  return {
    nodes: [plan.system.nodes],
    rate: DEFAULT_RATE,
    ...(ignoresKeys(plan.system.described) && { keys: [plan.workload.keys] }),
    opTimeout: variesTimeout
      ? TIMEOUT_FACTORS.map((factor) => roundToThreeDigits(factor * opTimeout))
      : [opTimeout],
    lanes: [1, 2, 3, 4],
    options: alternativeOptions(plan, system),
    ...(faults.length > 0 && { faults }),
    ...plan.explore,
  };
}

/** A running system has a crash, a pause or a partition only if the plan gives its commands. */
export function possibleFaults({ system }: Plan, host: HostEntry): readonly FaultName[] {
  if (!host.available) return [];
  const { at, faults: commands = {} } = system.described ?? system.extension ?? {};
  const lacking: readonly string[] =
    at === undefined ? [] : COMMAND_FAULTS.filter((name) => !(name in commands));
  return host.faults.filter((name) => !lacking.includes(name));
}

/** A program learns the addresses of its peers only through a list with `{ip}`, so without one it must use their names. */
export function knowsPeersByName({ system }: Plan, entry: SystemEntry): boolean {
  const lists = JSON.stringify(ownProperty(system.described ?? system.extension, 'lists') ?? {});
  const hasSockets = entry.isProgram === true || entry.usesSockets === true;
  return system.nodes > 1 && hasSockets && entry.storesAddresses !== true && !lists.includes('{ip}');
}

/** Returns the options that the system lets a search vary. A plan with variants or subsets makes its own choices. */
function alternativeOptions(plan: Plan, { options }: SystemEntry): NonNullable<Exploration['options']> {
  if ((plan.explore?.variants ?? plan.explore?.subsets) !== undefined) return {};
  return Object.fromEntries(
    Object.entries(options).flatMap(([name, { alternatives, default: usual }]) =>
      alternatives !== undefined && plan.system.options[name] === usual ? [[name, alternatives]] : [],
    ),
  );
}

/** Returns what the scenarios may do besides faults of the families. `plan` is the plan without the defaults. */
export function scenarioSpace(
  plan: Plan,
  system: SystemEntry,
): Pick<FaultSpace, 'hasRoles' | 'hasProcedures' | 'procedureTimes' | 'program' | 'dense'> {
  const { explore = {}, nemesis, host } = plan;
  const namesNoFaults = explore.faults === undefined && nemesis.length === 0;
  const { actions = {}, membership } = plan.system.described ?? plan.system.extension ?? {};
  const isSimulatedProgram = isSimulator(host) && system.isProgram === true;
  const dense = {
    // The actions of a built-in system include some that are documented to lose data.
    actions: explore.actions ?? (namesNoFaults && explore.nemesis === undefined ? Object.keys(actions) : []),
    hasOwnActions: [...nemesis, ...(explore.nemesis ?? [])].some((entry) => entry['fault'] === 'do'),
    hasMembership: membership !== undefined,
    hasDatagrams: runsPrograms(host),
    isVirtualProgram: canHoldThreads(host) || isSimulatedProgram,
    // A correct system that repairs its replicas only on writes fails an idle period. Such systems are common on `sim`,
    // so plans there get calm periods only on request.
    hasCalmPeriods: canHoldThreads(host) || (isSimulatedProgram && plan.calm !== undefined),
    ...(isSimulator(host) &&
      (isSystemPath(plan.system.name) || system.isProgram === true) && {
        isOwnCode: true,
        hasOneRole: (system.roles?.length ?? 0) <= 1,
      }),
    usesSockets: system.usesSockets === true || isSimulatedProgram,
    usesFiles: isSimulator(host) && (system.usesFiles ?? system.isProgram) === true,
    hasStartup:
      (runsPrograms(host) || isSimulatedProgram) && plan.startup === undefined && plan.fromCopy !== true,
    // A simulation keeps the plan's rate, which is usually high already.
    hasBursts:
      system.isProgram === true &&
      explore.rate === undefined &&
      (plan.workload.operations ?? plan.workload.burst) === undefined,
  };
  return {
    hasRoles: system.roles?.length !== 0,
    ...(nemesis.some(isProcedureEntry) && { hasProcedures: true, procedureTimes: procedureTimesOf(plan) }),
    ...(system.isProgram === true && {
      program: { isMild: explore.faults === undefined && ownFaultTypesOf(plan).length === 0 },
    }),
    ...(usesDenseFaults(plan) && { dense }),
  };
}

function procedureTimesOf({ nemesis }: Plan): FaultSpace['procedureTimes'] {
  const timing = nemesis.find((entry) => isProcedureEntry(entry) && entry.timing.kind === 'clock')?.timing;
  if (timing?.kind !== 'clock') return undefined;
  const first = timing.after ?? timing.every.min;
  return { first, second: first + timing.every.min };
}

/** A system that is already running may need long for each fault, and a goal of availability assumes few faults. */
function usesDenseFaults({ explore, host, require }: Plan): boolean {
  return explore?.dense ?? ((runsPrograms(host) || isSimulator(host)) && require.availability === undefined);
}

/** Returns whether the plan's checks rely on the clocks of the nodes or on the timeout of its clients. */
export function dependsOnTime({ checks, durableAfter, staleness, workload }: Plan): boolean {
  return checks.includes('lease') || (durableAfter ?? staleness) !== undefined || 'acquire' in workload.ops;
}

/** A plan's own faults show what the program is meant to survive, so only faults of the same types are generated. A schedule gets none. */
function defaultFaults(plan: Plan, { protocol }: SystemEntry): readonly FaultName[] {
  const { schedule, host } = plan;
  const ownTypes = ownFaultTypesOf(plan);
  if (schedule !== undefined) return [];
  if (ownTypes.length > 0) return ownTypes;
  if (protocol !== undefined) return MAELSTROM_FAULTS;
  // Delays on other machines need a kernel module that they may lack.
  if (!usesDenseFaults(plan) || findHost(host)?.needsMachines === true) return SERVER_FAULTS;
  return [...SERVER_FAULTS, ...MILD_FAULTS.filter((fault) => fault !== 'clock' || !dependsOnTime(plan))];
}
