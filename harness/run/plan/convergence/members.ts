/** The nodes that must have caught up with each other by the end of a run. */
import { mayChangeMembers } from '../../../../checkers/run/membership.ts';
import type { RecordedFault } from '../../../../nemesis/index.ts';
import type { NodeId } from '../../../../systems/contract.ts';
import type { Host } from '../../../hosts/host.ts';
import type { Plan } from '../../../plan/index.ts';
import { hasProbe } from '../../../plan/system/status.ts';
import { replicasOf } from '../../../plan/system/replica-groups.ts';

export interface Member {
  readonly node: NodeId;
  readonly group: string;
  /** True if the node's status is known only from what it prints. */
  readonly isOnlyPrinted: boolean;
}

/** The roles of nodes that hold no data, or that are no longer members. */
const EXEMPT_ROLE = /witness|arbit|tie.?break|removed|retired|decommissioned|evicted|shutdown|spare/i;

export function hasExemptRole(role: string | undefined): boolean {
  return role !== undefined && EXEMPT_ROLE.test(role);
}

/** Returns the running nodes that no fault may have removed. An action can remove any node, not only its target. */
export function remainingMembers(
  plan: Plan,
  host: Pick<Host, 'state'>,
  faults: readonly RecordedFault[],
): readonly Member[] {
  const changes = faults
    .map(({ effect }) => effect)
    // After a `rejoin`, its node is a member again or down.
    .filter((effect) => effect.fault !== 'rejoin')
    .filter((effect) => mayChangeMembers(effect.fault, 'run' in effect ? effect.run : undefined));
  if (changes.length > 0) return [];
  return [...replicasOf(plan)]
    .filter(([node]) => host.state(node) === 'up')
    .map(([node, { group, status }]) => ({
      node,
      group,
      isOnlyPrinted: status !== undefined && !hasProbe(status),
    }));
}
