/**
 * Seeded bugs, modelled on real failures of primary/backup replication. Each is a few lines in the normal code path and
 * is disabled unless a plan names it. Grep for a name to see what it changes.
 */
import { chosenBugs } from '../kit/chosen-bugs.ts';

export const bugs = {
  'no-output-rule': 'the primary responds to clients without waiting for the backup’s acknowledgement',
  'no-test-and-set': 'a backup takes over after a timeout, without asking the arbiter',
  'loser-keeps-serving': 'a primary that lost the test-and-set keeps serving',
  'non-atomic-test-and-set':
    'the arbiter tests its record while an earlier write is still in flight, so both sides win',
  'arbiter-forgets': 'the arbiter keeps the winner only in memory and forgets it on restart',
  'nondeterminism-not-logged':
    'random numbers and clock readings are not logged, so each replica uses its own',
  'replay-out-of-order': 'a backup executes entries in arrival order instead of log order',
  'state-transfer-loses-tail':
    'a transferred state is labelled with the log position at the end of the transfer instead of its start',
  'rearm-too-early': 'a new backup may take over once it has the state, before it has the rest of the log',
  'old-primary-resumes': 'a restarted primary resumes serving without asking the arbiter',
  'no-dedup-after-failover':
    'a replica that takes over knows the sessions, but not which requests they have executed',
} as const;

export type Bug = keyof typeof bugs;
export type Bugs = ReadonlySet<Bug>;

export function bugsNamed(names: readonly string[]): Bugs {
  return chosenBugs('primary-backup', bugs, names);
}
