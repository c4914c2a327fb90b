/** Applies defaults to a validated plan. */
import { checkersByName } from '../../checkers/catalogue.ts';
import { isSystemPath } from '../hosts/system-path.ts';
import type { NemesisEntry } from '../../nemesis/faults/index.ts';
import { randomInt } from 'node:crypto';
import { basename } from 'node:path';
import type { OptionSpec, OptionValues } from '../../systems/contract.ts';
import { ownWorkload } from '../../workloads/own.ts';
import type { Catalogue, SystemEntry, WorkloadEntry } from './fields/catalogue.ts';
import { hasInvariants } from './system/chosen-invariants.ts';
import { ignoresKeys } from './system/keyless.ts';
import { resolveExploration } from './exploration.ts';
import { planHostOrDefault } from './host-of.ts';
import { resolveNodeLayout } from './node-names.ts';
import { createSystemEntry, hasProgramFields, programSpecOrExtension } from './catalogue/program.ts';
import { fieldsToEntry } from './schema/fault-fields.ts';
import { defaultTargetToTrigger } from './validate/moments.ts';
import type { PlanOperation } from './schema/operation-fields.ts';
import { defaultSupportedWeights, onlyWrites } from './catalogue/offered.ts';
import { convertOptionValue } from './schema/option-value.ts';
import type { CheckName, Plan, PlanWorkload } from './plan.ts';
import { scheduleEntryToFault } from './schema/schedule-fields.ts';
import { mapStartupFaults } from './schema/startup-field.ts';
import { nemesisEntrySchema } from './faults/index.ts';
import { DEFAULTS, isPlanName, type SchemaValidPlan } from './schema/schema.ts';
import { inlineWorkloadOf, workloadEntryOf } from './catalogue/workload-entry.ts';
import { checksInMode, weakModeOf } from './weak-mode.ts';

/** Random seeds fit in 31 bits, so that they are short enough to retype. */
const SEED_RANGE = 2 ** 31;

