/**
 * The parameter space of an exploration: the plan's `explore` section plus defaults. A default must never make a
 * correct system fail, so system options vary only if the plan names them. For example, a heartbeat longer than the
 * election timeout, or leases with faulty clocks, are not bugs in the system.
 */
import { isDeepStrictEqual } from 'node:util';
import type { FaultName, NemesisEntry } from '../../../nemesis/faults/index.ts';
import { unsupportedFunctions } from '../../../checkers/catalogue.ts';
import type { Span } from '../../../nemesis/entry.ts';
import type { OptionValue } from '../../../systems/contract.ts';
import { isSystemPath } from '../../hosts/system-path.ts';
import type { HostEntry, SystemEntry, WorkloadEntry } from '../../plan/fields/catalogue.ts';
import type { Expectation } from '../../judge/findings/expectation.ts';
import { defaultSupportedWeights } from '../../plan/catalogue/offered.ts';
import { systemEntryOf } from '../../plan/catalogue/system-entry.ts';
import { planWorkloadEntry } from '../../plan/catalogue/workload-entry.ts';
import {
  formatDuration,
  type Catalogue,
  type Choice,
  type Exploration,
  type Plan,
} from '../../plan/index.ts';
import { clamp, isRange, roundToThreeDigits } from '../../plan/faults/draw.ts';
import type { FaultSpace } from '../../plan/faults/drawing.ts';
import { faultDefinitions } from '../../plan/faults/index.ts';
import { hostsFor } from '../../plan/host-of.ts';
import { faultLimitsOf, type FaultLimits } from './fault-limits.ts';
import { isProcedureEntry, keptFaultsOf, ownFaultTypesOf } from './kept-faults.ts';
import { fitsRun } from './scenarios/scene.ts';
import {
  dependsOnTime,
  knowsPeersByName,
  possibleFaults,
  programDefaults,
  scenarioSpace,
} from './program-defaults.ts';
import { hasSetup } from '../../run/plan/sandbox/copy-trial.ts';
import { revalidate } from '../../plan/revalidate.ts';
import { requestFaultsOf } from './request-faults.ts';
import { experimentOf } from '../../plan/experiment-kind.ts';

export interface SearchSpace {
  readonly base: Plan;
  /** Whether the nodes are an external program. */
  readonly isProgram: boolean;
  /** The fields of `explore` that no scenario may override. */
  readonly chosenFields: readonly string[];
  readonly nodes: Choice<number>;
  readonly clients: Choice<number>;
  readonly rate: Choice<number>;
  readonly keys: Choice<number>;
  readonly opTimeout: Choice<number>;
  readonly time: Choice<number>;
  /** Whether the search may replace `time` with lengths that suit the system. */
  readonly isTimeFree?: boolean;
  /** Whether it may lengthen the seeds of a simulation whose elections turn out to be slow. */
  readonly mayStretch?: boolean;
  /** Whether the search may start seeds from a copy of a prepared cluster. */
  readonly mayCopy?: boolean;
  /** Whether an option of the command has fixed the length of a seed. */
  readonly isTimeFixed?: boolean;
  /** Whether the command line sets `onViolation`, so that the search must not change it. */
  readonly isOnViolationFixed?: boolean;
  readonly options: { readonly [option: string]: Choice<OptionValue> };
  /** Names of the integer options. Other numeric options are durations. */
  readonly counts: readonly string[];
  readonly ops: { readonly [f: string]: Choice<number> };
  /** The simulator's network and disk settings. The plans of external programs ignore them. */
  readonly sim: Required<NonNullable<Exploration['sim']>>;
  readonly lanes: Choice<number>;
  /** Whether the nodes know each other by name, on a host that can move them. */
  readonly usesNames?: boolean;
  /** The marks that can trigger faults, if the system declares any. */
  readonly marks: readonly string[];
  /** Undefined if every seed uses the plan's own faults. */
  readonly faults: FaultSpace | undefined;
  /** For a list of requests, in place of `faults`: the kinds of fault that strike its writes. */
  readonly requestFaults?: readonly FaultName[] | undefined;
  /** What the plan's own faults say about those that are generated. */
  readonly limits?: FaultLimits | undefined;
  /** The plan's own entries that every seed has beside the generated ones. */
  readonly keptFaults?: readonly NemesisEntry[];
  /** Entries of `explore.nemesis` that are added to every variation of this space. */
  readonly extraFaults?: readonly NemesisEntry[];
  /** The choices from `explore.variants` that produced this parameter space, each as `dimension=choice`. */
  readonly variants?: readonly string[];
  /** The number for which `configure` returned this space. */
  readonly source?: number;
  /** The findings that those choices expect, because the vendor documents them. They count as known. */
  readonly documentedFindings?: Expectation;
  /** Every choice that `configure` may make. */
  readonly allVariants?: readonly string[];
  /** The variants, as `dimension=choice`, that give no valid plan with this command line and host. */
  readonly omittedVariants?: readonly string[];
  /** Returns the space of one seed, if the plan has variants, subsets or optional faults. */
  readonly configure?: (seed: number) => SearchSpace;
  /** Returns the variants that `configure` would choose, at less cost. */
  readonly variantsFor?: (seed: number) => readonly string[];
  /** Returns the first error in a generated plan. Only programs need this, since they restrict faults in many ways. */
  readonly whyInvalid?: (plan: Plan) => string | undefined;
}

