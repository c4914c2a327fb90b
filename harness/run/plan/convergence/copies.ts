/**
 * Waits until the nodes of a JavaScript system hold the same data. Unlike a program's nodes (`convergence.ts`), they get no
 * further write, which could repair a copy that the system would otherwise never repair.
 */
import type { ReplicaReport } from '../../../../checkers/run/replicas.ts';
import type { Excuse } from '../../../../checkers/caveats.ts';
import { hosts } from '../../../hosts/registry.ts';
import { offersCopies } from '../../../plan/catalogue/offered.ts';
import type { Invocation, SystemTraits } from '../../../../systems/contract.ts';
import type { Host } from '../../../hosts/host.ts';
import type { Timeline } from '../../../hosts/timeline.ts';
import type { Plan } from '../../../plan/index.ts';
import type { WriteSource } from '../load/final-write.ts';
import type { Load } from '../load/load.ts';
import { isExcusedBy, remainingMembers, type Member } from './members.ts';
import { readsSets, ReplicaReads } from './replica-reads.ts';

interface CopiesOptions {
  readonly host: Host;
  readonly load: Load;
  readonly writes: WriteSource;
  readonly timeline: Timeline;
  readonly excuses: () => readonly Excuse[];
  readonly signal: AbortSignal;
}

/** Returns whether a JavaScript system can be asked for the copy of each node. */
export function readsEachCopy(plan: Plan, system: SystemTraits): boolean {
  return hosts[plan.host].runs === 'modules' && offersCopies(system);
}

/** `limit` is how long a difference must stay the same to count, in ms. Resolves with undefined if there is nothing to compare. */
export async function awaitEqualCopies(
  plan: Plan,
  { host, load, writes, timeline, excuses, signal }: CopiesOptions,
  limit: number,
): Promise<ReplicaReport | undefined> {
  const reads = load.finalInvocations.filter(writes.isRead);
  const invoke = async (invocation: Invocation) =>
    (await load.invokeUnrecorded([{ client: 0, invocation, isLocal: true }]))[0];
  const compare = async (members: readonly Member[]): Promise<ReplicaReport | undefined> =>
    reads.length === 0 || members.length < 2
      ? undefined
      : new ReplicaReads(members, { reads, invoke, isUnordered: readsSets(plan), timeline, signal }).settle(
          [],
          limit,
        );

  const members = remainingMembers(plan, host, excuses());
  const report = await compare(members);

  // After a large clock jump, a node may wait for a date that comes only after the run.
  const unexcused = members.filter((member) => !isExcusedBy(member, 'clock-jump'));
  return report?.differences.length && unexcused.length < members.length ? compare(unexcused) : report;
}
