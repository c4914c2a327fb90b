/** All marks that a node can report with `Env.reached`, and their descriptions. */
import type { Env } from '../contract.ts';

export const marks = {
  'job-accepted': 'the coordinator logged a new job',
  'job-known': 'a known job was submitted again',
  'job-done': 'the last partition of a job was published',
  'job-failed': 'a job failed because its map or reduce function threw',
  recovered: 'the coordinator recovered its state from disk',
  'recovered-unfinished': 'the coordinator recovered an unfinished job',
  'torn-tail': 'a partially written record of the coordinator’s log was truncated at startup',
  checkpoint: 'the coordinator wrote a checkpoint and began a new log',

  'map-done': 'a map was completed',
  'map-reported-again': 'a completed map was reported again',
  'map-lost': 'a completed map must be rerun because its output is unavailable',
  'output-gone': 'a worker was asked for an intermediate file that it no longer has',
  'output-damaged': 'an intermediate file had the wrong length or checksum',
  'fetch-timed-out': 'a reduce task timed out while fetching from a worker',
  'reduce-done': 'a partition was published',

  backup: 'a slow task got a backup attempt on a second worker',
  'backup-lost-race': 'an attempt was cancelled because another one completed its task',
  'late-commit': 'an attempt tried to commit after another one had committed',
  'worker-dead': 'a worker timed out',
  'worker-restarted': 'a worker restarted',
  'attempt-adopted': 'a restarted coordinator adopted a running task',
  'files-forgotten': 'a worker removed the intermediate files of a finished job',
} as const;

export type Mark = keyof typeof marks;

/** An `Env` whose `reached` accepts only the names in `marks`. */
export interface MarkingEnv extends Env {
  reached(mark: Mark): void;
}
