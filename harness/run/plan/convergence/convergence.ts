/** The last step of a program's run: every member must catch up with its leader, and all must hold the same data. */
import type { LaggingNode } from '../../../../checkers/run/catch-up.ts';
import type { ReplicaDifference, ReplicaReport } from '../../../../checkers/run/replicas.ts';
import { isList } from '../../../../history/json.ts';
import type { Entry, Recorder } from '../../../../history/recorder.ts';
import type { Invocation, NodeId, ProgramStatus, SystemTraits } from '../../../../systems/contract.ts';
import type { Plan } from '../../../plan/index.ts';
import type { Host } from '../../../hosts/host.ts';
import type { Timeline } from '../../../hosts/timeline.ts';
import {
  runFinalWrite,
  type FinalWrite,
  type FinalWriteOptions,
  type WriteSource,
} from '../load/final-write.ts';
import type { Load } from '../load/load.ts';
import { POLL_INTERVAL_MS, recordStatuses } from '../recorders/statuses.ts';
import { awaitCatchUp, exactStatuses, membersBehind } from './catch-up.ts';
import { hasExemptRole, isExcusedBy, type Member } from './members.ts';
import { readsSets, ReplicaReads } from './replica-reads.ts';

interface ConvergenceOptions {
  readonly system: SystemTraits;
  readonly host: Host;
  readonly timeline: Timeline;
  readonly history: Recorder;
  readonly members: readonly Member[];
  readonly comparesCopies: boolean;
  readonly load: Load;
  /** The clients that write. Defaults to `load`, which keeps the writes out of the history. */
  readonly writers?: FinalWriteOptions['load'];
  readonly writes: WriteSource;
  /** How long a node may make no progress, in ms. */
  readonly limit: number;
  /** False in real time, where a node that stands still may be on a slow machine. */
  readonly isVirtual: boolean;
  readonly signal: AbortSignal;
}

/** The invariants confirm a response by its neighbours, so they need this many more to see the state at rest. */
const ROUNDS_AT_REST = 3;
/** Most followers learn of the last commit within this many polls, without a further write. */
const ROUNDS_FOR_HEARTBEAT = 8;

export class Convergence {
  readonly #plan: Plan;
  readonly #options: ConvergenceOptions;
  readonly #replicas: ReplicaReads | undefined;
  readonly #createReads: () => ReplicaReads;
  readonly #keyCount: number;
  /** A lasting difference that was found before the final write. */
  #earlyReport: ReplicaReport | undefined;
  readonly #finalWrites: Invocation[] = [];
  #statuses: ReadonlyMap<NodeId, ProgramStatus | undefined> = new Map();

  constructor(plan: Plan, options: ConvergenceOptions) {
    const { comparesCopies, members, load, writes, timeline, signal } = options;
    this.#plan = plan;
    this.#options = options;
    const reads = comparesCopies ? load.finalInvocations.filter(writes.isRead) : [];
    const isUnordered = readsSets(plan);
    const invoke = async (invocation: Invocation) =>
      (await load.invokeUnrecorded([{ client: 0, invocation, isLocal: true }]))[0];
    this.#keyCount = reads.length;
    // After a large clock jump, a node may wait for a timer that is due only after the run.
    const compared = members.filter((member) => !isExcusedBy(member, 'clock-jump'));
    this.#createReads = () => new ReplicaReads(compared, { reads, invoke, isUnordered, timeline, signal });
    if (reads.length > 0 && compared.length > 1) this.#replicas = this.#createReads();
  }