/** Cluster sizes with different majorities, including an even size. */
const CLUSTER_SIZES = [3, 4, 5] as const;
const LANE_COUNTS: Choice<number> = [1, 2, 3, 4, 5];
/** Probabilities of message loss, duplication and reordering. Mostly low, so that the system makes progress. */
const MESSAGE_FAULT_RATES = [0, 0, 0.001, 0.01, 0.05] as const;
/** Weights to choose from for read operations. `FUNCTION_WEIGHTS` is for other operations, which may be omitted (weight 0). */
const READ_WEIGHTS: Choice<number> = [1, 3, 10];
const FUNCTION_WEIGHTS: Choice<number> = [0, 0, 1, 3, 10];

/** Thrown if the plan's own faults are impossible in part of the space to explore. */
export class UnexplorableError extends Error {
  override readonly name = 'UnexplorableError';
}

/** Builds the parameter space of a plan. Throws `UnexplorableError` if the plan's own faults do not fit it. */
export function buildSpace(givenPlan: Plan, catalogue: Catalogue, host: Plan['host'] = 'sim'): SearchSpace {
  const system = systemEntryOf(givenPlan, catalogue);
  const isProgram = system.isProgram === true;
  const hostEntry = hostsFor(system, catalogue.hosts)[host]!;
  const plan = isProgram
    ? { ...givenPlan, explore: programDefaults({ ...givenPlan, host }, system, hostEntry) }
    : givenPlan;
  const { explore = {}, ...rest } = plan;
  const hasOwnRoles = !isProgram && isSystemPath(plan.system.name) && (system.roles?.length ?? 0) > 1;
  // An empty `explore.faults` removes the plan's own faults, apart from its procedures.
  const base: Plan = {
    ...(hasOwnRoles && { traceStatus: true }),
    ...rest,
    host,
    ...(explore.faults?.length === 0 && { nemesis: keptFaultsOf(plan) }),
    // Whoever runs a seed has only its plan.
    ...(explore.coverage !== undefined && { explore: { coverage: explore.coverage } }),
  };
  const { workload } = plan;
  const time = explore.time ?? [plan.time];
  const { takesAnyFault, isTimed } = experimentOf(plan);
  const families = takesAnyFault
    ? faultSpaceOf(plan, system, hostEntry, givenPlan.explore?.faults)
    : undefined;
  const faults = families && { ...families, ...scenarioSpace({ ...givenPlan, host }, system) };
  const { min, max } = system.nodes;
  const { nodes: ownSize, tolerates = 0 } = plan.system;
  // What a plan tolerates need not hold for a smaller cluster, once it is no minority of that.
  const sizes = [...new Set([...CLUSTER_SIZES.map((n) => clamp(n, min, max)), ownSize])]
    .filter((size) => size >= ownSize || size > 2 * tolerates)
    .sort((a, b) => a - b);
  // Code that runs on a single node need not replicate anything.
  const isSingle = plan.system.nodes === 1 && (isSystemPath(plan.system.name) || system.nodes.default > 1);
  const keptFaults = faults ? keptFaultsOf(plan) : [];
  const fixed = faults ? { ...base, nemesis: keptFaults } : base;
  checkOwnFaultsFit({ ...base, explore }, fixed.nemesis);
  // A shorter seed might end before the entry starts.
  const isTimeKept = keptFaults.some(({ timing }) => timing.kind === 'clock');
  return {
    base,
    isProgram,
    chosenFields: [...Object.keys(givenPlan.explore ?? {}), ...(dependsOnTime(plan) ? ['opTimeout'] : [])],
    nodes:
      explore.nodes ??
      (isSingle || base.nemesis.some(isProcedureEntry)
        ? [plan.system.nodes]
        : filterClusterSizes(fixed, sizes)),
    clients: explore.clients ?? { min: Math.min(2, workload.clients), max: 2 * workload.clients },
    rate:
      explore.rate ??
      (workload.rate === Infinity ? [Infinity] : { min: workload.rate / 5, max: workload.rate * 2 }),
    keys: explore.keys ?? { min: 1, max: 2 * workload.keys },
    opTimeout: explore.opTimeout ?? { min: workload.opTimeout / 4, max: workload.opTimeout * 2 },
    time,
    isTimeFree: isProgram && isTimed && explore.time === undefined && !isTimeKept,
    mayCopy:
      isProgram &&
      isTimed &&
      hasSetup(plan) &&
      (plan.fromCopy ?? plan.startup ?? (plan.unsyncedStartup || undefined)) === undefined &&
      revalidate({ ...base, nemesis: [], fromCopy: true }, catalogue).problem === undefined,
    mayStretch: hasOwnRoles && explore.time === undefined,
    options: explore.options ?? {},
    counts: Object.entries(system.options).flatMap(([name, { kind }]) => (kind === 'count' ? [name] : [])),
    ops: explore.ops ?? operationWeightChoices(plan, system, planWorkloadEntry(workload, catalogue)),
    sim: {
      latency: widenSpan(plan.sim.latency),
      fsync: widenSpan(plan.sim.fsync),
      loss: [plan.sim.loss, ...MESSAGE_FAULT_RATES],
      duplicate: [plan.sim.duplicate, ...MESSAGE_FAULT_RATES],
      reorder: [plan.sim.reorder, ...MESSAGE_FAULT_RATES],
      ...explore.sim,
    },
    lanes: explore.lanes ?? LANE_COUNTS,
    usesNames: possibleFaults(plan, hostEntry).includes('move') && knowsPeersByName(plan, system),
    marks: Object.keys(system.marks ?? {}),
    faults,
    ...(keptFaults.length > 0 && { keptFaults }),
    ...(!takesAnyFault && { requestFaults: requestFaultsOf(givenPlan, hostEntry) }),
    limits: faultLimitsOf({ ...givenPlan, nemesis: base.nemesis }),
    ...(isProgram && { whyInvalid: (candidate) => revalidate(candidate, catalogue).problem }),
  };
}

