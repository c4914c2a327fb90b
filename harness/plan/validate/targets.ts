/** Validates the nodes that a fault names in `target` and `among`. */
import { isProcessId, mayHitStandIn, owningNodeId } from '../../../nemesis/among.ts';
import { NAMED_TARGETS, MIN_NODES_BY_TARGET } from '../../../nemesis/entry.ts';
import { faults } from '../../../nemesis/faults/index.ts';
import { NODE_ID, ROLE_PATTERN } from '../fields/fields.ts';
import {
  lookup,
  ownProperty,
  inBackticks,
  unknownNameDiagnostic,
  type Diagnostic,
  type Path,
} from '../fields/diagnostic.ts';
import { GROUP_NAME, type Topology } from '../../hosts/topology.ts';
import { nodeRange } from '../node-names.ts';

export interface TargetContext {
  /** Undefined if the system is unknown. */
  readonly topology: Topology | undefined;
  /** The system's roles; undefined if unknown. */
  readonly roles: readonly string[] | undefined;
  /** True if nodes do not report their roles, so that no fault can target the leader. */
  readonly isSilent: boolean;
}

/** Targets that can be resolved only if the program reports its role. */
const ROLE_TARGETS = ['leader', 'followers'];

/** Returns the nodes or processes from which a raw entry chooses. */
export function candidateTargets(entry: object, { nodes, groups }: Topology): readonly string[] {
  const members = [ownProperty(entry, 'among') ?? []]
    .flat()
    .flatMap((name) => groups.get(String(name)) ?? []);
  return members.length === 0 ? nodes : [...new Set(members)];
}

export function checkAmongField(
  path: Path,
  fault: string,
  entry: object,
  { topology }: TargetContext,
): Diagnostic[] {
  const among = ownProperty(entry, 'among');
  if (among === undefined || topology === undefined) return [];
  const place = [...path, 'among'];
  if (lookup(faults, fault)?.hitsNoNodes)
    return [
      {
        path: place,
        at: 'name',
        message: `fault ${inBackticks(fault)} affects no nodes`,
        hint: 'remove this field',
      },
    ];
  return [among].flat().flatMap((name) => {
    if (typeof name !== 'string') return [];
    const members = topology.groups.get(name);
    if (members !== undefined) return checkMembers(place, fault, name, members, topology);
    return [unknownNameDiagnostic(place, 'node, kind or process', name, suggestedTargetNames(topology))];
  });
}

export function checkTarget(path: Path, fault: string, entry: object, setting: TargetContext): Diagnostic[] {
  const { topology, roles, isSilent } = setting;
  const target = ownProperty(entry, 'shape') === 'isolate-leader' ? 'leader' : ownProperty(entry, 'target');
  if (typeof target !== 'string' || !GROUP_NAME.test(target)) return [];
  const place = [...path, 'target'];
  const diagnosticsFor = (message: string, rest: { expected?: string; hint?: string } = {}): Diagnostic[] => [
    { path: place, at: 'value', message, ...rest },
  ];
  const isNamed = NAMED_TARGETS.some((name) => name === target);
  const candidates = topology && candidateTargets(entry, topology);
  const members = isNamed ? undefined : topology?.groups.get(target);
  if (members !== undefined) {
    const isCandidate = (member: string): boolean =>
      candidates!.includes(member) || candidates!.includes(owningNodeId(member));
    if (members.some(isCandidate)) return checkMembers(place, fault, target, members, topology!);
    return diagnosticsFor(`target ${inBackticks(target)} is not in \`among\``);
  }
  const isRole = !isNamed && ROLE_PATTERN.test(target);
  const hasGroups = topology !== undefined && topology.groups.size > topology.nodes.length;
  if (isSilent && ((isRole && !hasGroups) || ROLE_TARGETS.includes(target))) {
    const field = ownProperty(entry, 'target') === undefined ? 'shape' : 'target';
    const message = `cannot find the ${inBackticks(target)} target: the plan does not define how to query a node's role`;
    return [{ path: [...path, field], at: 'value', message, hint: 'add `status` to the system' }];
  }
  if (target === 'trigger' && ownProperty(entry, 'on') === undefined) {
    return diagnosticsFor(
      'target `trigger` is the node that reached a mark, but this fault has no `on` mark',
      {
        hint: 'name the mark with `on`, or choose another target',
      },
    );
  }
  if (NODE_ID.test(target)) {
    if (topology === undefined) return [];
    const expected = `${nodeRange(topology.nodes)}, or one of ${NAMED_TARGETS.join(', ')}`;
    return diagnosticsFor(`no node ${inBackticks(target)}`, { expected });
  }
  if (!isNamed) {
    if (isRole && (roles === undefined || roles.includes(target))) return [];
    // `leader` is both a role and a named target, hence the Set.
    const names =
      topology === undefined || (!hasGroups && topology.nodes[0] === 'n1')
        ? ['n1']
        : suggestedTargetNames(topology);
    return [
      unknownNameDiagnostic(place, 'target', target, [
        ...new Set([...NAMED_TARGETS, ...(roles ?? []), ...names]),
      ]),
    ];
  }
  const needs = lookup(MIN_NODES_BY_TARGET, target) ?? 1;
  if (candidates === undefined || candidates.length >= needs) return [];
  const owner = ownProperty(entry, 'among') === undefined ? 'this system' : '`among`';
  return diagnosticsFor(
    `target ${inBackticks(target)} needs at least ${needs} nodes; ${owner} has ${candidates.length}`,
  );
}

/** Reports stand-ins in a fault that would harm them, and processes in a fault that acts on whole nodes. */
export function checkMembers(
  path: Path,
  fault: string,
  name: string,
  members: readonly string[],
  { standIns }: Pick<Topology, 'standIns'>,
): Diagnostic[] {
  if (
    !mayHitStandIn(fault) &&
    members.every((member) => standIns.includes(owningNodeId(member))) &&
    members.length > 0
  )
    return [
      {
        path,
        at: 'value',
        message: `${inBackticks(name)} is a stand-in, which fault ${inBackticks(fault)} never hits`,
        hint: 'use `partition`, `delay` or `packet`, or remove `standIn`',
      },
    ];
  if (!members.some(isProcessId) || lookup(faults, fault)?.canHitProcess) return [];
  const processFaults = Object.values(faults).flatMap((other) => (other.canHitProcess ? [other.name] : []));
  const message = `${inBackticks(name)} is a process, but fault ${inBackticks(fault)} affects whole nodes`;
  return [
    {
      path,
      at: 'value',
      message,
      hint: `use ${processFaults.join(', ')}, or run the process on nodes of its own kind`,
    },
  ];
}

/** Returns the names to suggest, without the processes of single nodes. */
function suggestedTargetNames({ nodes, groups }: Topology): readonly string[] {
  return [...groups.keys()].filter((name) => !isProcessId(name) || !nodes.includes(owningNodeId(name)));
}
