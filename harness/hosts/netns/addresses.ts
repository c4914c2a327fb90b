/** IP addresses inside a sandbox. They are the same in every run, because sandboxes are isolated from each other. */
import { CLIENTS, type Endpoint } from '../../../nemesis/host.ts';
import type { NodeId } from '../../../systems/contract.ts';

export const CLIENTS_ADDRESS = '10.9.0.254';
/** Source address of the harness's status requests, so that they bypass cuts between clients and nodes. */
export const WATCH_ADDRESS = '10.9.0.253';
/** Packets to this address vanish. */
export const BLACKHOLE_ADDRESS = '10.9.0.252';
/** Address of the sandbox's end of each node's veth pair. Used only in the nodes' routes. */
export const GATEWAY = '169.254.1.1';
/** Keeps node addresses below `WATCH_ADDRESS` and `CLIENTS_ADDRESS`. */
export const MAX_NODES = 250;

/** Returns an endpoint's address. `nodes` lists all nodes of the run, in order. */
export function addressOf(end: Endpoint, nodes: readonly NodeId[]): string {
  if (end === CLIENTS) return CLIENTS_ADDRESS;
  const index = nodes.indexOf(end);
  if (index < 0) throw new Error(`no node is named ${JSON.stringify(end)}`);
  return `10.9.0.${index + 1}`;
}
