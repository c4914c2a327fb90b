/** Loads the procedures of a plan, and checks the arguments that they give to their tools as the plan's own fields are checked. */
import type {
  FaultRequest,
  LoadedProcedure,
  ProcedureSupport,
} from '../../../../nemesis/procedures/support.ts';
import type { Procedure } from '../../../../nemesis/procedures/contract.ts';
import { exportOf, importAgain, importFile } from '../../../../platform/node/modules/import-file.ts';
import { SetupError } from '../../../../platform/node/setup-error.ts';
import { placeOf } from '../../../../platform/node/user-error.ts';
import type { System, SystemTraits } from '../../../../systems/contract.ts';
import { isProgram } from '../../../../systems/program.ts';
import { isSimulator } from '../../../hosts/registry.ts';
import { systemDisplayPath } from '../../../hosts/system-path.ts';
import { importUserModule } from '../../../hosts/system.ts';
import { allHosts } from '../../../plan/catalogue/load-catalogue.ts';
import { nemesisEntrySchema, scheduleEntrySchema } from '../../../plan/faults/index.ts';
import { applyDefaultPartitionShape } from '../../../plan/fault-defaults.ts';
import {
  describeFoundValue,
  inBackticks,
  ownProperty,
  unknownNameDiagnostic,
  type Diagnostic,
} from '../../../plan/fields/diagnostic.ts';
import { parseDuration } from '../../../plan/fields/units.ts';
import { planTopology, type Plan } from '../../../plan/index.ts';
import { isMapping } from '../../../plan/paths.ts';
import {
  isScript,
  possibleFaultsOf,
  PREPARED_FAULTS,
  procedureModulesOf,
  releaseFolder,
  scriptsOf,
} from '../../../plan/procedures.ts';
import { fieldsToEntry } from '../../../plan/schema/fault-fields.ts';
import { scheduleEntryToFault } from '../../../plan/schema/schedule-fields.ts';
import { checkEntryShape, entryFieldsOf } from '../../../plan/shape.ts';
import { checkEntryFields, type NemesisContext } from '../../../plan/validate/nemesis.ts';
import { openPlaceholdersOf } from '../../../plan/validate/probes.ts';
import { checkScheduledFields } from '../../../plan/validate/schedule.ts';
import { shapes } from '../../../../nemesis/grudge.ts';

/** By the path of the module. */
export type ProcedureFunctions = ReadonlyMap<string, Procedure>;

const TIMING_FIELDS = ['every', 'after', 'until', 'round', 'always', 'on', 'at'];

/** Must precede the start of a simulation, which cannot wait for files and watches the globals that a compiler changes. Rejects with `SetupError`. */
export async function importProcedures(plan: Plan): Promise<ProcedureFunctions> {
  const procedures = new Map<string, Procedure>();
  for (const module of procedureModulesOf(plan).filter((one) => !isScript(one))) {
    // One thread simulates many seeds, and none may see the variables of an earlier one.
    const exports = await importUserModule(
      module,
      'procedure',
      isSimulator(plan.host) ? importAgain : importFile,
    );
    const exported = exportOf(exports, 'default');
    const procedure = typeof exported === 'function' ? exported : ownProperty(exported, 'default');
    if (typeof procedure !== 'function')
      throw new SetupError(
        `the procedure ${systemDisplayPath(module)} must export a function as its default`,
      );
    procedures.set(module, procedure as Procedure);
  }
  return procedures;
}

export function withArgumentChecks(
  procedures: ProcedureFunctions,
  plan: Plan,
  system: SystemTraits,
): ProcedureSupport['modules'] {
  const load = (module: string, run: Procedure, setting = settingOf(plan, system)): LoadedProcedure => ({
    run,
    parseFault: faultParser(module, plan, setting),
    parseDuration: parseSleep,
    checkAction(action, values) {
      const { actions = [] } = setting;
      if (!actions.includes(action)) refuse([unknownNameDiagnostic([], 'action', String(action), actions)]);
      const open = openPlaceholdersOf(plan.system.described ?? plan.system.extension, action);
      const missing = [...open, ...Object.keys(values)].find((name) => values[name] === undefined);
      if (missing === undefined) return;
      const hint = missing in values ? '' : `; pass one, or write {{${missing}}} for literal braces`;
      throw new Error(`${action} gets no value for {${missing}}${hint}`);
    },
    placeOf: (error) => (error instanceof Error && placeOf(error)) || systemDisplayPath(module),
  });
  return new Map<string, LoadedProcedure | 'script'>([
    ...[...procedures].map(([module, run]) => [module, load(module, run)] as const),
    ...scriptsOf(plan).map((script) => [script, 'script'] as const),
  ]);
}

