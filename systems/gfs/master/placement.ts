/** Chooses the chunkservers that take part in a chunk's next version, and how each one gets the content. */
import type { NodeId } from '../../contract.ts';
import type { RaiseVersionMessage } from '../messages.ts';
import type { VersionRaiseOptions } from './lease-state.ts';
import type { ChunkserverRegistry } from './servers.ts';

export type Placement = Map<NodeId, RaiseVersionMessage['how']>;

export function placeNewChunk(servers: ChunkserverRegistry, replicas: number): Placement {
  return new Map(servers.choose(replicas, []).map((id) => [id, 'create']));
}

/**
 * Places the copy of a shared chunk. The source chunk's `primary` makes the copy locally and sends it to the other
 * replicas.
 */
export function placeCopy(servers: ChunkserverRegistry, replicas: number, primary: NodeId): Placement {
  const others = servers.choose(replicas - 1, [primary]);
  return new Map([[primary, 'copy'], ...others.map((id) => [id, 'learn'] as const)]);
}

/**
 * Chooses the replicas of a chunk's next version. `current` lists the chunkservers that have a complete, up-to-date
 * replica.
 */
export function placeNextVersion(
  servers: ChunkserverRegistry,
  replicas: number,
  current: readonly NodeId[],
  { excludedReplicas = [], replicate }: VersionRaiseOptions,
): Placement {
  const placement: Placement = new Map();
  for (const id of current) if (!excludedReplicas.includes(id)) placement.set(id, 'hold');
  if (replicate === true && placement.size > 0) {
    const missing = Math.max(0, replicas - placement.size);
    for (const id of servers.choose(missing, [...current, ...excludedReplicas])) placement.set(id, 'learn');
  }
  return placement;
}
