/** The dashboard's menu of manual faults: first a kind of fault, then the nodes or links to affect. */
import type { ProcedureCall } from '../../../nemesis/faults/procedure.ts';
import type { LinkSet, Target } from '../../../nemesis/entry.ts';
import type { NemesisEntry } from '../../../nemesis/faults/index.ts';
import type { NodeId } from '../../../systems/contract.ts';

export interface ManualFaultChoice {
  readonly label: string;
  readonly entry: NemesisEntry;
}

export interface ManualFaultKind {
  readonly label: string;
  readonly choices: readonly ManualFaultChoice[];
}

export interface ManualFaultContext {
  readonly nodes: readonly NodeId[];
  /** The system's name for the leader role. */
  readonly leaderRole: string;
  readonly procedures?: readonly ProcedureCall[];
}

/** Placeholder timing. A manual fault lasts until it is healed. */
export const MANUAL_TIMING = { kind: 'always' } as const;

export function choicesForTargets(
  { nodes, leaderRole }: ManualFaultContext,
  entryOf: (target: Target) => NemesisEntry,
): readonly ManualFaultChoice[] {
  return [
    { label: `the ${leaderRole}`, entry: entryOf('leader') },
    ...nodes.map((node) => ({ label: node, entry: entryOf({ node }) })),
    { label: 'one at random', entry: entryOf('one') },
    { label: 'a minority', entry: entryOf('minority') },
    { label: 'a majority', entry: entryOf('majority') },
    { label: 'all', entry: entryOf('all') },
  ];
}

const LINK_SET_LABELS = { nodes: 'links between nodes', clients: 'client links', all: 'all links' } as const;

export function choicesForLinks(entryOf: (links: LinkSet) => NemesisEntry): readonly ManualFaultChoice[] {
  return (['nodes', 'clients', 'all'] as const).map((links) => ({
    label: LINK_SET_LABELS[links],
    entry: entryOf(links),
  }));
}
