/** The IP addresses that the nodes of a JavaScript system see, on both hosts. */
import type { NodeId } from '../../../systems/contract.ts';

export const LOOPBACK = '127.0.0.1';
export const LOOPBACK_6 = '::1';
/** The address from which the clients and the probes of a program connect. */
export const OBSERVER_ADDRESS = '192.0.2.254';

/** It is reserved for documentation (RFC 5737), so no real server has such an address. */
export const NODE_SUBNET = '192.0.2';

export const isLoopback = (address: string): boolean => /^(::1$|(::ffff:)?127\.)/.test(address);
export const isWildcard = (address: string): boolean => address === '::' || address === '0.0.0.0';

/** Returns the address at which a node starts, or undefined if no node has this name. */
export function nodeAddress(nodes: readonly NodeId[], name: string): string | undefined {
  const index = nodes.findIndex((node) => node.toLowerCase() === name.toLowerCase());
  return index < 0 ? undefined : `${NODE_SUBNET}.${index + 1}`;
}
