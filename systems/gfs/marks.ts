/** All marks that a node can report with `Env.reached`. A plan can require a mark or use it to trigger a fault. */
import type { Env } from '../contract.ts';

export const marks = {
  recovered: 'a node recovered its state from disk',
  'torn-tail': 'a partially written record was truncated at startup',

  checkpoint: 'the master’s checkpoint became durable',
  'version-raised': 'the master began to raise a chunk’s version',
  'raise-narrowed': 'a replica did not confirm a version and was excluded from the next one',
  'lease-granted': 'the master granted a lease',
  'lease-taken-over': 'a lease moved to a different chunkserver',
  'lease-waited-out': 'the master waited for a lease to expire',
  'lease-given-back': 'a primary returned its lease on request',
  'lease-adopted': 'a restarted master learned of a lease from its holder',
  're-replicated': 'a chunk was re-replicated',
  'replica-dropped': 'a primary had a lagging replica removed',
  'garbage-collected': 'a chunkserver removed a replica that is no longer needed',
  'file-purged': 'the chunks of a deleted file were released',
  'snapshot-taken': 'a file was snapshotted',
  'copy-on-write': 'a chunk shared with a snapshot was copied before a write',

  primary: 'a chunkserver became the primary of a chunk and synchronized its secondaries',
  'tail-taken-over': 'a new primary found mutations that were not known to be committed',
  'lease-expired': 'a primary rejected a request because its lease had expired',
  'stale-refused': 'a request for an outdated version was rejected',
  'late-refused': 'an attempt arrived after a newer attempt from the same client',
  'dedup-hit': 'a duplicate mutation was detected',
  'chunk-padded': 'a record did not fit, and the chunk was padded',
  'read-to-chunk-end': 'a read reached the end of a chunk, so any rest comes from the next one',
  'data-lacking': 'a secondary was told to apply data that was not in its buffer',
  'data-evicted': 'pushed data was evicted from the buffer',
  'gap-refused': 'a mutation arrived out of serial order',
  'learner-installed': 'a new replica received the content of its chunk',
  'damage-found': 'a replica did not match its checksums',
  compacted: 'a chunk’s file was compacted',
  overloaded: 'a mutation was rejected because too many were in flight',
} as const;

export type Mark = keyof typeof marks;

/** An `Env` whose `reached` accepts only the names in `marks`. */
export interface MarkingEnv extends Env {
  reached(mark: Mark): void;
}
