/** What the cluster view shows of GFS: a column for each recent chunk, with its version and lease as each node sees them. */
import type { NodeStatus } from '../contract.ts';
import type { ChunkserverState } from './chunkserver/holdings.ts';
import type { Lease } from './master/lease-state.ts';
import type { MetadataTables } from './master/tables.ts';
import type { Handle } from './messages.ts';

type Details = NonNullable<NodeStatus['details']>;

const MAX_CHUNKS = 24;

export function masterDetails(
  { chunks, files }: MetadataTables,
  leases: ReadonlyMap<Handle, Lease>,
): Details {
  const columns = [...chunks].slice(-MAX_CHUNKS).map(([handle, { inForce }]): [string, string] => {
    const lease = leases.get(handle);
    return [`chunk${handle}`, `v${inForce}${lease === undefined ? '' : ` lease ${lease.primary}`}`];
  });
  return { term: null, leader: null, applied: null, files: files.size, ...Object.fromEntries(columns) };
}

/** `#7` is the serial number of the last committed mutation. */
export function replicaDetails({ chunks, primaries }: ChunkserverState): Details {
  const columns = Object.fromEntries(
    [...chunks.values()]
      .slice(-MAX_CHUNKS)
      .map(({ handle, version, commit, isDamaged, isAwaitingContent }) => {
        const condition = isDamaged ? ' damaged' : isAwaitingContent ? ' empty' : '';
        const lease = primaries.get(handle)?.hasValidLease === true ? ' primary' : '';
        return [`chunk${handle}`, `v${version} #${commit}${lease}${condition}`];
      }),
  );
  return [...primaries.values()].some(({ hasValidLease }) => hasValidLease)
    ? { role: 'leaseholder', ...columns }
    : columns;
}
