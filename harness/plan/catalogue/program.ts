/** Builds the catalogue entry and the program fields of a `system` section that describes or extends a program. */
import { hasInvariants } from '../system/chosen-invariants.ts';
import { supportedClientOperations } from '../system/clients/index.ts';
import { hasImages } from '../system/fields/container-fields.ts';
import { NODE_COUNT_LIMITS, type ProgramSpec } from '../system/described.ts';
import type { PlanProgramFields } from '../system/extended.ts';
import { portsOf } from '../system/ports.ts';
import {
  definesClient,
  describesProgram,
  programFields,
  type ClientFields,
} from '../system/fields/fields.ts';
import { maelstromSystem } from '../system/maelstrom/system.ts';
import { unsimulatedPartOf } from '../system/simulated.ts';
import { sqlActionsOf } from '../system/sql-client.ts';
import type { ProgramShape, SystemEntry } from '../fields/catalogue.ts';
import { ownProperty } from '../fields/diagnostic.ts';
import { resolveNodeLayout } from '../node-names.ts';
import { mappingEntries } from '../placeholders.ts';
import type { SchemaValidPlan } from '../schema/schema.ts';
import { dependencyKindsOf, standInKindsOf } from '../system/service.ts';
import { stateRulesOf } from '../system/fields/invariant-fields.ts';

/**
 * Returns the entry for a raw, possibly invalid section. `namedEntry` is the entry of the system that the section names,
 * which supplies the defaults unless the section describes a program.
 */
export function createSystemEntry(
  system: unknown,
  namedEntry: SystemEntry | undefined,
): SystemEntry | undefined {
  if (!describesProgram(system))
    return namedEntry?.isProgram === true ? extendSystemEntry(system, namedEntry) : namedEntry;
  if (ownProperty(system, 'protocol') !== undefined) return createMaelstromEntry(system);
  return extendSystemEntry(system, {
    nodes: { ...NODE_COUNT_LIMITS, default: countNodeNames(system) ?? NODE_COUNT_LIMITS.default },
    bugs: {},
    options: {},
    hasInvariants: false,
    isProgram: true,
    unsimulatedPart: unsimulatedPartOf(system) ?? null,
    hasPorts: portsOf(system).length > 0,
    roles: [],
    operations: [],
    shape: programShapeOf(system),
  });
}

function extendSystemEntry(system: unknown, namedEntry: SystemEntry): SystemEntry {
  // The services of a compose file replace the nodes of a named system.
  const base =
    ownProperty(system, 'compose') === undefined
      ? namedEntry
      : { ...namedEntry, shape: programShapeOf(system) };
  const client = ownProperty(system, 'client');
  const listed = ownProperty(client, 'operations');
  const marks = mappingEntries(ownProperty(system, 'marks'));
  const parts = [system, ...mappingEntries(ownProperty(system, 'kinds')).map(([, kind]) => kind)];
  const isRunning = ownProperty(system, 'at') !== undefined;
  const count = isRunning
    ? mappingEntries(ownProperty(system, 'at')).length
    : resolveNodeLayout(system, base)?.kinds?.flatMap(({ nodes }) => nodes).length;
  const hasOwnClient =
    definesClient(client) || ownProperty(client, 'sql') !== undefined || base.operations.length === 0;
  return {
    ...base,
    hasInvariants: base.hasInvariants || hasInvariants(system),
    ...(!isRunning && withNodePerMachine(system, base)),
    ...(count !== undefined && { nodes: { default: count, min: count, max: count } }),
    ...(ownProperty(system, 'ports') !== undefined && { hasPorts: true }),
    ...(dependencyKindsOf(system).length > 0 && { hasPorts: false, hasDependencies: true }),
    ...(stateRulesOf(system).length > 0 && { hasStateRules: true }),
    ...(hasImages(system) && { hasImages: true }),
    ...(isRunning && {
      isRunning,
      marks: {},
      shape: {},
      ...(base.attach?.hooks !== undefined && base.attach.hooks.status === undefined && { roles: [] }),
      operations: base.operations.filter((f) => !base.attach?.unsafe?.includes(f)),
    }),
    // A running system gets no built-in actions: they manage servers, or affect more than the run's own data.
    actions: [
      ...(isRunning ? [] : [...(base.actions ?? []), ...sqlActionsOf(client)]),
      ...mappingEntries(ownProperty(system, 'actions')).map(([name]) => name),
    ],
    // The roles that a `status` probe reports are known only at run time.
    ...(parts.some((part) => ownProperty(part, 'status') !== undefined) && { roles: undefined }),
    ...(hasOwnClient && {
      objects: {},
      operations: supportedClientOperations({ ...(client as ClientFields), operations: undefined }),
    }),
    delivery: deliveryOf(client, base),
    ...(Array.isArray(listed) && { operations: listed.map(String) }),
    ...(marks.length > 0 && {
      marks: { ...base.marks, ...(Object.fromEntries(marks) as SystemEntry['marks']) },
    }),
  };
}

