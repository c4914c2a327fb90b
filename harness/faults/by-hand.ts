/** The dashboard's menu of manual faults: first a kind of fault, then the nodes or links to affect. */
import type { LinkSet, Target } from '../../nemesis/entry.ts';
import type { NemesisEntry } from '../../nemesis/faults.ts';
import type { NodeId } from '../../systems/contract.ts';

export interface HandChoice {
  readonly label: string;
  readonly entry: NemesisEntry;
}

export interface HandKind {
  readonly label: string;
  readonly choices: readonly HandChoice[];
}

export interface Offer {
  readonly nodes: readonly NodeId[];
  /** The system's name for the leader role. */
  readonly leaderRole: string;
}

/** Placeholder timing. A manual fault lasts until it is healed. */
export const BY_HAND = { kind: 'always' } as const;

export function forTargets(
  { nodes, leaderRole }: Offer,
  entryOf: (target: Target) => NemesisEntry,
): readonly HandChoice[] {
  return [
    { label: `the ${leaderRole}`, entry: entryOf('leader') },
    ...nodes.map((node) => ({ label: node, entry: entryOf({ node }) })),
    { label: 'one at random', entry: entryOf('one') },
    { label: 'a minority', entry: entryOf('minority') },
    { label: 'a majority', entry: entryOf('majority') },
    { label: 'all', entry: entryOf('all') },
  ];
}

const LINKS = { nodes: 'links between nodes', clients: 'client links', all: 'all links' } as const;

export function forLinks(entryOf: (links: LinkSet) => NemesisEntry): readonly HandChoice[] {
  return (['nodes', 'clients', 'all'] as const).map((links) => ({
    label: LINKS[links],
    entry: entryOf(links),
  }));
}