  /**
   * Reads the copies once, so that the following writes can spare the keys on which they differ. The only key of a workload cannot
   * be spared, so the nodes that have caught up are compared at once.
   */
  async begin(): Promise<void> {
    await this.#replicas?.readRound();
    if (this.#keyCount !== 1 || this.#replicas?.differingKeys.length !== 1) return;
    const { timeline, limit, signal } = this.#options;
    let behind = await this.#pollMembersBehind();
    for (let round = 0; round < ROUNDS_FOR_HEARTBEAT && behind?.length && !signal.aborted; round++) {
      await timeline.sleepUntil(timeline.now() + POLL_INTERVAL_MS, signal);
      behind = await this.#pollMembersBehind();
    }
    const report = behind && (await this.#createReads().settle([...this.#exemptNodes(), ...behind], limit));
    if (report?.differences[0]?.isLasting === true) this.#earlyReport = report;
  }

  /** Performs a write, which is retried for `limit` ms. It overwrites a difference only if the workload has no other key. */
  async write(
    limit: number,
    load: FinalWriteOptions['load'] = this.#options.writers ?? this.#options.load,
  ): Promise<FinalWrite | undefined> {
    const { writes, timeline, signal } = this.#options;
    const differing = this.#replicas?.differingKeys ?? [];
    for (const count of new Set([differing.length, Math.min(1, differing.length), 0])) {
      const spared = differing.slice(0, count);
      const isRead = (invocation: Invocation): boolean =>
        writes.isRead(invocation) || spared.includes(invocation.key);
      const write = await runFinalWrite({ ...writes, isRead, load, timeline, limit, signal });
      if (write === undefined) continue;
      this.#finalWrites.push(write.invocation);
      return write;
    }
    return undefined;
  }

  /** Waits for the members after a successful write. Resolves with those that lag, and the comparison of the copies. */
  async awaitMembers(): Promise<{
    readonly lagging: readonly LaggingNode[];
    readonly report: ReplicaReport | undefined;
  }> {
    const { system, members, timeline, limit, signal } = this.#options;
    const write = async (): Promise<boolean> => (await this.write(0))?.completion.type === 'ok';
    const lagging =
      members.length > 1
        ? await awaitCatchUp({
            members,
            leaderRole: system.leaderRole,
            poll: () => this.#poll(),
            write,
            timeline,
            limit,
            signal,
          })
        : [];
    const report = this.#earlyReport ?? (await this.#compareReplicas(lagging.map(({ node }) => node)));
    return { lagging, report };
  }

  /** Waits for the members, and resolves with the entries that record the outcome. */
  async finish(): Promise<readonly Entry[]> {
    const { limit, isVirtual, signal } = this.#options;
    const { lagging, report } = await this.awaitMembers();
    if (this.#plan.checks.includes('invariants')) await this.#recordStatusesAtRest();
    else if (lagging.length > 0) await recordStatuses(this.#options);
    if (signal.aborted) return [];
    const entry = (f: string, value: Entry['value']): Entry => ({
      process: 'runner',
      type: 'info',
      f,
      value,
    });
    return [
      ...(lagging.length > 0 ? [entry('catch-up', { within: limit, isVirtual, lagging })] : []),
      ...(report === undefined ? [] : [entry('replicas', report)]),
    ];
  }

  async #compareReplicas(lagging: readonly NodeId[]): Promise<ReplicaReport | undefined> {
    const { limit, members } = this.#options;
    // A damaged node need not catch up, but then it must not serve its copy. One whose disk has failed may be read-only.
    const damaged = members
      .filter((member) => isExcusedBy(member, 'damaged-data') && !isExcusedBy(member, 'disk-error'))
      .map(({ node }) => node);
    const skipped = lagging.filter((node) => !damaged.includes(node));
    const report = await this.#replicas?.settle([...this.#exemptNodes(), ...skipped], limit);
    if (
      !report?.differences.length ||
      !report.differences.every((one) => mayStemFrom(one, this.#finalWrites))
    )
      return report;
    // A follower that learns of each commit only with the next write always lacks the last one.
    const behind = (await this.#pollMembersBehind()) ?? [];
    return behind.length === 0 ? report : this.#replicas!.settle(behind, limit);
  }

  #exemptNodes(): readonly NodeId[] {
    return [...this.#statuses].filter(([, status]) => hasExemptRole(status?.role)).map(([node]) => node);
  }

  async #pollMembersBehind(): Promise<readonly NodeId[] | undefined> {
    const { members, system } = this.#options;
    return membersBehind(members, exactStatuses(await this.#poll()), system.leaderRole);
  }

  async #poll(): Promise<ReadonlyMap<NodeId, ProgramStatus | undefined>> {
    const { host } = this.#options;
    const statuses = new Map<NodeId, ProgramStatus | undefined>();
    if (this.#plan.checks.includes('invariants'))
      await recordStatuses(this.#options, ({ node, status }) => statuses.set(node, status));
    else await Promise.all(host.nodes.map(async (node) => statuses.set(node, await host.status(node))));
    this.#statuses = statuses;
    return this.#statuses;
  }

  async #recordStatusesAtRest(): Promise<void> {
    const { timeline, signal } = this.#options;
    for (let round = 0; round < ROUNDS_AT_REST && !signal.aborted; round++) {
      await timeline.sleepUntil(timeline.now() + POLL_INTERVAL_MS, signal);
      await recordStatuses(this.#options);
    }
  }
}

/** Returns whether the copies could agree if every node had applied `writes`. */
function mayStemFrom({ key, copies }: ReplicaDifference, writes: readonly Invocation[]): boolean {
  const written = writes
    .filter((write) => (write.key ?? '') === key)
    .map(({ value }) => JSON.stringify(value));
  const isOlder = (value: unknown): boolean => !written.includes(JSON.stringify(value));
  const values = Object.values(copies);
  if (!values.every(isList)) return !values.every(isOlder);
  return new Set(values.map((list) => JSON.stringify(list.filter(isOlder)))).size === 1;
}
