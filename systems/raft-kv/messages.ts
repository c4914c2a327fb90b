/**
 * Messages between nodes. All incoming messages are validated strictly here: an invalid one parses to `undefined` and
 * never reaches the rest of the node.
 */
import type { Json, Message as Carried } from '../contract.ts';
import { isCount, isList, isObject } from '../../history/json.ts';
import type { Entry } from './replicated.ts';

/** RequestVote. With `pre`, only asks whether the vote would be granted, and `term` is the proposed term. */
export type RequestVoteMessage = {
  readonly type: 'ask-vote';
  readonly pre: boolean;
  readonly term: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
};

/** Reply to RequestVote. `term` is the voter's, except that a granted pre-vote echoes the proposed term. */
export type VoteMessage = {
  readonly type: 'vote';
  readonly pre: boolean;
  readonly term: number;
  readonly granted: boolean;
};

/**
 * AppendEntries; a heartbeat if it has no entries. `round` is the leader's newest round of leadership confirmation (see
 * reads.ts). Every reply echoes the newest round that its sender has seen.
 */
export type AppendMessage = {
  readonly type: 'append';
  readonly term: number;
  readonly prevIndex: number;
  readonly prevTerm: number;
  readonly commit: number;
  readonly round: number;
  readonly entries: readonly Entry[];
};

/** The sender's durable log matches the leader's up to index `match`. */
export type AckMessage = {
  readonly type: 'ack';
  readonly term: number;
  readonly match: number;
  readonly round: number;
};

/**
 * Rejects an append because the sender's log lacks the entry at `prevIndex`. If the log is too short, `conflictTerm` is
 * null and `conflictIndex` is one past its end. Otherwise `conflictTerm` is the term found at `prevIndex`, and
 * `conflictIndex` is the first index of that term. This lets the leader back up a whole term at once (extended paper,
 * end of §5.3).
 */
export type NackMessage = {
  readonly type: 'nack';
  readonly term: number;
  readonly prevIndex: number;
  readonly conflictTerm: number | null;
  readonly conflictIndex: number;
  readonly round: number;
};

/** InstallSnapshot: a chunk at `offset` of the snapshot that ends at `index` and is `size` characters long. */
export type SnapshotChunk = {
  readonly type: 'snapshot';
  readonly term: number;
  readonly index: number;
  readonly size: number;
  readonly offset: number;
  readonly data: string;
  readonly round: number;
};

export type SnapshotAck = {
  readonly type: 'snapshot-ack';
  readonly term: number;
  readonly index: number;
  /** Number of contiguous characters received. */
  readonly received: number;
  readonly round: number;
};

export type Message =
  | RequestVoteMessage
  | VoteMessage
  | AppendMessage
  | AckMessage
  | NackMessage
  | SnapshotChunk
  | SnapshotAck;

/** Size limits, above anything that a correct leader sends. */
const MAX_ENTRIES = 65_536;
const MAX_CHUNK_SIZE = 1_048_576;
const MAX_SNAPSHOT_SIZE = 268_435_456;

type IsEntry = (json: Json) => json is Entry;

export function parseMessage(json: Carried, isEntry: IsEntry): Message | undefined {
  if (!isObject(json) || !isCount(json.term)) return undefined;
  return isValidMessage(json, isEntry) ? json : undefined;
}

function isValidMessage(json: { readonly [key: string]: Json }, isEntry: IsEntry): json is Message {
  switch (json.type) {
    case 'ask-vote':
      return typeof json.pre === 'boolean' && isCount(json.lastIndex) && isCount(json.lastTerm);
    case 'vote':
      return typeof json.pre === 'boolean' && typeof json.granted === 'boolean';
    case 'append':
      return (
        isCount(json.prevIndex) &&
        isCount(json.prevTerm) &&
        isCount(json.commit) &&
        isCount(json.round) &&
        isList(json.entries) &&
        json.entries.length <= MAX_ENTRIES &&
        json.entries.every(isEntry)
      );
    case 'ack':
      return isCount(json.match) && isCount(json.round);
    case 'nack':
      return (
        isCount(json.prevIndex) &&
        (json.conflictTerm === null || isCount(json.conflictTerm)) &&
        isCount(json.conflictIndex) &&
        isCount(json.round)
      );
    case 'snapshot':
      return (
        isCount(json.index) &&
        isCount(json.size) &&
        json.size <= MAX_SNAPSHOT_SIZE &&
        isCount(json.offset) &&
        typeof json.data === 'string' &&
        json.data.length <= MAX_CHUNK_SIZE &&
        isCount(json.round)
      );
    case 'snapshot-ack':
      return isCount(json.index) && isCount(json.received) && isCount(json.round);
    default:
      return false;
  }
}
