/**
 * The seeded bugs of gfs, modeled on real failures of such file systems. Each is off unless a plan enables it. Search
 * for a bug's name to find the code that it changes.
 */
import { chosenBugs } from '../kit/chosen-bugs.ts';

export const bugs = {
  'ack-before-secondaries': 'the primary acknowledges a mutation as soon as it is on its own disk',
  'stale-replica-served': 'versions are never compared, so a replica that missed mutations still serves',
  'overlapping-leases': 'the master grants a lease without waiting for an unrevoked one to expire',
  'primary-ignores-expiry': 'a primary keeps serving after its lease has expired',
  'secondaries-unordered': 'secondaries apply mutations in arrival order instead of serial order',
  'append-visible-before-commit': 'the primary exposes mutations before all replicas have acknowledged them',
  'no-append-dedup': 'a retried record append is applied again',
  'master-acks-before-log': 'the master responds before its operation log is synced',
  'version-not-persisted':
    'the master does not log version numbers, so after a restart every replica looks current',
  'checkpoint-drops-log-tail':
    'a checkpoint clears the operation log, including records added while the checkpoint was written',
  'no-checksum': 'a chunkserver does not verify checksums when it reads from disk',
  'split-read-wrong-offset': 'the client reuses the first chunk’s offset for every chunk of a split read',
} as const;

export type Bug = keyof typeof bugs;
export type Bugs = ReadonlySet<Bug>;

export function bugsNamed(names: readonly string[]): Bugs {
  return chosenBugs('gfs', bugs, names);
}
