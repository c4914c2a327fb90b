/**
 * All marks that a node can emit with `Env.reached`. A plan can require a run to reach a mark, and a fault can wait for
 * one.
 */
import type { Env } from '../contract.ts';

export const marks = {
  recovered: 'a replica recovered its state from disk',
  'torn-tail': 'a partially written log record was truncated at startup',
  'arbiter-recovered': 'the arbiter recovered its record from disk',

  'asked-arbiter': 'a replica lost contact with its peer and asked the arbiter for permission to serve alone',
  'primary-won': 'the arbiter allowed a primary to serve alone, or the first primary to start',
  'backup-won': 'the arbiter allowed a backup to take over',
  'test-and-set-lost': 'a replica lost the test-and-set',
  'both-asked': 'a primary asked to serve alone after its backup had already won',
  'went-live': 'a replica began to serve',
  'took-over': 'a backup took over as primary',
  'resumed-alone': 'a primary resumed serving alone, after a restart or the loss of its backup',
  superseded: 'a primary learned that a later epoch had started without it',
  'fate-unknown': 'a primary stepped down with outputs that it had not released',

  'transfer-begun': 'a primary began to send its state to a new backup',
  'state-installed': 'a new backup stored the complete state on disk',
  'flag-armed': 'the arbiter registered the new backup, which may now take over',
  'armed-backup': 'a primary learned that the arbiter had registered its backup',
  'follower-dropped': 'a new backup timed out before it was in sync',
  'already-there': 'a new backup already had the state that it was sent',
  'early-batch': 'a backup received entries out of order',
  'batch-repeated': 'a primary resent unacknowledged entries',
  throttled: 'a primary throttled requests because its backup was too far behind',
  'output-held': 'an output waited for the backup',

  'snapshot-taken': 'a replica’s own snapshot became durable',
  'dedup-hit': 'a duplicate command was detected',
  'session-evicted': 'the least recently used session was evicted',
  overloaded: 'a request was rejected because too many were waiting',
} as const;

export type Mark = keyof typeof marks;

/** The node environment, with `reached` restricted to the names in `marks`. */
export interface MarkingEnv extends Env {
  reached(mark: Mark): void;
}
