/**
 * A plan's own faults say what the system is meant to survive. A search draws other faults of the same types, but keeps the fields
 * that set such a limit: a fault on another node, or a harsher one, would make a correct system fail.
 */
import { MIN_NODES_BY_TARGET } from '../../../nemesis/entry.ts';
import type { NemesisEntry } from '../../../nemesis/faults/index.ts';
import { shapes } from '../../../nemesis/grudge.ts';
import { portField } from '../../../nemesis/link-sets.ts';
import { subSeed } from '../../../nemesis/random.ts';
import type { Topology } from '../../hosts/topology.ts';
import { planTopology, type Plan } from '../../plan/index.ts';
import { entryToFields } from '../../plan/schema/fault-fields.ts';
import { ownFaultTypesOf } from './kept-faults.ts';

export interface FaultLimits {
  readonly entries: readonly NemesisEntry[];
  readonly topology: Topology;
  /** False if `explore.faults` asks for the types of fault, and so for all their forms. */
  readonly keepsSeverity: boolean;
}

/** The fields that say how harsh a fault is, where the harsher forms need another promise of the system. */
const SEVERITY_FIELDS: { readonly [fault: string]: readonly string[] } = {
  disk: ['trouble'],
  clock: ['mode', 'offset', 'drift', 'period'],
  partition: ['port'],
  delay: ['links', 'port'],
  packet: ['links', 'port'],
};

export function faultLimitsOf(plan: Plan): FaultLimits | undefined {
  const drawable = ownFaultTypesOf(plan);
  if (drawable.length === 0) return undefined;
  return {
    entries: plan.nemesis.filter(({ fault }) => drawable.includes(fault)),
    topology: planTopology(plan),
    keepsSeverity: plan.explore?.faults === undefined,
  };
}

/** Returns a drawn entry within the limits of one of the plan's entries of its type. */
export function withinLimits(drawn: NemesisEntry, limits: FaultLimits | undefined): NemesisEntry {
  const models = limits?.entries.filter(({ fault }) => fault === drawn.fault) ?? [];
  if (limits === undefined || models.length === 0) return drawn;
  const model = models[(subSeed(0, JSON.stringify(drawn)) >>> 0) % models.length]!;

  const limited = limits.keepsSeverity ? withSeverityOf(model, drawn) : drawn;
  const among = nodeLimitOf(model, limits.topology);
  return among === undefined ? limited : aimedAmong(among, limited, limits.topology);
}

/** Says which fields of the plan's faults a search keeps, and which it does not. */
export function describeLimits({ entries, topology, keepsSeverity }: FaultLimits): string {
  const kept = new Set<string>();
  const drawn = new Set<string>();
  for (const entry of entries) {
    const keptFields = [
      'among',
      ...(namedGroupOf(entry, topology) === undefined ? [] : ['target']),
      ...(keepsSeverity ? (SEVERITY_FIELDS[entry.fault] ?? []) : []),
    ];
    for (const [field, value] of Object.entries(entryToFields(entry))) {
      if (keptFields.includes(field)) kept.add(`${field} of ${entry.fault}`);
      else if (field !== 'fault' && value !== undefined) drawn.add(field);
    }
  }

  const exceptions = kept.size === 0 ? '' : `keeps ${[...kept].join(', ')}; otherwise it `;
  return `of the plan's faults, the search ${exceptions}chooses its own ${[...drawn].join(', ')}`;
}

/** Returns the kind or process that an entry targets. A partition cuts its target off from nodes outside that group. */
function namedGroupOf(entry: NemesisEntry, { groups }: Topology): string | undefined {
  const target = 'target' in entry && entry.fault !== 'partition' ? entry.target : undefined;
  const name = typeof target === 'object' && 'role' in target ? target.role : undefined;
  return name !== undefined && groups.has(name) ? name : undefined;
}

function nodeLimitOf(entry: NemesisEntry, topology: Topology): readonly string[] | undefined {
  const group = namedGroupOf(entry, topology);
  return group === undefined ? entry.among : [group];
}

function withSeverityOf(model: NemesisEntry, drawn: NemesisEntry): NemesisEntry {
  switch (model.fault) {
    case 'clock':
      return { ...model, target: (drawn as typeof model).target, timing: drawn.timing };
    case 'disk': {
      const { trouble, target, timing } = drawn as typeof model;
      return trouble === model.trouble ? drawn : { ...model, target, timing };
    }
    case 'flip':
      return model.target === 'all' ? { ...model, timing: drawn.timing } : drawn;
    case 'partition':
      return { ...drawn, ...portField(model) };
    case 'delay':
    case 'packet':
      return {
        ...(drawn as typeof model),
        ...(model.links !== 'all' && { links: model.links }),
        ...portField(model),
      };
    default:
      return drawn;
  }
}

/** Replaces a target or a shape that needs other or more nodes than `among` has. */
function aimedAmong(among: readonly string[], drawn: NemesisEntry, { groups }: Topology): NemesisEntry {
  const members = new Set(among.flatMap((name) => groups.get(name) ?? name));
  const entry = { ...drawn, among };
  if (entry.fault === 'partition' && shapes[entry.shape].minNodes > members.size)
    return { ...entry, shape: members.size > 1 ? 'one' : 'clients', target: 'one' };

  const target = 'target' in entry ? entry.target : undefined;
  const isPossible =
    typeof target === 'string'
      ? (MIN_NODES_BY_TARGET[target] ?? 1) <= members.size
      : typeof target !== 'object' || !('node' in target) || members.has(target.node);
  return isPossible ? entry : ({ ...entry, target: 'one' } as NemesisEntry);
}
