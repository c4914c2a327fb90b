/** Expands a named link set to its links, and formats its name. */
import type { NodeId } from '../systems/contract.ts';
import type { LinkSet } from './entry.ts';
import { CLIENTS, type Link } from './host.ts';

export function expandLinkSet(set: LinkSet, nodes: readonly NodeId[]): Link[] {
  const links: Link[] = [];
  for (const from of nodes) {
    if (set !== 'clients') for (const to of nodes) if (from !== to) links.push({ from, to });
    if (set !== 'nodes') links.push({ from: CLIENTS, to: from }, { from, to: CLIENTS });
  }
  return links;
}

/** Returns whether `links` has some of the links between nodes, but not all, as no named set does. */
export function hasSomeNodeLinks(links: readonly Link[], nodes: readonly NodeId[]): boolean {
  const { length } = links.filter(({ from, to }) => from !== CLIENTS && to !== CLIENTS);
  return length > 0 && length < nodes.length * (nodes.length - 1);
}

export function linkSetText(set: LinkSet): string {
  return set === 'all' ? 'all links' : `links of ${set}`;
}

/** Returns the field `port`, or nothing if the fault hits whole links. */
export function portField({ port }: { readonly port?: number | undefined }): { readonly port?: number } {
  return port === undefined ? {} : { port };
}

/** Returns the words that follow the description of some links, such as ` on port 7000`. */
export function portText({ port }: { readonly port?: number | undefined }): string {
  return port === undefined ? '' : ` on port ${port}`;
}
