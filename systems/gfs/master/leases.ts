/**
 * Manages leases and chunk versions (GFS paper §3.1, §4.5). At most one chunkserver orders a chunk's mutations, and
 * every replica that accepts them has all previously acknowledged data.
 *
 * **Versions.** To raise a version, the master logs it, sends it to the replicas, waits for each to confirm that it is
 * on disk, logs it as in force, and only then notifies the primary. If any replica does not confirm, a higher version
 * is raised without that replica. A chunkserver with the version in force, or a higher one, is therefore an up-to-date
 * replica; one with a lower version is stale and must not serve. Each version has only one primary, and a mutation is
 * acknowledged only when all replicas have it, so the next version's replicas have every acknowledged mutation.
 *
 * **Lease rule.** A version does not come into force while an earlier primary may still use its lease. That primary
 * must have confirmed the new version (which ends its lease) or returned the lease, or the lease must have expired on
 * the master's clock. A restarted master knows no leases, so it waits one lease duration unless the holder reports its
 * lease. Extending a lease is safe as long as no higher version has been raised.
 */
import type { NodeId } from '../../contract.ts';
import type { Bugs } from '../bugs.ts';
import type { MarkingEnv } from '../marks.ts';
import type { Grant, Handle, MessageToMaster, Version } from '../messages.ts';
import type { Settings } from '../settings.ts';
import type { Lease, LeaseState, PendingVersionRaise, VersionRaiseOptions } from './lease-state.ts';
import type { MetadataStore } from './ledger.ts';
import { placeCopy, placeNewChunk, placeNextVersion, type Placement } from './placement.ts';
import type { ChunkserverRegistry } from './servers.ts';

/** The limit on concurrent re-replications. */
const MAX_CONCURRENT_REPLICATIONS = 4;

export class Leases {
  readonly #env: MarkingEnv;
  readonly #settings: Settings;
  readonly #bugs: Bugs;
  readonly #metadataStore: MetadataStore;
  readonly #servers: ChunkserverRegistry;
  readonly #states = new Map<Handle, LeaseState>();
  /** The chunks whose leases are being revoked. Their leases are neither granted nor extended. */
  #revokedChunks: ReadonlySet<Handle> = new Set();
  /** Until this time, a lease granted before the master restarted may still be valid. */
  #graceUntil = 0;
  readonly #onChange: () => void;

  constructor(
    env: MarkingEnv,
    settings: Settings,
    bugs: Bugs,
    ledger: MetadataStore,
    servers: ChunkserverRegistry,
    onChange: () => void,
  ) {
    this.#env = env;
    this.#settings = settings;
    this.#bugs = bugs;
    this.#metadataStore = ledger;
    this.#servers = servers;
    this.#onChange = onChange;
  }

  start(): void {
    this.#graceUntil = this.#env.now() + this.#settings.lease;
  }

