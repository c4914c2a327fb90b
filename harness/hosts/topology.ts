/** The nodes of a run with their kinds and processes, and the names by which a plan refers to them. */
import type { NodeId } from '../../systems/contract.ts';

export const MAX_NODES = 1000;

/** The name of a node, a kind or a process, or `NAME.PROCESS` for a process of a node or kind. */
export const GROUP_NAME = /^[A-Za-z0-9][\w-]{0,99}(\.[\w-]{1,32})?$/;

/** The parts of a topology that do not depend on `system.nodes`, which exploration and shrinking change. */
export interface Layout {
  readonly kinds?: readonly {
    readonly name: string;
    readonly nodes: readonly NodeId[];
    /** Empty if each node is a single process. */
    readonly processes: readonly string[];
    readonly isStandIn?: boolean;
  }[];
  /** The processes of each node, in a system without kinds. */
  readonly processes?: readonly string[];
  /** The kinds and nodes that clients talk to. Defaults to all nodes. */
  readonly clientsTo?: readonly string[];
}

export interface Topology {
  readonly nodes: readonly NodeId[];
  readonly kinds: { readonly [kind: string]: readonly NodeId[] };
  /** Maps each name that a fault can use to its members: nodes, or processes as `NODE.PROCESS`. */
  readonly groups: ReadonlyMap<string, readonly string[]>;
  readonly clientNodes: readonly NodeId[];
  /** The nodes that imitate an outside API. */
  readonly standIns: readonly NodeId[];
}

/** `nodes` applies only if `layout` has no kinds. */
export function topologyOf(
  nodes: readonly NodeId[],
  { kinds, processes = [], clientsTo }: Layout = {},
): Topology {
  const parts = kinds ?? [{ name: undefined, nodes, processes }];
  const all = parts.flatMap((part) => part.nodes);
  const groups = new Map<string, readonly string[]>();
  const add = (name: string, member: string): void =>
    void groups.set(name, [...(groups.get(name) ?? []), member]);
  for (const part of parts) {
    for (const node of part.nodes) {
      for (const process of part.processes) {
        const owners = [node, ...(part.name === undefined ? [] : [part.name])];
        for (const name of [process, ...owners.map((owner) => `${owner}.${process}`)])
          add(name, `${node}.${process}`);
      }
    }
  }
  // A kind or node takes precedence over a process of the same name.
  for (const kind of kinds ?? []) groups.set(kind.name, kind.nodes);
  for (const node of all) groups.set(node, [node]);
  const clientNodes = clientsTo?.flatMap((name) => groups.get(name) ?? []);
  return {
    nodes: all,
    kinds: Object.fromEntries((kinds ?? []).map((kind) => [kind.name, kind.nodes])),
    groups,
    clientNodes: clientNodes === undefined ? all : all.filter((node) => clientNodes.includes(node)),
    standIns: (kinds ?? []).flatMap((kind) => (kind.isStandIn === true ? kind.nodes : [])),
  };
}
