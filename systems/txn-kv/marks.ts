/** All marks that a node can emit: Raft's, and those for transactions. */
import type { Env } from '../contract.ts';
import { marks as raftMarks } from '../raft-kv/marks.ts';

export const marks = {
  ...raftMarks,
  conflict: 'a transaction could not commit, since another one had changed what it relies on',
  'tried-again': 'such a transaction was begun anew',
  'own-write-read': 'a transaction read what it had written itself',
  'ended-by-failover': 'a transaction under way ended as its node no longer led',
} as const;

export type Mark = keyof typeof marks;

export interface MarkingEnv extends Env {
  reached(mark: Mark): void;
}
