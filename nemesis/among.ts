/** Limits a fault to some nodes or processes. A process of a node has the ID `NODE.PROCESS`. */
import type { NodeId } from '../systems/contract.ts';
import type { NemesisHost } from './host.ts';

export function isProcessId(id: string): boolean {
  return id.includes('.');
}

/** Returns the node of a process, or a node's own ID. */
export function owningNodeId(id: string): NodeId {
  return id.split('.', 1)[0]!;
}

/** Returns a view of `host` that has only the members of the named groups, in the host's order. */
export function restrictToGroups(host: NemesisHost, groupNames: readonly string[] | undefined): NemesisHost {
  if (groupNames === undefined) return host;
  const members = [...new Set(groupNames.flatMap((name) => host.groups?.get(name) ?? [name]))];
  return {
    ...host,
    nodes: host.nodes.flatMap((node) => members.filter((member) => owningNodeId(member) === node)),
  };
}