function settingOf(plan: Plan, system: SystemTraits): NemesisContext {
  const actions = isProgram(system) ? system.program.actions : (system as System).actions;
  return {
    catalogue: { systems: {}, workloads: {}, hosts: allHosts, shapes },
    host: plan.host,
    topology: planTopology(plan),
    roles: undefined,
    isSilent: false,
    actions: Object.keys(actions ?? {}),
    hasMembership: (plan.system.described ?? plan.system.extension)?.membership !== undefined,
    isProgram: isProgram(system),
  };
}

function faultParser(module: string, plan: Plan, setting: NemesisContext): (fields: unknown) => FaultRequest {
  const possible = possibleFaultsOf(module);
  return (given) => {
    if (!isMapping(given))
      throw new Error(`expected fields such as { fault: 'pause' }, found ${describeFoundValue(given)}`);
    const { fault, to } = given;
    const timing = TIMING_FIELDS.find((field) => field in given);
    if (timing !== undefined)
      throw new Error(`the fault starts at once, so it takes no ${inBackticks(timing)}`);
    if (fault === 'do') throw new Error('run an action with `act`');
    if (fault === 'procedure' || /[./]/.test(String(fault)))
      throw new Error('import another procedure, and call it');
    if ('target' in given && given['target'] === undefined) throw new Error('`target` is undefined');
    const known = [
      ...new Set([nemesisEntrySchema, scheduleEntrySchema].flatMap((schema) => entryFieldsOf(schema, fault))),
    ].filter((field) => !TIMING_FIELDS.includes(field));
    const unknown = Object.keys(given).find((field) => !known.includes(field));
    if (unknown !== undefined && known.length > 0)
      refuse([unknownNameDiagnostic([], 'field', unknown, known)]);

    const release = fault === 'upgrade' && typeof to === 'string' ? releaseFolder(module, to) : undefined;
    const fields = { ...given, ...(release && { to: release }) };
    const isListed = 'nodes' in given || 'skews' in given || Array.isArray(given['links']);
    const request = isListed ? parseListedFault(fields, setting) : parseDrawnFault(fields, plan, setting);

    const isPrepared = possible.some((one) => one.fault === fault && one.to === release);
    if (PREPARED_FAULTS.includes(String(fault)) && !isPrepared)
      throw new Error(
        `the host prepares for '${String(fault)}' only if the source has ${release ? 'that name and `to` as strings' : 'that name as a string'}`,
      );
    return { ...request, duration: 'for' in given ? request.duration : Infinity };
  };
}

/** Parses the fields of an entry of `schedule`. */
function parseListedFault(
  given: { readonly [field: string]: unknown },
  setting: NemesisContext,
): FaultRequest {
  const fields = { at: '0s', for: '1s', ...given };
  refuse(checkEntryShape(scheduleEntrySchema, fields));
  refuse(checkScheduledFields([], fields, setting));
  const { until, effect } = scheduleEntryToFault(scheduleEntrySchema.parse(fields));
  return { effect, duration: until };
}

/** Parses the fields of an entry of `nemesis`. */
function parseDrawnFault(
  given: { readonly [field: string]: unknown },
  plan: Plan,
  setting: NemesisContext,
): FaultRequest {
  const discards = given['fault'] === 'partition' && plan.system.described?.protocol !== undefined;
  const fields = applyDefaultPartitionShape(
    { ...(discards && { mode: 'discard' }), ...given },
    () => plan.system.nodes,
  );
  refuse(checkEntryShape(nemesisEntrySchema, fields));
  refuse(checkEntryFields([], String(given['fault']), fields, setting));
  const written = nemesisEntrySchema.parse(fields);
  if (typeof written.for === 'object') throw new Error('`for` must be one duration; draw it with `random`');
  return { entry: fieldsToEntry(written), duration: written.for ?? Infinity };
}

function parseSleep(duration: unknown): number {
  if (typeof duration === 'number' && Number.isFinite(duration)) return Math.max(0, duration);
  const parsed = parseDuration(duration);
  if ('value' in parsed) return parsed.value;
  throw new Error(
    `expected a number of ms or a duration such as '2s', found ${describeFoundValue(duration)}`,
  );
}

function refuse(mistakes: readonly Diagnostic[]): void {
  const mistake = mistakes.find(({ isWarning }) => !isWarning);
  if (mistake === undefined) return;
  const { path, message, expected, hint } = mistake;
  const advice =
    hint ?? (expected !== undefined && !message.includes(expected) ? `expected ${expected}` : undefined);
  throw new Error(
    `${path.length > 0 ? `${path.join('.')}: ` : ''}${message}${advice === undefined ? '' : `; ${advice}`}`,
  );
}
