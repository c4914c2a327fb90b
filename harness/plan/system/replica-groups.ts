/** Decides which nodes of a program hold copies of the same data, and are therefore compared with each other. */
import { planTopology } from '../node-names.ts';
import type { Plan } from '../plan.ts';
import type { StatusFields } from './fields/probe-fields.ts';

interface Replica {
  /** The node's list in `replicaGroups`, or else its kind. The `group` of its status may divide this further. */
  readonly group: string;
  readonly status: StatusFields | undefined;
}

export function replicasOf(plan: Plan): ReadonlyMap<string, Replica> {
  const fields = plan.system.described ?? plan.system.extension;
  const { nodes, kinds } = planTopology(plan);
  return new Map(
    nodes.map((node) => {
      const kind = Object.keys(kinds).find((name) => kinds[name]!.includes(node)) ?? '';
      const listed =
        fields?.replicaGroups?.findIndex((names) => names.includes(node) || names.includes(kind)) ?? -1;
      const status = fields?.kinds?.[kind]?.status ?? fields?.status;
      return [node, { group: listed < 0 ? `kind ${kind}` : `list ${listed}`, status }];
    }),
  );
}

export function isReplicated(plan: Plan): boolean {
  const replicas = [...replicasOf(plan).values()];
  return new Set(replicas.map(({ group }) => group)).size < replicas.length;
}

/** Returns whether the plan has replicas that can tell how far they have come. */
export function hasReplicasWithStatus(plan: Plan): boolean {
  const hasStatus =
    plan.system.described === undefined ||
    [...replicasOf(plan).values()].some(({ status }) => status !== undefined);
  return hasStatus && isReplicated(plan);
}
