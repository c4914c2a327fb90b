/**
 * Tracks, from heartbeats, which chunkservers are alive and which replicas they hold. This state is not persisted (GFS
 * paper §2.6.2), because each chunkserver is the authority on its own disks.
 */
import type { NodeId } from '../../contract.ts';
import type { MarkingEnv } from '../marks.ts';
import type { Handle, ReplicaReport, Version } from '../messages.ts';

export interface ReplicaState {
  readonly version: Version;
  readonly state: ReplicaReport[2];
}

export class ChunkserverRegistry {
  readonly #env: MarkingEnv;
  readonly #deadTimeout: number;
  readonly #lastHeardAt = new Map<NodeId, number>();
  readonly #replicas = new Map<NodeId, Map<Handle, ReplicaState>>();

  constructor(env: MarkingEnv, deadAfter: number) {
    this.#env = env;
    this.#deadTimeout = deadAfter;
  }

  /** Records a heartbeat, which lists all of the chunkserver's replicas. */
  report(id: NodeId, holds: readonly ReplicaReport[]): void {
    this.#lastHeardAt.set(id, this.#env.now());
    this.#replicas.set(id, new Map(holds.map(([handle, version, state]) => [handle, { version, state }])));
  }

  /** Updates one replica of a chunkserver, or removes it if `replicaState` is undefined. */
  updateReplica(id: NodeId, handle: Handle, replicaState: ReplicaState | undefined): void {
    if (replicaState === undefined) this.#replicas.get(id)?.delete(handle);
    else this.#replicas.get(id)?.set(handle, replicaState);
  }

  isAlive(id: NodeId): boolean {
    const lastHeardAt = this.#lastHeardAt.get(id);
    return lastHeardAt !== undefined && this.#env.now() - lastHeardAt < this.#deadTimeout;
  }

  get liveServers(): readonly NodeId[] {
    return this.#env.peers.filter((id) => this.isAlive(id));
  }

  /** Returns the live chunkservers that have a replica of the chunk. */
  liveReplicasOf(handle: Handle): readonly (readonly [NodeId, ReplicaState])[] {
    return this.liveServers.flatMap((id) => {
      const replica = this.#replicas.get(id)?.get(handle);
      return replica === undefined ? [] : [[id, replica] as const];
    });
  }

  /** Returns the highest version among the chunk's known replicas, including those on dead chunkservers. */
  highestVersion(handle: Handle): Version {
    return Math.max(
      0,
      ...[...this.#replicas.values()].map((serverReplicas) => serverReplicas.get(handle)?.version ?? 0),
    );
  }

  /** Chooses up to `count` live chunkservers that are not in `others`, preferring those with the fewest replicas. */
  choose(count: number, others: readonly NodeId[]): readonly NodeId[] {
    const rated = this.liveServers
      .filter((id) => !others.includes(id))
      .map((id) => ({ id, load: (this.#replicas.get(id)?.size ?? 0) + this.#env.random('placement') }));
    rated.sort((a, b) => a.load - b.load);
    return rated.slice(0, count).map(({ id }) => id);
  }
}