  /** Returns the chunk's lease if clients can be directed to its primary. */
  usableLease(handle: Handle): Lease | undefined {
    const { lease, pendingRaise } = this.#stateOf(handle);
    if (lease === undefined || pendingRaise !== undefined || this.#revokedChunks.has(handle))
      return undefined;
    if (this.#bugs.has('overlapping-leases') && !this.#servers.isAlive(lease.primary)) return undefined;
    return this.#env.now() < lease.expiresAt ? lease : undefined;
  }

  isRaisingVersion(handle: Handle): boolean {
    return this.#stateOf(handle).pendingRaise !== undefined;
  }

  /** Returns whether a chunkserver may hold a lease on the chunk or is about to receive one. */
  isLeased(handle: Handle): boolean {
    const { lease, pendingRaise } = this.#stateOf(handle);
    if (pendingRaise !== undefined) return true;
    return lease === undefined ? this.#mayHaveUnknownLease(handle) : this.#env.now() < lease.expiresAt;
  }

  /**
   * Permanently ends the current version's lease by logging a higher version. Without that, an expired lease could be
   * extended, and a lease forgotten in a restart could be adopted.
   */
  end(handle: Handle): void {
    const { inForce, raised } = this.#versionsOf(handle);
    const state = this.#stateOf(handle);
    if (state.lease !== undefined) state.lease = { ...state.lease, expiresAt: -Infinity };
    if (inForce > 0) this.#metadataStore.record(['raise', handle, raised + 1]);
  }

  /** Replaces the set of blocked chunks and revokes the leases of those newly blocked. */
  setBlockedChunks(handles: ReadonlySet<Handle>): void {
    const newHandles = [...handles].filter((handle) => !this.#revokedChunks.has(handle));
    this.#revokedChunks = handles;
    this.#revokeLeases(newHandles);
  }

  #revokeLeases(handles: Iterable<Handle>): void {
    for (const handle of handles) {
      const { lease } = this.#stateOf(handle);
      if (lease === undefined || this.#env.now() >= lease.expiresAt) continue;
      this.#env.send(lease.primary, { type: 'revoke', handle, version: lease.version });
    }
  }

  /** Starts raising the chunk's version, if that is currently allowed. */
  requestVersionRaise(handle: Handle, raiseOptions: VersionRaiseOptions): void {
    const state = this.#stateOf(handle);
    const { pendingRaise, lease, earliestRetryTime: notBefore } = state;
    if (pendingRaise !== undefined || this.#revokedChunks.has(handle) || this.#env.now() < notBefore) return;
    const isHeld = this.isLeased(handle) && !this.#bugs.has('overlapping-leases');
    // Raising the version ends the lease of a primary that is alive. If the lease holder is unknown or dead, wait for
    // the lease to expire.
    if (isHeld && (lease === undefined || !this.#servers.isAlive(lease.primary))) {
      this.#env.reached('lease-waited-out');
      return;
    }
    const placement = this.#placementFor(handle, raiseOptions);
    if (placement.size === 0) return;
    if ([...placement.values()].includes('learn') && raiseOptions.copy === undefined)
      this.#env.reached('re-replicated');
    state.pendingRaise = {
      options: raiseOptions,
      instructionByNode: placement,
      version: 0,
      confirmations: new Map(),
      phase: 'logging',
      deadline: 0,
    };
    this.#raiseVersion(handle, state.pendingRaise);
  }

  onVersionRaised(from: NodeId, message: MessageToMaster & { readonly type: 'raised' }): void {
    const { handle, version, ok, whole, sentAt } = message;
    const { pendingRaise } = this.#stateOf(handle);
    if (
      pendingRaise?.version !== version ||
      pendingRaise.phase !== 'telling' ||
      !pendingRaise.instructionByNode.has(from)
    )
      return;
    if (ok) {
      pendingRaise.confirmations.set(from, { sentAt, whole });
      this.#servers.updateReplica(from, handle, { version, state: whole ? 'whole' : 'learning' });
    } else {
      // The replica explicitly rejected the version, so it can be excluded without raising another.
      pendingRaise.instructionByNode.delete(from);
      if (pendingRaise.options.copy === undefined) this.#servers.updateReplica(from, handle, undefined);
    }
    this.#finishVersionRaise(handle, pendingRaise);
  }

  onLeaseGivenUp(from: NodeId, handle: Handle, version: Version): void {
    const state = this.#stateOf(handle);
    if (state.lease?.primary !== from || state.lease.version !== version) return;
    if (state.lease.expiresAt === -Infinity) return;
    state.lease = { ...state.lease, expiresAt: -Infinity };
    this.#onChange();
  }

  onDrop(from: NodeId, { handle, version, failed }: MessageToMaster & { readonly type: 'drop' }): void {
    const { lease } = this.#stateOf(handle);
    if (lease?.primary !== from || lease.version !== version) return;
    this.#env.reached('replica-dropped');
    this.requestVersionRaise(handle, { excludedReplicas: failed });
  }

  /** Extends the leases of a heartbeat's sender to one full duration from now, and returns them. */
  extendLeases(from: NodeId, leads: readonly Grant[]): readonly Grant[] {
    for (const grant of leads) this.#adoptLease(from, grant);
    const grants: Grant[] = [];
    for (const [handle, { lease, pendingRaise }] of this.#states) {
      if (lease?.primary !== from || pendingRaise !== undefined || this.#revokedChunks.has(handle)) continue;
      const { inForce, raised } = this.#versionsOf(handle);
      if (lease.expiresAt === -Infinity || inForce !== lease.version || raised !== lease.version) continue;
      lease.expiresAt = this.#env.now() + this.#settings.lease;
      grants.push([handle, lease.version, lease.members, lease.learners]);
    }
    return grants;
  }

  /** Returns whether a chunkserver's replica is no longer needed. */
  isGarbage(from: NodeId, handle: Handle, version: Version, isDamaged: boolean): boolean {
    const row = this.#metadataStore.tables.chunks.get(handle);
    if (row === undefined) return true;
    if (this.#stateOf(handle).pendingRaise?.instructionByNode.has(from) === true) return false;
    if (isDamaged) return this.upToDateReplicas(handle).some(([id]) => id !== from);
    return version < row.inForce && !this.#bugs.has('stale-replica-served');
  }

  tick(): void {
    this.#revokeLeases(this.#revokedChunks);
    for (const [handle, { pendingRaise }] of this.#states) {
      if (pendingRaise === undefined) continue;
      if (pendingRaise.phase === 'settling') this.#finishVersionRaise(handle, pendingRaise);
      else if (pendingRaise.phase === 'telling') {
        if (this.#env.now() > pendingRaise.deadline) this.#raiseWithoutStragglers(handle, pendingRaise);
        else this.#sendVersionRaises(handle, pendingRaise);
      }
    }
  }

  /** Starts re-replication of chunks that have too few replicas. */
  replicate(): void {
    let activeReplications = [...this.#states.values()].filter(
      ({ pendingRaise }) => pendingRaise?.options.replicate === true,
    ).length;
    const { liveServers } = this.#servers;
    const targetReplicaCount = Math.min(this.#settings.replicas, liveServers.length);
    for (const [handle, { inForce }] of this.#metadataStore.tables.chunks) {
      if (activeReplications >= MAX_CONCURRENT_REPLICATIONS) return;
      const completeReplicas = this.upToDateReplicas(handle);
      if (
        inForce === 0 ||
        completeReplicas.length === 0 ||
        completeReplicas.length >= targetReplicaCount ||
        this.#isTransferInProgress(handle)
      )
        continue;
      this.requestVersionRaise(handle, { replicate: true });
      if (this.#stateOf(handle).pendingRaise !== undefined) activeReplications++;
    }
  }

  /** Returns the live chunkservers that have a complete, up-to-date replica. */
  upToDateReplicas(handle: Handle): readonly (readonly [NodeId, { readonly version: Version }])[] {
    const { inForce } = this.#versionsOf(handle);
    return this.#servers
      .liveReplicasOf(handle)
      .filter(
        ([, { version, state }]) =>
          state === 'whole' && (version >= inForce || this.#bugs.has('stale-replica-served')),
      );
  }

  get facts(): readonly (readonly [Handle, Lease])[] {
    return [...this.#states].flatMap(([handle, { lease }]) =>
      lease !== undefined && this.#env.now() < lease.expiresAt ? [[handle, lease] as const] : [],
    );
  }

  /** Returns whether the primary is still transferring the content to a new replica. */
  #isTransferInProgress(handle: Handle): boolean {
    const { lease } = this.#stateOf(handle);
    if (lease === undefined || this.#env.now() >= lease.expiresAt) return false;
    const completeReplicas = this.upToDateReplicas(handle).map(([id]) => id);
    return lease.learners.some((id) => this.#servers.isAlive(id) && !completeReplicas.includes(id));
  }

  #placementFor(handle: Handle, raiseOptions: VersionRaiseOptions): Placement {
    const { replicas } = this.#settings;
    if (raiseOptions.copy !== undefined) {
      const lease = this.usableLease(raiseOptions.copy.sourceHandle);
      return lease === undefined ? new Map() : placeCopy(this.#servers, replicas, lease.primary);
    }
    if (this.#versionsOf(handle).inForce === 0) return placeNewChunk(this.#servers, replicas);
    const current = this.upToDateReplicas(handle).map(([id]) => id);
    return placeNextVersion(this.#servers, replicas, current, raiseOptions);
  }

  #raiseVersion(handle: Handle, pendingVersionRaise: PendingVersionRaise): void {
    const { raised, inForce } = this.#versionsOf(handle);
    pendingVersionRaise.version = Math.max(raised, inForce, this.#servers.highestVersion(handle)) + 1;
    pendingVersionRaise.confirmations = new Map();
    pendingVersionRaise.phase = 'logging';
    this.#env.reached('version-raised');
    this.#metadataStore.record(['raise', handle, pendingVersionRaise.version]);
    this.#metadataStore.log.whenDurable(() => {
      if (this.#stateOf(handle).pendingRaise !== pendingVersionRaise) return;
      pendingVersionRaise.phase = 'telling';
      pendingVersionRaise.deadline = this.#env.now() + this.#settings.secondaryTimeout;
      this.#sendVersionRaises(handle, pendingVersionRaise);
    });
  }

  #sendVersionRaises(
    handle: Handle,
    { version, instructionByNode, confirmations, options }: PendingVersionRaise,
  ): void {
    const { inForce: from } = this.#versionsOf(handle);
    for (const [id, instruction] of instructionByNode) {
      if (confirmations.has(id)) continue;
      const source = options.copy?.sourceHandle ?? handle;
      this.#env.send(id, { type: 'raise', handle, version, from, how: instruction, source });
    }
  }

  /** Raises a higher version without the replicas that did not confirm in time. */
  #raiseWithoutStragglers(handle: Handle, pendingVersionRaise: PendingVersionRaise): void {
    const { instructionByNode, confirmations } = pendingVersionRaise;
    const completeReplicas = [...confirmations].filter(([, { whole }]) => whole);
    if (completeReplicas.length === 0) {
      this.#abandonVersionRaise(handle);
      return;
    }
    this.#env.reached('raise-narrowed');
    pendingVersionRaise.instructionByNode = new Map(
      [...instructionByNode].filter(([id]) => confirmations.has(id)),
    );
    this.#raiseVersion(handle, pendingVersionRaise);
  }

  #abandonVersionRaise(handle: Handle): void {
    const state = this.#stateOf(handle);
    // If the raise was for a copy, abandon the copy, because no file will ever reference it.
    if (state.pendingRaise?.options.copy !== undefined) this.#metadataStore.record(['abandon', handle]);
    state.pendingRaise = undefined;
    state.earliestRetryTime = this.#env.now() + this.#settings.resend;
    this.#onChange();
  }

  #finishVersionRaise(handle: Handle, pendingVersionRaise: PendingVersionRaise): void {
    const { instructionByNode, confirmations, options } = pendingVersionRaise;
    if (confirmations.size < instructionByNode.size) return;
    if (![...confirmations.values()].some(({ whole }) => whole)) {
      this.#abandonVersionRaise(handle);
      return;
    }
    pendingVersionRaise.phase = 'settling';
    const { lease } = this.#stateOf(handle);
    const isOver =
      lease === undefined || confirmations.has(lease.primary) || this.#env.now() >= lease.expiresAt;
    if (!isOver && !this.#bugs.has('overlapping-leases')) {
      this.#env.reached('lease-waited-out');
      return;
    }
    const replacePermission = options.copy?.mayReplaceOriginal() ?? 'yes';
    if (replacePermission === 'wait') return;
    if (replacePermission === 'no') {
      this.#abandonVersionRaise(handle);
      return;
    }
    pendingVersionRaise.phase = 'coming-into-force';
    this.#metadataStore.record(['in-force', handle, pendingVersionRaise.version]);
    // Log `in-force` first: a file's chunk with no version in force would be treated as empty.
    if (options.copy !== undefined) {
      this.end(options.copy.sourceHandle);
      this.#metadataStore.record(options.copy.change);
    }
    this.#metadataStore.log.whenDurable(() => this.#grantLease(handle, pendingVersionRaise));
  }

  #grantLease(handle: Handle, { version, confirmations }: PendingVersionRaise): void {
    const state = this.#stateOf(handle);
    const completeReplicas = [...confirmations].flatMap(([id, { whole }]) => (whole ? [id] : []));
    const learners = [...confirmations.keys()].filter((id) => !completeReplicas.includes(id));
    const before = state.lease?.primary;
    const randomReplica =
      completeReplicas[Math.floor(this.#env.random('primary') * completeReplicas.length)]!;
    const primary = before !== undefined && completeReplicas.includes(before) ? before : randomReplica;
    const { lease: duration } = this.#settings;
    state.pendingRaise = undefined;
    state.lease = {
      primary,
      version,
      members: completeReplicas,
      learners,
      expiresAt: this.#env.now() + duration,
    };
    this.#env.reached('lease-granted');
    if (before !== undefined && before !== primary) this.#env.reached('lease-taken-over');
    this.#env.log('granted a lease', { handle, version, primary, members: completeReplicas, learners });
    const grants: readonly Grant[] = [[handle, version, completeReplicas, learners]];
    const sentAt = confirmations.get(primary)!.sentAt;
    this.#env.send(primary, { type: 'lease', since: sentAt, duration, grants, garbage: [] });
    this.#onChange();
  }

  /** Adopts a lease granted before the master restarted, if its version is in force and no higher one was raised. */
  #adoptLease(from: NodeId, [handle, version, members, learners]: Grant): void {
    const state = this.#stateOf(handle);
    const row = this.#metadataStore.tables.chunks.get(handle);
    if (state.lease !== undefined || state.pendingRaise !== undefined || row === undefined) return;
    if (row.inForce !== version || row.raised !== version) return;
    // The lease predates the restart, so it expires by the end of the grace period unless extended.
    state.lease = { primary: from, version, members, learners, expiresAt: this.#graceUntil };
    this.#env.reached('lease-adopted');
    this.#onChange();
  }

  #mayHaveUnknownLease(handle: Handle): boolean {
    return this.#versionsOf(handle).inForce > 0 && this.#env.now() < this.#graceUntil;
  }

  #versionsOf(handle: Handle): { readonly inForce: Version; readonly raised: Version } {
    return this.#metadataStore.tables.chunks.get(handle) ?? { inForce: 0, raised: 0 };
  }

  #stateOf(handle: Handle): LeaseState {
    const state = this.#states.getOrInsertComputed(handle, () => ({
      lease: undefined,
      pendingRaise: undefined,
      earliestRetryTime: 0,
    }));
    return state;
  }
}