export function fillInDefaults(wellFormed: SchemaValidPlan, file: string, catalogue: Catalogue): Plan {
  const { systems, workloads, hosts } = catalogue;
  const { schedule, startup, extends: _, ...plan } = wellFormed;
  const name = plan.name ?? planNameFromFile(file);
  const systemEntry = createSystemEntry(plan.system, systems[plan.system.name ?? '']);
  const choices = choicesOfModule(plan.system, systemEntry);
  const { spec, extension } = choices ? {} : programSpecOrExtension(plan.system, plan.system.name ?? name);
  const layout = resolveNodeLayout(plan.system, systemEntry);
  const system = systemEntry ?? inferredSystemEntry(plan.system);
  const ownOne = inlineWorkloadOf(plan.workload);
  const workload = ownOne
    ? workloadEntryOf(ownWorkload(ownOne))
    : (workloads[plan.workload.name!] ?? placeholderWorkloadEntry(plan));
  const { explore, expect, ...rest } = plan;
  const checks = plan.checks?.map((check) => (typeof check === 'string' ? check : 'transactions'));
  const mode = weakModeOf(plan, systemEntry, catalogue);
  const promised = (checksInMode(mode, plan) as Plan['checks'] | undefined) ?? workload.checks;
  const defaultChecks = systemEntry && onlyWrites(workload, systemEntry) ? [] : promised;
  const defaultLevel = (checks ?? defaultChecks).includes('transactions') ? mode?.isolation : undefined;
  const isolation = plan.isolation ?? isolationLevelIn(plan.checks) ?? (defaultLevel as Plan['isolation']);
  // Listing `checks` drops none of the user's own rules. Those of a built-in system would only pre-empt the listed ones.
  const isOwnSystem = isSystemPath(plan.system.name ?? '');
  const hasModuleRules = systemEntry?.hasInvariants === true && systemEntry.isProgram !== true;
  const addsInvariants =
    hasModuleRules && (checks === undefined || (isOwnSystem && !checks.includes('invariants')));
  const isOwnWorkload = ownOne === undefined && isSystemPath(plan.workload.name!);
  const options = fillInSystemOptions(system, plan.system.options);
  const kinds = Object.fromEntries(layout?.kinds?.map(({ name, nodes }) => [name, nodes.length]) ?? []);
  const tolerates = plan.system.tolerates ?? systemEntry?.tolerates?.({ kinds, options });
  return {
    ...(workload.settle !== undefined && { settle: workload.settle }),
    ...rest,
    ...(addsInvariants && { require: { comparisons: isOwnSystem && 'own', ...plan.require } }),
    ...(typeof expect === 'string' ? { expect } : { expect: 'invalid', expectedFindings: expect }),
    name,
    host: planHostOrDefault(wellFormed, systemEntry, hosts) as Plan['host'],
    system: {
      name: plan.system.name ?? name,
      nodes: plan.system.nodes ?? system.nodes.default,
      ...(tolerates !== undefined && { tolerates }),
      bugs: plan.system.bugs,
      options,
      durations: Object.keys(system.options).filter((name) => system.options[name]!.kind === 'duration'),
      ...(spec && { described: spec }),
      ...(extension && { extension }),
      ...(choices && { invariants: choices }),
      ...(layout && { layout }),
      ...(plan.system.args !== undefined && { args: plan.system.args }),
      ...(plan.system.program !== undefined && { program: plan.system.program }),
      ...(plan.system.bin !== undefined && { bin: plan.system.bin }),
      ...(!spec && !extension && plan.system.user !== undefined && { user: plan.system.user }),
    },
    workload: {
      ...(ownOne ? { name: ownOne.model, own: ownOne } : { name: plan.workload.name! }),
      ...fillInWorkload(
        plan.workload,
        ignoresKeys(plan.system) ? { ...workload, defaultKeys: 1 } : workload,
        systemEntry ? defaultSupportedWeights(workload, systemEntry) : workload.functions,
      ),
    },
    nemesis: plan.nemesis.map(fieldsToEntry),
    ...(isolation !== undefined && { isolation }),
    checks: withImpliedChecks(
      checks && isOwnWorkload ? withOwnChecks(checks, workload.checks) : (checks ?? defaultChecks),
      {
        transactions: isolation,
        'settled-state': systemEntry?.hasStateRules,
        'log-pattern': plan.logPattern,
        invariants: addsInvariants || hasInvariants(plan.system) || undefined,
      },
    ),
    ...(schedule !== undefined && { schedule: schedule.map(scheduleEntryToFault) }),
    ...(startup && { startup: mapStartupFaults(startup, fieldsToEntry) }),
    seed: plan.seed ?? randomInt(SEED_RANGE),
    // Drop `explore` if the system's module is not loaded, because its option declarations are then unknown.
    ...(explore && systemEntry && { explore: resolveExploration(explore, systemEntry.options) }),
  };
}

/** Returns the `system.invariants` of a JavaScript system, which has no other field of a program. One that is not loaded has no entry. */
function choicesOfModule(
  system: SchemaValidPlan['system'],
  entry: SystemEntry | undefined,
): Plan['system']['invariants'] {
  const { invariants, folder: _, ...others } = system;
  if (invariants === undefined || entry?.isProgram === true || hasProgramFields(others)) return undefined;
  return invariants as Plan['system']['invariants'];
}

/** Adds the `check` of the user's workload, and its model unless a listed check judges the results. */
function withOwnChecks(listed: Plan['checks'], own: Plan['checks']): Plan['checks'] {
  const judgesResults = listed.some(
    (check) => check !== 'workload' && checkersByName[check].functions !== 'any',
  );
  return [...new Set([...listed, ...own.filter((check) => check === 'workload' || !judgesResults)])];
}

/** Returns the isolation level given as `{ transactions: LEVEL }` in `checks`. */
function isolationLevelIn(checks: SchemaValidPlan['checks']): Plan['isolation'] {
  return checks?.flatMap((check) => (typeof check === 'string' ? [] : [check.transactions]))[0];
}