/** Widens a span to a quarter of its minimum and four times its maximum. */
function widenSpan({ min, max }: Span): Span {
  return { min: roundToThreeDigits(min / 4), max: roundToThreeDigits(max * 4) };
}

/** Returns the faults to generate from. A plan with its own faults keeps them unless `explore.faults` is set, or it has a procedure. */
function faultSpaceOf(
  plan: Plan,
  system: SystemEntry,
  host: HostEntry,
  listed: Exploration['faults'],
): Pick<FaultSpace, 'families' | 'modes' | 'triggers'> | undefined {
  const hasProcedure = plan.nemesis.some(isProcedureEntry);
  const ownTypes = hasProcedure ? ownFaultTypesOf(plan) : [];
  const requestedFaults = plan.explore?.faults ?? (ownTypes.length > 0 ? ownTypes : undefined);
  if (
    requestedFaults === undefined
      ? (plan.nemesis.length > 0 && !hasProcedure) || system.isProgram === true
      : requestedFaults.length === 0
  )
    return undefined;
  if (!host.available) return undefined;
  const all = possibleFaults(plan, host).filter(
    (name) =>
      (faultDefinitions[name].exploration.isNeverDrawn ?? faultDefinitions[name].exploration.mustBeNamed) !==
      true,
  );
  const families: readonly FaultName[] =
    requestedFaults === undefined
      ? all.filter((name) => faultDefinitions[name].exploration.isOptIn !== true)
      : requestedFaults === 'all'
        ? all
        : [...new Set(requestedFaults.map((name) => (name === 'forget' ? 'partition' : name)))];
  return {
    families,
    modes:
      system.protocol === undefined ? cutModesOf(plan, system, host.modes, listed) : messageCutModes(plan),
    triggers: plan.explore?.triggers ?? [],
  };
}

