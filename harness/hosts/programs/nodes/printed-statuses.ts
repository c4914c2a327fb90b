/** Follows the statuses that nodes print. */
import type { NodeId, ProgramStatus } from '../../../../systems/contract.ts';
import type { PrintedStatus } from '../../../../systems/program.ts';
import type { HostStatus } from '../../host.ts';

type Progress = Pick<ProgramStatus, 'commit' | 'applied'>;

const UNKNOWN_STATUS = { role: 'unknown', leader: null };

export class PrintedStatuses {
  readonly #report: (node: NodeId, status: HostStatus) => void;
  /** Each node's last status, and its last status that named a role. */
  readonly #nodes = new Map<
    NodeId,
    {
      readonly lastStatus: HostStatus;
      readonly withRole: HostStatus | undefined;
      readonly progress: Progress;
    }
  >();
  #isReporting = false;
  /** Otherwise a follower's last line may be old, although the follower is up to date. */
  #doFollowersPrintProgress = false;

  constructor(report: (node: NodeId, status: HostStatus) => void) {
    this.#report = report;
  }

  /**
   * Reports each node's current role, and from now on every status. Earlier ones are left out, because in some systems
   * each node leads a cluster of its own until it is told to join the others.
   */
  start(): void {
    this.#isReporting = true;
    for (const [node, { withRole }] of this.#nodes) if (withRole !== undefined) this.#report(node, withRole);
  }

  add(node: NodeId, printedStatus: PrintedStatus, incarnation: number, report = this.#report): void {
    const nodeEntry = this.#nodes.get(node);
    const before = nodeEntry?.lastStatus.incarnation === incarnation ? nodeEntry : undefined;
    const earlier = before?.withRole;
    // A line without a role keeps the last one, unless it is about another term or group.
    const isSame = (['term', 'group'] as const).every(
      (field) => printedStatus[field] === undefined || printedStatus[field] === earlier?.[field],
    );
    const { role, leader } = earlier !== undefined && isSame ? earlier : UNKNOWN_STATUS;
    const lastStatus = { role, leader, ...printedStatus, incarnation, isPrinted: true };
    const { commit = before?.progress.commit, applied = before?.progress.applied } = printedStatus;
    const progress = { ...(commit !== undefined && { commit }), ...(applied !== undefined && { applied }) };
    const isStillFollowing = isSame && lastStatus.role === earlier?.role && lastStatus.leader !== node;
    this.#doFollowersPrintProgress ||=
      isStillFollowing && JSON.stringify(progress) !== JSON.stringify(before?.progress);
    this.#nodes.set(node, {
      lastStatus,
      withRole: printedStatus.role === undefined ? earlier : lastStatus,
      progress,
    });
    if (this.#isReporting && JSON.stringify(lastStatus) !== JSON.stringify(before?.lastStatus))
      report(node, lastStatus);
  }

  /** Returns the role and the progress that the node last printed since its start. */
  currentStatus(node: NodeId, incarnation: number | undefined): ProgramStatus {
    const status = this.#nodes.get(node)?.withRole;
    if (status === undefined || status.incarnation !== incarnation) return UNKNOWN_STATUS;
    const { role, leader, term, group } = status;
    return {
      role,
      leader,
      ...(term !== undefined && { term }),
      ...(group !== undefined && { group }),
      ...(this.#doFollowersPrintProgress && this.#nodes.get(node)!.progress),
    };
  }
}