/** Adds the checks whose settings are present: `isolation` implies `transactions`, for example. */
function withImpliedChecks(
  checks: Plan['checks'],
  checkSettings: { readonly [check in CheckName]?: unknown },
): Plan['checks'] {
  const impliedChecks = (Object.keys(checkSettings) as CheckName[]).filter(
    (check) => checkSettings[check] !== undefined,
  );
  return [...checks, ...impliedChecks.filter((check) => !checks.includes(check))];
}

/** Infers node count and option types from the plan itself, for a system whose module is not loaded. */
function inferredSystemEntry({
  nodes = 1,
  options,
}: SchemaValidPlan['system']): Pick<SystemEntry, 'nodes' | 'options'> {
  const specs = Object.entries(options).map(([name, value]): [string, OptionSpec] => {
    const about = '';
    if (typeof value === 'boolean') return [name, { about, kind: 'flag', default: value }];
    if (typeof value === 'string') return [name, { about, kind: 'text', default: value }];
    return [name, { about, kind: 'count', default: value, min: value, max: value }];
  });
  return { nodes: { default: nodes, min: nodes, max: nodes }, options: Object.fromEntries(specs) };
}

/** Builds a placeholder entry for a custom workload whose module is not loaded. */
function placeholderWorkloadEntry({ workload: { ops = {} } }: SchemaValidPlan): WorkloadEntry {
  return {
    functions: ops,
    defaultKeys: 1,
    needs: [],
    checks: ['linearizable'],
    hasModel: true,
    finalReads: [],
  };
}

function fillInWorkload(
  { name: _, model: _model, functions: _functions, ...givenFields }: SchemaValidPlan['workload'],
  { defaultKeys, defaultLoad }: WorkloadEntry,
  defaultFunctions: WorkloadEntry['functions'],
): Omit<PlanWorkload, 'name'> {
  const { operations } = givenFields;
  return {
    ...givenFields,
    clients: givenFields.clients ?? (operations ? requiredClientCount(operations) : DEFAULTS.clients),
    rate: givenFields.rate ?? defaultLoad?.rate ?? DEFAULTS.rate,
    opTimeout: givenFields.opTimeout ?? defaultLoad?.opTimeout ?? DEFAULTS.opTimeout,
    keys: givenFields.keys ?? (operations ? requiredKeyCount(operations) : defaultKeys),
    ops: givenFields.ops ?? defaultFunctions,
  };
}

/** Returns the number of clients that the listed operations need. */
function requiredClientCount(operations: readonly PlanOperation[]): number {
  return operations.reduce((max, { client }) => Math.max(max, client + 1), 1);
}

/** Returns the number of keys that the listed operations need: 3 if the highest is `k3`. */
export function requiredKeyCount(operations: readonly PlanOperation[]): number {
  return operations.reduce((max, { key = 'k1' }) => Math.max(max, Number(key.slice(1))), 1);
}

/** Returns the default value of every system option, for running a system without a plan. */
export function defaultOptions(system: Pick<SystemEntry, 'options'>): OptionValues {
  return fillInSystemOptions(system, {});
}

function fillInSystemOptions(
  { options }: Pick<SystemEntry, 'options'>,
  givenOptions: SchemaValidPlan['system']['options'],
): OptionValues {
  return Object.fromEntries(
    Object.entries(options).map(([name, spec]) => [
      name,
      Object.hasOwn(givenOptions, name) ? convertOptionValue(givenOptions[name]!, spec) : spec.default,
    ]),
  );
}

/** Parses the plan fields of a fault into an entry. Throws if they are invalid. */
export function nemesisEntry(fields: unknown): NemesisEntry {
  return fieldsToEntry(nemesisEntrySchema.parse(defaultTargetToTrigger(fields)));
}

/** Derives a plan name from the file name, replacing characters that are unsafe in a directory name with `-`. */
function planNameFromFile(file: string): string {
  const name = basename(file)
    .replace(/\.ya?ml$/i, '')
    .replaceAll(/[^\p{L}\p{M}\p{N}._-]+/gu, '-')
    .replace(/^[^\p{L}\p{N}]+/u, '')
    .normalize();
  return [100, 50].map((length) => [...name].slice(0, length).join('')).find(isPlanName) ?? 'plan';
}