/**
 * `listed` is the plan's own `explore.faults`. A correct system may need minutes to notice a forgotten connection, so by default
 * only a plan that limits outages gets `forget`. Without sockets, it would only repeat `discard`.
 */
function cutModesOf(
  { nemesis, require }: Plan,
  { isProgram, usesSockets }: SystemEntry,
  modes: FaultSpace['modes'],
  listed: Exploration['faults'],
): FaultSpace['modes'] {
  const isOwn = nemesis.some((entry) => entry.fault === 'partition' && entry.mode === 'forget');
  const isDefault = isOwn || (require.outage !== undefined && (isProgram === true || usesSockets === true));
  const named = listed === 'all' ? [] : listed;
  const forgets = named === undefined ? isDefault : named.includes('forget');
  const hasOthers = !forgets || named?.includes('partition') !== false;
  return modes.filter((mode) => (mode === 'forget' ? forgets : hasOthers));
}

/** Partitions in Maelstrom and in the labs drop messages, so another mode is generated only if the plan uses it. */
function messageCutModes({ nemesis }: Plan): FaultSpace['modes'] {
  const planModes = nemesis.flatMap((entry) => (entry.fault === 'partition' ? [entry.mode] : []));
  return [...new Set(['discard' as const, ...planModes])];
}

/** Throws if the smallest node count or time in the space is too small for the plan's own faults. */
function checkOwnFaultsFit({ nemesis, explore, system, time }: Plan, entries: readonly NemesisEntry[]): void {
  const minOfChoice = (choice: Choice<number> | undefined, planValue: number): number =>
    choice === undefined ? planValue : isRange(choice) ? choice.min : Math.min(...choice);
  const scene = { nodes: minOfChoice(explore?.nodes, system.nodes), time: minOfChoice(explore?.time, time) };
  const unfit = entries.find((entry) => !fitsRun(entry, scene));
  if (unfit === undefined) return;
  throw new UnexplorableError(
    `nemesis.${nemesis.indexOf(unfit)} is not possible with ${scene.nodes} nodes in ${formatDuration(scene.time)}, which explore may draw; set explore.faults to draw faults that fit, or narrow explore.nodes and explore.time`,
  );
}

/** Filters cluster sizes to those that support all of the plan's own faults. */
function filterClusterSizes(plan: Plan, sizes: readonly number[]): readonly number[] {
  const fittingSizes = sizes.filter((nodes) =>
    plan.nemesis.every((entry) => fitsRun(entry, { nodes, time: plan.time })),
  );
  return fittingSizes.length > 0 ? fittingSizes : [plan.system.nodes];
}

/**
 * Returns weight choices for the operations that the plan uses. If the plan has the workload's default weights, adds
 * the operations that the system offers and all checks support. Reads never get weight 0, since an error in data that
 * is never read goes undetected.
 */
function operationWeightChoices(
  { workload: { ops }, checks }: Plan,
  system: SystemEntry,
  workload: WorkloadEntry,
): SearchSpace['ops'] {
  const isLeftOpen = isDeepStrictEqual({ ...ops }, { ...defaultSupportedWeights(workload, system) });
  const more = (f: string): boolean =>
    isLeftOpen &&
    system.operations.includes(f) &&
    checks.every((check) => unsupportedFunctions(check, [f]).length === 0);
  const fitting = Object.keys(workload.functions).filter((f) => (ops[f] ?? 0) > 0 || more(f));
  return Object.fromEntries(
    fitting.map((f) => [f, workload.finalReads.includes(f) ? READ_WEIGHTS : FUNCTION_WEIGHTS]),
  );
}
