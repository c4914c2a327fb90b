/**
 * Messages between nodes. All incoming messages are validated strictly here: an invalid one parses to `undefined` and
 * never reaches the rest of the node.
 */
import type { Json, Message as Carried, NodeId } from '../contract.ts';
import { isCount, isList, isObject } from '../../history/json.ts';
import { logEntryTraits, type Entry } from './input.ts';
import { isArbiterRecord, type ArbiterCommand, type ArbiterRecord } from './test-and-set.ts';

/** A request to the arbiter. `ask` is a request ID, unique for the sender, that the reply echoes. */
export type ArbiterMessage = ArbiterCommand & { readonly ask: number };

export type Verdict = {
  readonly type: 'verdict';
  /** The type of the request, for readers of the message log. The replica goes by `ask`. */
  readonly on?: string;
  readonly ask: number;
  readonly granted: boolean;
  /** The arbiter's current record. */
  readonly record: ArbiterRecord;
};

/** Broadcast by a serving primary. `wanted` means that the primary has no backup and accepts any node that offers. */
export type PresenceMessage = { readonly type: 'presence'; readonly epoch: number; readonly wanted: boolean };

export type BackupOfferMessage = { readonly type: 'willing'; readonly epoch: number };

/**
 * The logging channel: entries starting at position `from`, or a heartbeat if there are none. `armed` means that the
 * primary considers the receiver in sync.
 */
export type LogBatch = {
  readonly type: 'log';
  readonly epoch: number;
  readonly from: number;
  readonly entries: readonly Entry[];
  readonly armed: boolean;
};

/** The last contiguous log position that the sender has in memory (`received`) and on disk (`durable`). */
export type Ack = {
  readonly type: 'ack';
  readonly epoch: number;
  readonly received: number;
  readonly durable: number;
};

/**
 * State transfer: a chunk at `offset` of a serialized state that is `size` characters long. `at` is the log position of
 * the state, and `transfer` identifies the transfer.
 */
export type StateChunk = {
  readonly type: 'state';
  readonly epoch: number;
  readonly transfer: number;
  readonly at: number;
  readonly size: number;
  readonly offset: number;
  readonly data: string;
};

export type StateAck = {
  readonly type: 'state-ack';
  readonly epoch: number;
  readonly transfer: number;
  /** Number of contiguous characters received. */
  readonly received: number;
  /** Whether the state is on disk, from this transfer or earlier. */
  readonly installed: boolean;
};

export type Message =
  | ArbiterMessage
  | Verdict
  | PresenceMessage
  | BackupOfferMessage
  | LogBatch
  | Ack
  | StateChunk
  | StateAck;

/** Size limits, above anything that a correct primary sends. */
const MAX_ENTRIES = 65_536;
const MAX_CHUNK_LENGTH = 1_048_576;
const MAX_STATE_SIZE = 268_435_456;

export function parseMessage(json: Carried): Message | undefined {
  return isObject(json) && isValidMessage(json) ? json : undefined;
}

function isValidMessage(json: { readonly [key: string]: Json }): json is Message {
  if (json.type === 'verdict') {
    return isCount(json.ask) && typeof json.granted === 'boolean' && isArbiterRecord(json.record);
  }
  if (!isCount(json.epoch)) return false;
  switch (json.type) {
    case 'go-live':
      return isCount(json.ask);
    case 'arm':
      return isCount(json.ask) && typeof json.backup === 'string';
    case 'presence':
      return typeof json.wanted === 'boolean';
    case 'willing':
      return true;
    case 'log':
      return (
        isCount(json.from) &&
        json.from > 0 &&
        typeof json.armed === 'boolean' &&
        isList(json.entries) &&
        json.entries.length <= MAX_ENTRIES &&
        json.entries.every(logEntryTraits.isEntry)
      );
    case 'ack':
      return isCount(json.received) && isCount(json.durable);
    case 'state':
      return (
        isCount(json.transfer) &&
        isCount(json.at) &&
        isCount(json.size) &&
        json.size <= MAX_STATE_SIZE &&
        isCount(json.offset) &&
        typeof json.data === 'string' &&
        json.data.length <= MAX_CHUNK_LENGTH
      );
    case 'state-ack':
      return isCount(json.transfer) && isCount(json.received) && typeof json.installed === 'boolean';
    default:
      return false;
  }
}

/** The first node is the arbiter; the others are replicas. */
export function arbiterOf(nodes: readonly NodeId[]): NodeId {
  return [...nodes].sort()[0]!;
}
