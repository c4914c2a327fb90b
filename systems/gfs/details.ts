/** What the cluster view shows of GFS: a column for each recent chunk, with its version and lease as each node sees them. */
import type { NodeStatus } from '../contract.ts';
import type { ChunkserverState } from './chunkserver/holdings.ts';
import type { Lease } from './master/lease-state.ts';
import type { MetadataStore } from './master/ledger.ts';
import type { Handle } from './messages.ts';
import type { Settings } from './settings.ts';

type Details = NonNullable<NodeStatus['details']>;

const MAX_CHUNKS = 24;

/** `now` is the master's clock. */
export function masterDetails(
  { tables: { chunks, files }, log }: MetadataStore,
  leases: ReadonlyMap<Handle, Lease>,
  { lease: duration, heartbeat }: Settings,
  now: number,
): Details {
  const columns = [...chunks].slice(-MAX_CHUNKS).map(([handle, { inForce }]): [string, string] => {
    const lease = leases.get(handle);
    const holder =
      lease && `, lease ${lease.primary}${expiryText(lease.expiresAt, duration, heartbeat, now)}`;
    return [`chunk${handle}`, `v${inForce}${holder ?? ''}`];
  });
  return {
    term: null,
    leader: null,
    commit: log.storedIndex,
    applied: null,
    files: files.size,
    ...Object.fromEntries(columns),
  };
}

/** The number of writes is the serial number of the last committed mutation. */
export function replicaDetails({ chunks, primaries, settings, env }: ChunkserverState): Details {
  const duration = settings.lease * (1 - settings.leaseMargin / 100);
  const columns = Object.fromEntries(
    [...chunks.values()]
      .slice(-MAX_CHUNKS)
      .map(({ handle, version, commit, isDamaged, isAwaitingContent }) => {
        const content = isDamaged ? 'damaged' : isAwaitingContent ? 'empty' : writesText(commit);
        const primary = primaries.get(handle);
        const lease =
          primary?.hasValidLease === true
            ? `, lease${expiryText(primary.leaseExpiry, duration, settings.heartbeat, env.now())}`
            : '';
        return [`chunk${handle}`, `v${version}, ${content}${lease}`];
      }),
  );
  return [...primaries.values()].some(({ hasValidLease }) => hasValidLease)
    ? { role: 'leaseholder', ...columns }
    : columns;
}

const writesText = (count: number): string => `${count} ${count === 1 ? 'write' : 'writes'}`;

/** Every heartbeat extends a lease, so its expiry is news only once an extension is overdue. */
function expiryText(expiry: number, duration: number, heartbeat: number, now: number): string {
  return now - (expiry - duration) > 1.5 * heartbeat ? ` until ${(expiry / 1000).toFixed(2)} s` : '';
}
