/**
 * All marks that a node can emit with `Env.reached`. A plan can require a run to reach a mark, and a fault can wait for
 * one.
 */
import type { Env } from '../contract.ts';

export const marks = {
  recovered: 'a node recovered its state from disk',
  'torn-tail': 'a partially written log record was truncated at startup',

  'pre-vote': 'a node started a pre-vote',
  'pre-vote-lost': 'a node lost a pre-vote and kept its term',
  candidate: 'a node became a candidate',
  'candidate-ignored': 'a vote request was ignored because the node had recently heard from a leader',
  'two-candidates': 'a candidate received a vote request from another candidate of the same term',
  'split-vote': 'an election timed out with split votes',
  voted: 'a node granted a vote and persisted it',
  leader: 'a node won an election',
  'stepped-down': 'a leader stepped down',
  'stepped-down-quorum': 'a leader stepped down because it lost contact with a majority',
  'old-leader-rebuffed': 'a leader was rejected because its term was outdated',

  'no-op-committed': 'the first entry of a new leader’s term was committed',
  'earlier-terms-committed': 'a new leader’s first commit also committed entries of earlier terms',
  'figure-8': 'an entry of an earlier term reached a majority but was not yet committed (Figure 8)',
  'truncated-suffix': 'a follower deleted entries that conflicted with the leader’s',
  'fast-backup': 'a leader skipped back several entries at once to find where logs match',
  'window-full': 'a leader reached the limit of in-flight appends to one follower',
  'group-commit': 'several commands were appended to the log in one batch',

  'snapshot-taken': 'a node’s own snapshot became durable',
  'snapshot-sent': 'a leader began to send a snapshot to a follower that is behind its log',
  'snapshot-installed': 'a follower installed a leader’s snapshot',

  'read-index': 'a leader started a ReadIndex round to confirm its leadership',
  'lease-read': 'a read was served under the leader’s lease',
  'promise-kept': 'a follower saw a later term while a lease still barred it from voting',

  'dedup-hit': 'a duplicate command was detected',
  'session-evicted': 'the least recently used session was evicted',
  overloaded: 'a request was rejected because too many were waiting',
  'fate-unknown': 'a leader stepped down with uncommitted commands in its log',
} as const;

export type Mark = keyof typeof marks;

/** The node environment, with `reached` restricted to the names in `marks`. */
export interface MarkingEnv extends Env {
  reached(mark: Mark): void;
}
