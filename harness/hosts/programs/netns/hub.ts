/**
 * The nftables rules for what routing cannot carry: multicast, broadcast and link-local IPv6. Like a hub, they copy each
 * frame that is not addressed to the router to all other nodes, unless the link to a node is cut.
 */
import type { Link } from '../../../../nemesis/host.ts';
import type { NodeId } from '../../../../systems/contract.ts';
import { routerDeviceOf } from './wiring.ts';

const TABLE = 'netdev faultline';

export function hubRules(nodes: readonly NodeId[]): string {
  const devices = nodes.map((_, index) => `"${routerDeviceOf(index)}"`);
  return `table ${TABLE} {
  ${devices.map((_, index) => `set cut_to_${index} { type ifname; }`).join('\n')}
  chain hub {
    type filter hook ingress devices = { ${devices.join(', ')} } priority 0;
    meta pkttype host accept
    ${devices.map((to, index) => `iifname != ${to} iifname != @cut_to_${index} dup to ${to}`).join('\n')}
  }
}`;
}

/** Returns the commands that cut links in the hub, or heal links that are cut. Clients are not connected to it, and it knows no ports. */
export function hubCommands(
  verb: 'add' | 'delete',
  links: readonly Link[],
  nodes: readonly NodeId[],
): readonly string[] {
  const commands = links.flatMap((link) => {
    const from = nodes.indexOf(link.from);
    const to = nodes.indexOf(link.to);
    return from < 0 || to < 0 || link.port !== undefined
      ? []
      : `${verb} element ${TABLE} cut_to_${to} { "${routerDeviceOf(from)}" }`;
  });
  return [...new Set(commands)];
}
