/**
 * Seeded bugs, modelled on real isolation failures in databases. Each is a few lines in the normal code path and is
 * disabled unless a plan names it. Grep for a name to see what it changes.
 */
import { chosenBugs } from '../kit/chosen-bugs.ts';

export const bugs = {
  'reads-unchecked': 'a serializable transaction validates only its writes, not its reads',
  'new-keys-unchecked': 'a read of a missing key is not validated, because the key has no version',
  'retry-keeps-reads':
    'a transaction is retried after a conflict with the values that it read the first time',
  'retry-commits-twice': 'a transaction whose response was lost is applied again when the client retries',
  'abort-leaves-writes': 'a transaction that conflicts on one key keeps its writes to earlier keys',
  'dirty-reads': 'reads return uncommitted writes of other transactions',
  'snapshot-moves': 'each statement reads the latest state instead of the transaction’s snapshot',
  'snapshot-renewed-at-failover':
    'after a leader change, a transaction continues on a new snapshot but keeps its earlier reads',
  'follower-snapshots': 'any node serves read-only transactions from its local state',
  'begin-before-caught-up': 'a leader starts transactions without confirming its leadership and commit index',
  'answer-before-commit': 'a transaction is acknowledged as soon as its commit is in the leader’s own log',
  'checkpoint-splits-commit': 'a checkpoint contains only the first write of the preceding transaction',
} as const;

export type Bug = keyof typeof bugs;
export type Bugs = ReadonlySet<Bug>;

export function bugsNamed(names: readonly string[]): Bugs {
  return chosenBugs('txn-kv', bugs, names);
}
