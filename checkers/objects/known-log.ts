/** What a history reveals about one Kafka-style log: its messages and their offsets. */
import type { Json, Op } from '../../history/op.ts';
import { identityKey } from '../identity.ts';
import type { LogTransaction } from './log-cycles.ts';

export interface LogMessage {
  readonly value: Json;
  /** The first offset at which the message was seen. */
  offset?: bigint;
  /** The op that showed it there. */
  seenBy?: number;
  /** The transactions that sent it: one, unless a client tried again with the same value. */
  readonly senders: LogTransaction[];
  /** The completion of the first poll that returned it. */
  polledBy?: number;
  /**
   * The index of the first poll that skipped this message: the poll should have returned its offset but returned a
   * higher one.
   */
  skippedBy?: number;
}

export class KnownLog {
  /** The invocation, and the index of the completion, of the last read from offset 0 to the end. */
  fullRead: { readonly began: Op; readonly index: number } | undefined;
  readonly #messages = new Map<number | string, LogMessage>();
  readonly #byOffset = new Map<bigint, LogMessage>();
  #sortedOffsets: readonly bigint[] | undefined;

  get messages(): Iterable<LogMessage> {
    return this.#messages.values();
  }

  /** Returns the message with this value, adding it if it is new. */
  getOrCreateMessage(value: Json): LogMessage {
    const id = identityKey(value);
    const message = this.#messages.getOrInsertComputed(id, () => ({ value, senders: [] }));
    return message;
  }

  /** Records that `message` was seen at `offset`, and returns the first message that was seen there. */
  recordMessageAtOffset(message: LogMessage, offset: bigint, index: number): LogMessage {
    message.offset ??= offset;
    message.seenBy ??= index;
    const existing = this.#byOffset.get(offset);
    if (existing !== undefined) return existing;
    this.#byOffset.set(offset, message);
    this.#sortedOffsets = undefined;
    return message;
  }

  /** Records that the poll `index` skipped the offsets in [`from`, `until`), and returns the first that has a message. */
  recordSkippedOffsets(from: bigint, until: bigint, index: number): bigint | undefined {
    if (from >= until) return undefined;
    const sorted = (this.#sortedOffsets ??= [...this.#byOffset.keys()].sort((a, b) => (a < b ? -1 : 1)));
    const skipped = sorted.slice(lowerBound(sorted, from), lowerBound(sorted, until));
    for (const offset of skipped) this.#byOffset.get(offset)!.skippedBy ??= index;
    return skipped[0];
  }
}

/** Returns the position of the first offset that is at least `minOffset`. */
function lowerBound(sorted: readonly bigint[], minOffset: bigint): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (sorted[middle]! < minOffset) low = middle + 1;
    else high = middle;
  }
  return low;
}
