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

/** The faults that leave the processes, clocks and disks of their nodes alone. An action does what the plan says. */
const FAULTS_FOR_STAND_INS: readonly string[] = ['partition', 'delay', 'packet', 'do', 'quiet', 'stall'];

export const mayHitStandIn = (fault: string): boolean => FAULTS_FOR_STAND_INS.includes(fault);

/** Returns a view of `host` that has only the nodes or processes which the entry may hit, in the host's order. */
export function restrictToCandidates(
  host: NemesisHost,
  { fault, among }: { readonly fault: string; readonly among?: readonly string[] },
): NemesisHost {
  const spared = mayHitStandIn(fault) ? [] : (host.standIns ?? []);
  if (among === undefined && spared.length === 0) return host;
  const members = among
    ? [...new Set(among.flatMap((name) => host.groups?.get(name) ?? [name]))]
    : host.nodes;
  return {
    ...host,
    nodes: host.nodes
      .filter((node) => !spared.includes(node))
      .flatMap((node) => members.filter((member) => owningNodeId(member) === node)),
  };
}