function deliveryOf(client: unknown, base: SystemEntry): NonNullable<SystemEntry['delivery']> {
  if (definesClient(client)) return ['route', 'resend'];
  // With `readsOn`, the SQL client looks for the primary or a standby itself.
  if (ownProperty(client, 'readsOn') !== undefined) return ['to'];
  const hasPlainSqlClient = ownProperty(client, 'sql') !== undefined && base.dialect === undefined;
  return hasPlainSqlClient ? ['route'] : (base.delivery ?? []);
}

/** By default, every machine runs a node. */
function withNodePerMachine(system: unknown, { nodes }: SystemEntry): Partial<SystemEntry> {
  const machines = ownProperty(system, 'machines');
  if (machines === undefined) return {};
  const count = Array.isArray(machines) ? machines.length : nodes.default;
  const requestedCount = Number(ownProperty(system, 'nodes') ?? countNodeNames(system) ?? count);
  // `harness/plan/validate/machines.ts` reports a lack of machines.
  const clamped = (number: number): number => Math.min(Math.max(number, nodes.min), nodes.max);
  return {
    hasMachines: true,
    nodes: {
      min: nodes.min,
      max: clamped(Math.max(count, requestedCount || 0)),
      default: clamped(countNodeNames(system) ?? count),
    },
  };
}

function programShapeOf(system: unknown): ProgramShape {
  const processesOf = (part: unknown): readonly string[] =>
    mappingEntries(ownProperty(part, 'processes')).map(([name]) => name);
  const kinds = mappingEntries(ownProperty(system, 'kinds')).map(([name, kind]) => {
    const hasCommand = (ownProperty(kind, 'command') ?? ownProperty(kind, 'processes')) !== undefined;
    return [
      name,
      { nodes: { ...NODE_COUNT_LIMITS, default: 1 }, processes: processesOf(hasCommand ? kind : system) },
    ];
  });
  const ownKinds = kinds
    .map(([name]) => name as string)
    .filter((name) => ![...dependencyKindsOf(system), ...standInKindsOf(system)].includes(name));
  if (kinds.length > 0)
    return {
      kinds: Object.fromEntries(kinds),
      needsKinds: true,
      ...(ownKinds.length > 0 && ownKinds.length < kinds.length && { clientsTo: ownKinds }),
    };
  return processesOf(system).length > 0 ? { processes: processesOf(system) } : {};
}

function countNodeNames(system: unknown): number | undefined {
  const names = ownProperty(system, 'names');
  return Array.isArray(names) ? names.length : undefined;
}

function createMaelstromEntry(system: unknown): SystemEntry {
  const protocol = ownProperty(system, 'protocol') === 'labrpc' ? 'labrpc' : 'maelstrom';
  const { nodes, operations, roles } = maelstromSystem({ name: '', folder: '/', protocol });
  return {
    nodes: { ...nodes, default: countNodeNames(system) ?? nodes.default },
    bugs: {},
    options: {},
    hasInvariants: false,
    isProgram: true,
    protocol,
    delivery: protocol === 'maelstrom' ? ['route'] : [],
    roles,
    operations,
  };
}

/** Returns whether a `system` section, parsed or raw, has program fields other than `user`. */
export function hasProgramFields(system: unknown): boolean {
  return Object.keys(programFields).some(
    (field) => field !== 'user' && ownProperty(system, field) !== undefined,
  );
}

/** Returns the program fields as the description of a program named `name`, or as the extension of a named system. */
export function programSpecOrExtension(
  system: SchemaValidPlan['system'],
  name: string,
): { readonly spec?: ProgramSpec; readonly extension?: PlanProgramFields } {
  if (!hasProgramFields(system)) return {};
  const fields = Object.keys(programFields).filter((field) => Object.hasOwn(system, field));
  const givenFields = {
    ...Object.fromEntries(fields.map((field) => [field, ownProperty(system, field)])),
    folder: system.folder ?? '',
  };
  return describesProgram(system) ? { spec: { ...givenFields, name } } : { extension: givenFields };
}
