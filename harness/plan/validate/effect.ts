/** Rejects settings that a system would accept but ignore or misread, given the rest of the plan. */
import type { OptionValues } from '../../../systems/contract.ts';
import type { SystemEntry, WorkloadEntry } from '../fields/catalogue.ts';
import { formatAlternatives, ownProperty, inBackticks, type Diagnostic } from '../fields/diagnostic.ts';
import { clientFunctionName, invokedOperations } from '../catalogue/offered.ts';
import { parseDuration } from '../fields/units.ts';
import { destinationsOf, routedOperationsOf } from '../system/clients/destinations.ts';
import { DEFAULTS } from '../schema/schema.ts';

export function checkSettingsTakeEffect(
  data: unknown,
  system: SystemEntry,
  workload: WorkloadEntry,
): Diagnostic[] {
  const operations = invokedOperations(ownProperty(data, 'workload'), workload);
  return [
    ...checkObjectTypeSupport(ownProperty(data, 'workload'), system, workload, operations),
    ...checkOptions(data, system, operations),
    ...checkOpenAhead(ownProperty(data, 'workload'), workload),
    ...checkDelivery(ownProperty(data, 'workload'), system, workload),
    ...checkDestinations(ownProperty(ownProperty(data, 'system'), 'client'), system, workload),
    ...checkRolesServe(data, system),
  ];
}

const DELIVERY_FIELDS = [
  { field: 'route', value: 'any', lack: "this system's client chooses its nodes itself" },
  { field: 'resend', value: true, lack: "this system's client sends no ID that marks a repeated request" },
] as const;

function checkDelivery(given: unknown, system: SystemEntry, { object }: WorkloadEntry): Diagnostic[] {
  return DELIVERY_FIELDS.flatMap(({ field, value, lack }): Diagnostic[] => {
    const isStream = object === 'stream';
    if (ownProperty(given, field) !== value || (system.delivery?.includes(field) && !isStream)) return [];

    const reason = isStream ? 'a stream belongs to one connection' : lack;
    const canHaveClient = system.isProgram === true && system.protocol === undefined && !isStream;
    return [
      {
        path: ['workload', field],
        at: 'value',
        message: `${inBackticks(`${field}: ${value}`)} is not supported: ${reason}`,
        hint: `remove this field${canHaveClient ? ', or give `system.client` an `http`, `module` or `program`' : ''}`,
      },
    ];
  });
}

/** One client may serve several workloads, so it is enough that this one sends some operation with a `to`. */
function checkDestinations(client: unknown, system: SystemEntry, workload: WorkloadEntry): Diagnostic[] {
  const { delivery = [], operations: offered } = system;
  const routed = routedOperationsOf(client);
  const sent = workload.needs.every((f) => offered.includes(f))
    ? [...Object.keys(workload.functions), ...workload.finalReads].map((f) => clientFunctionName(f, workload))
    : ['txn'];
  const whyIneffective = (name: string): string | false => {
    if (!delivery.includes('to') && !delivery.includes('route'))
      return "this system's client chooses its nodes itself";
    if (!offered.includes(name)) return `this system's client has no ${inBackticks(name)}`;
    return !routed.some((f) => sent.includes(f)) && `this workload sends no ${inBackticks(name)}`;
  };
  return routed.flatMap((name): Diagnostic[] => {
    const reason = whyIneffective(name);
    if (reason === false) return [];
    const message = `\`to\` would have no effect: ${reason}`;
    return [{ path: ['system', 'client', name], at: 'name', message, hint: 'remove this field' }];
  });
}

function checkRolesServe(data: unknown, system: SystemEntry): Diagnostic[] {
  const client = ownProperty(ownProperty(data, 'system'), 'client');
  return routedOperationsOf(client).flatMap((name) =>
    destinationsOf({ [name]: ownProperty(client, name) }).flatMap((role): Diagnostic[] => {
      const reason = system.whyUnserving?.(role, optionsOf(data, system));
      if (!reason) return [];
      const message = `${inBackticks(name)} cannot go to ${inBackticks(role)}: ${reason}`;
      return [{ path: ['system', 'client', name, 'to'], at: 'value', message, hint: 'remove this field' }];
    }),
  );
}

function checkOpenAhead(given: unknown, { object }: WorkloadEntry): Diagnostic[] {
  if (ownProperty(given, 'openAhead') === undefined || object === 'stream') return [];
  const message = '`openAhead` would have no effect: this workload has no streams';
  return [{ path: ['workload', 'openAhead'], at: 'value', message, hint: 'remove this field' }];
}

/** Checks that the client supports the workload's object type, which determines the meaning of `add` and `read`. */
function checkObjectTypeSupport(
  given: unknown,
  { objects = {}, operations: offered }: SystemEntry,
  { object, needs }: WorkloadEntry,
  operations: readonly string[],
): Diagnostic[] {
  // Skip this check if the client lacks one of the workload's operations, which is reported elsewhere.
  if (!needs.every((f) => offered.includes(f)) && ownProperty(given, 'ops') === undefined) return [];
  const f = operations.find((one) => Object.hasOwn(objects, one) && !objects[one]!.includes(object ?? ''));
  if (f === undefined) return [];
  const path = ['workload', ownProperty(given, 'name') === undefined ? 'model' : 'name'];
  if (object !== undefined) {
    const message = `this system's client has no ${inBackticks(f)} for an object of type ${inBackticks(object)}`;
    return [
      { path, at: 'value', message, expected: `an object type that is ${formatAlternatives(objects[f]!)}` },
    ];
  }
  const message = `the workload does not say which type of object ${inBackticks(f)} applies to`;
  return [
    {
      path,
      at: 'value',
      message,
      hint: `give the workload an \`object\`: ${formatAlternatives(objects[f]!)}`,
    },
  ];
}

function optionsOf(data: unknown, system: SystemEntry): OptionValues {
  const given = ownProperty(ownProperty(data, 'system'), 'options');
  return Object.fromEntries(
    Object.entries(system.options).map(([name, spec]) => {
      const value = ownProperty(given, name);
      return [name, (spec.kind === 'duration' ? parseDurationMs(value) : value) ?? spec.default];
    }),
  ) as OptionValues;
}

function checkOptions(data: unknown, system: SystemEntry, operations: readonly string[]): Diagnostic[] {
  if (system.ineffectiveOptions === undefined) return [];
  const givenOptions = ownProperty(ownProperty(data, 'system'), 'options');
  const options = optionsOf(data, system);
  const reasons = system.ineffectiveOptions({
    options,
    operations,
    nodes: Number(ownProperty(ownProperty(data, 'system'), 'nodes') ?? system.nodes.default),
    opTimeout: parseDurationMs(ownProperty(ownProperty(data, 'workload'), 'opTimeout')) ?? DEFAULTS.opTimeout,
  });
  // Never reject a default value, because the plan saved in a run folder lists every option.
  return Object.entries(reasons).flatMap(([name, reason]): Diagnostic[] => {
    if (reason === false || options[name] === system.options[name]?.default) return [];
    const message = `${inBackticks(`${name}: ${String(ownProperty(givenOptions, name))}`)} would have no effect: ${reason}`;
    return [{ path: ['system', 'options', name], at: 'value', message, hint: 'remove this option' }];
  });
}

function parseDurationMs(value: unknown): number | undefined {
  const parsed = parseDuration(value, { min: 0, max: Infinity });
  return 'value' in parsed ? parsed.value : undefined;
}
