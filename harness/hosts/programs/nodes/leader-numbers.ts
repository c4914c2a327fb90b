/**
 * Detects a `status.leads` that holds the leader's ID although the plan has no `id`. The value 1 then reads as "this node
 * leads" on every node, which is a mistake of the plan and no split brain.
 *
 * The two readings differ in how a leadership begins. With IDs, the followers report 1 as soon as the leader does. With a
 * flag, they keep reporting 0, and once that was seen, a second 1 is a second leader.
 */
import type { NodeId } from '../../../../systems/contract.ts';
import type { PrintedStatus } from '../../../../systems/program.ts';

const FLAG_NAME = /(^|[._-])(is|am)([_A-Z-]|leader|master|primary)|(^|[._-])Is[A-Z]|leads$|leading$/;

export class LeaderNumbers {
  /** Each node's last value, and the term and group that it is about. */
  readonly #reports = new Map<NodeId, { readonly leads: boolean; readonly scope: string }>();
  #denialCount = 0;
  #isFlag = false;

  /** `replicas` are the nodes of the same kind, including `node`. Returns a message if the status has two readings. */
  problemWith(
    node: NodeId,
    status: PrintedStatus,
    replicas: readonly NodeId[],
    isPrinted: boolean,
  ): string | undefined {
    const { leaderNumber, term, group } = status;
    if (leaderNumber === undefined) return undefined;
    const { field, value } = leaderNumber;
    const advice = `If it is the leader's ID, add \`id\` with the field of the node's own ID. If it is a flag or a state, write \`role: ${field}, roles: { ${value}: leader }\`.`;
    if (Number(value) > 1)
      return `status.leads: ${node} reports ${value} in \`${field}\`, which names no node. ${advice}`;
    if (this.#isFlag || FLAG_NAME.test(field)) return undefined;
    const scope = `${term} ${group}`;
    this.#reports.set(node, { leads: Number(value) === 1, scope });
    const leaders = replicas.filter(
      (one) => this.#reports.get(one)?.leads === true && this.#reports.get(one)?.scope === scope,
    );
    if (leaders.length === 1 && leaders[0] !== node) this.#denialCount++;
    // Without terms, statuses are requested rarely, and a deposed leader looks like a second one.
    this.#isFlag = this.#denialCount >= (term === undefined ? 1 : 2 * replicas.length);
    const tooMany =
      term === undefined ? replicas.length : isPrinted ? 2 : Math.floor(replicas.length / 2) + 1;
    if (leaders.length < Math.max(2, tooMany)) return undefined;
    return `status.leads: ${leaders.join(' and ')} report 1 in \`${field}\`, which can mean that each of them leads, or that node 1 does. ${advice}`;
  }
}
