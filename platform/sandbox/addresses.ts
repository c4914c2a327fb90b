/** IP addresses inside a sandbox. They are the same in every run, because sandboxes are isolated from each other. */
import { CLIENTS, type Endpoint } from '../../nemesis/host.ts';
import type { NodeId } from '../../systems/contract.ts';

export const NODE_SUBNET = '10.9.0';
export const CLIENTS_ADDRESS = '10.9.0.254';
/** Source address of the harness's status requests, so that they bypass cuts between clients and nodes. */
export const STATUS_SOURCE_ADDRESS = '10.9.0.253';
/** Address of the sandbox's end of each node's veth pair. Used only in the nodes' routes. */
export const GATEWAY_ADDRESS = '169.254.1.1';
/** Keeps node addresses below `STATUS_SOURCE_ADDRESS` and `CLIENTS_ADDRESS`. */
export const MAX_NODES = 250;

export interface NodeIdentity {
  /** Replaces the address that the node's position would give it. */
  readonly address?: string | undefined;
  /** Host names in addition to the node's name. */
  readonly aliases: readonly string[];
}

export type NodeIdentities = { readonly [node: NodeId]: NodeIdentity };

/** All nodes of a run, in order. */
export interface AddressedNodes {
  readonly nodes: readonly NodeId[];
  readonly identities: NodeIdentities;
}

export function addressOf(end: Endpoint, { nodes, identities }: AddressedNodes): string {
  if (end === CLIENTS) return CLIENTS_ADDRESS;
  const index = nodes.indexOf(end);
  if (index < 0) throw new Error(`no node is named ${JSON.stringify(end)}`);
  return identities[end]?.address ?? `${NODE_SUBNET}.${index + 1}`;
}

/** Throws if a fixed address is already in use. */
export function checkAddresses(run: AddressedNodes): void {
  const reservedAddresses = [CLIENTS_ADDRESS, STATUS_SOURCE_ADDRESS, GATEWAY_ADDRESS];
  const all = [...reservedAddresses, ...run.nodes.map((node) => addressOf(node, run))];
  const duplicate = all.find((address, index) => all.indexOf(address) < index);
  if (duplicate !== undefined)
    throw new Error(
      `the address ${duplicate} is used twice; fixed addresses must differ and lie outside 10.9.0.0/24`,
    );
}
