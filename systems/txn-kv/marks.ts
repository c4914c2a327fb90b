/** All marks that a node can emit: Raft's, and those for transactions. */
import type { Env } from '../contract.ts';
import { marks as raftMarks } from '../raft-kv/marks.ts';

export const marks = {
  ...raftMarks,
  conflict: 'a transaction failed to commit because of a conflict',
  'tried-again': 'a transaction was retried after a conflict',
  'own-write-read': 'a transaction read its own write',
  'ended-by-failover': 'a running transaction was aborted because its node lost leadership',
} as const;

export type Mark = keyof typeof marks;

export interface MarkingEnv extends Env {
  reached(mark: Mark): void;
}
