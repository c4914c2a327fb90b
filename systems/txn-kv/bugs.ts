/**
 * Seeded bugs, modelled on real isolation failures in databases. Each is a few lines in the normal code path and is
 * disabled unless a plan names it. Grep for a name to see what it changes.
 */
import { chosenBugs } from '../kit/chosen-bugs.ts';

export const bugs = {
  'reads-unchecked': 'a serializable transaction is checked only for what it wrote, not for what it read',
  'new-keys-unchecked':
    'a key that did not exist when a transaction looked has no version, and is not checked',
  'retry-keeps-reads': 'a transaction that conflicted is tried again with what it had read the first time',
  'retry-commits-twice': 'a transaction whose answer was lost is done again when the client repeats it',
  'abort-leaves-writes': 'a transaction that conflicts on one key has already written those before it',
  'dirty-reads': 'reads return what other transactions have written and not yet committed',
  'snapshot-moves': 'each statement reads the newest state, not that of the beginning',
  'snapshot-renewed-at-failover':
    'a transaction that outlives a change of leader goes on with a new snapshot, and keeps what it had read',
  'follower-snapshots': 'any node answers transactions that only read, from its own state',
  'begin-before-caught-up':
    'a leader begins transactions without confirming that it leads and knows all that is committed',
  'answer-before-commit': 'a transaction is answered when its commit is in the leader’s own log',
  'checkpoint-splits-commit': 'a checkpoint holds only the first write of the transaction before it',
} as const;

export type Bug = keyof typeof bugs;
export type Bugs = ReadonlySet<Bug>;

export function bugsNamed(names: readonly string[]): Bugs {
  return chosenBugs('txn-kv', bugs, names);
}
