/** The nodes that must have caught up with each other by the end of a run. */
import type { NodeId } from '../../../../systems/contract.ts';
import type { Host } from '../../../hosts/host.ts';
import type { Plan } from '../../../plan/index.ts';
import { hasProbe } from '../../../plan/system/status.ts';
import { replicasOf } from '../../../plan/system/replica-groups.ts';
import type { Excuse } from '../../../../checkers/caveats.ts';
import { coversNode } from '../../../../checkers/run/fault-excuses.ts';

export interface Member {
  readonly node: NodeId;
  readonly group: string;
  /** True if the node's status is known only from what it prints. */
  readonly isOnlyPrinted: boolean;
  /** The excuses that cover the node. */
  readonly excuses?: readonly Excuse[];
}

/** The roles of nodes that hold no data, or that are no longer members. */
const EXEMPT_ROLE = /witness|arbit|tie.?break|removed|retired|decommissioned|evicted|shutdown|spare/i;

export function hasExemptRole(role: string | undefined): boolean {
  return role !== undefined && EXEMPT_ROLE.test(role);
}

export const isExcusedBy = ({ excuses = [] }: Member, cause: Excuse['cause']): boolean =>
  excuses.some((excuse) => excuse.cause === cause);

/** Returns the running nodes that no fault may have removed. */
export function remainingMembers(
  plan: Plan,
  host: Pick<Host, 'state'>,
  excuses: readonly Excuse[],
): readonly Member[] {
  if (excuses.some(({ cause }) => cause === 'member-change')) return [];
  return [...replicasOf(plan)]
    .filter(([node]) => host.state(node) === 'up')
    .map(([node, { group, status }]) => ({
      node,
      group,
      isOnlyPrinted: status !== undefined && !hasProbe(status),
      excuses: excuses.filter((excuse) => coversNode(excuse, node)),
    }));
}
