/** Determines the nodes of a run: `n1`, `n2`, …, unless the plan has kinds or names. Maelstrom nodes start at `n0`. */
import type { NodeId } from '../../systems/contract.ts';
import type { SystemEntry } from './fields/catalogue.ts';
import { ownProperty } from './fields/diagnostic.ts';
import { MAX_NODES, topologyOf, type Layout, type Topology } from '../hosts/topology.ts';
import { mappingEntries } from './placeholders.ts';
import type { Plan } from './plan.ts';

export function nodeNames(plan: Pick<Plan, 'system'>): readonly NodeId[] {
  return planTopology(plan).nodes;
}

export function planTopology({ system }: Pick<Plan, 'system'>): Topology {
  return topologyOf(defaultNodeNames(system.described ?? system.extension, system.nodes), system.layout);
}

/** Like `planTopology`, for a raw and possibly invalid `system` section. Returns undefined if the size is unknown. */
export function rawTopology(system: unknown, systemEntry: SystemEntry | undefined): Topology | undefined {
  const count = ownProperty(system, 'nodes') ?? systemEntry?.nodes.default;
  if (typeof count !== 'number' || count < 1) return undefined;
  return topologyOf(
    defaultNodeNames(system, Math.min(count, 10 * MAX_NODES)),
    resolveNodeLayout(system, systemEntry),
  );
}

/** Returns undefined for single processes of one kind that all serve clients. `system` may be parsed or raw. */
export function resolveNodeLayout(
  system: unknown,
  systemEntry: Pick<SystemEntry, 'shape'> | undefined,
): Layout | undefined {
  const shape = systemEntry?.shape;
  const rawKinds = ownProperty(system, 'kinds');
  const hasKinds = shape?.kinds !== undefined && (rawKinds !== undefined || shape.needsKinds);
  const kinds = Object.entries(shape?.kinds ?? {}).map(([name, { nodes, processes }]) => {
    const fields = ownProperty(rawKinds, name);
    const count = ownProperty(fields, 'nodes');
    const length = typeof count === 'number' ? Math.min(count, MAX_NODES) : nodes.default;
    const prefix = /\d$/.test(name) ? `${name}-` : name;
    const standIn = ownProperty(fields, 'standIn') === true && { isStandIn: true };
    if (ownProperty(fields, 'name') !== undefined) return { name, nodes: [name], processes: [], ...standIn };
    return {
      name,
      nodes: explicitNodeNames(fields) ?? Array.from({ length }, (_, index) => `${prefix}${index + 1}`),
      processes,
      ...standIn,
    };
  });
  const to = ownProperty(ownProperty(system, 'client'), 'to') ?? (hasKinds ? shape.clientsTo : undefined);
  const layout: Layout = {
    ...(hasKinds ? { kinds } : shape?.processes && { processes: shape.processes }),
    ...(to !== undefined && { clientsTo: [to].flat().map(String) }),
  };
  return mappingEntries(layout).length === 0 ? undefined : layout;
}

function defaultNodeNames(system: unknown, count: number): readonly NodeId[] {
  const first = ownProperty(system, 'protocol') === undefined ? 1 : 0;
  const running = mappingEntries(ownProperty(system, 'at')).map(([node]) => node);
  if (running.length > 0) return running;
  return explicitNodeNames(system) ?? Array.from({ length: count }, (_, index) => `n${index + first}`);
}

function explicitNodeNames(fields: unknown): readonly NodeId[] | undefined {
  const names = ownProperty(fields, 'names');
  return Array.isArray(names) && names.length > 0 ? names.map(String) : undefined;
}

/** Formats node IDs for an error message: `n1 to n5`, or a list if they are not numbered. */
export function nodeRange(nodes: readonly NodeId[]): string {
  const first = Number(nodes[0]?.slice(1));
  const isNumbered = nodes.length > 1 && nodes.every((node, index) => node === `n${first + index}`);
  return isNumbered ? `${nodes[0]} to ${nodes.at(-1)}` : nodes.join(', ');
}
