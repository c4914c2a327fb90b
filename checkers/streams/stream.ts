/** Checks what one change stream delivered against the known changes: order, gaps, progress and whole batches. */
import type { RuleViolation } from '../breaches.ts';
import { describeChange, type KnownPosition } from './changes.ts';
import { positionAfter, type ChangeEvent, type StreamItem } from './items.ts';

/** `at-least-once` allows repeated events. `latest` allows a stream to skip a change that was overwritten. */
export const DELIVERY_GUARANTEES = ['exactly-once', 'at-least-once', 'latest'] as const;
export type Delivery = (typeof DELIVERY_GUARANTEES)[number];

/** The facts about the store against which a stream is checked. */
export interface StreamCheckContext {
  readonly delivery: Delivery;
  /** The changes that a stream must not skip, in ascending order of position. */
  readonly knownChanges: readonly KnownPosition[];
  /** Returns whether a trim up to `position` was invoked before op `index` and did not fail. */
  wasTrimmed(position: number, index: number): boolean;
  onBreach(breach: RuleViolation): void;
}

export class Stream {
  /** The lowest position that may come next. */
  nextPosition: number;
  isOpen = true;
  /** The number of events that were delivered again. */
  redeliveryCount = 0;
  /** The number of gaps that a poll of unknown outcome explains. */
  excusedGaps = 0;
  readonly #name: string;
  readonly #store: StreamCheckContext;
  readonly #startPosition: number;
  /** The op that last set `next`, with a description for error messages. */
  #lastAdvance: { readonly op: number; readonly description: string };
  /** True after a poll of unknown outcome, which may have consumed items without returning them. */
  #mayHaveMissed = false;
  /** After a progress notice past a gap: the lowest position that it overtook and that has not arrived since. */
  #lowestSkippedPosition = Infinity;

  constructor(name: string, from: number, open: number, store: StreamCheckContext) {
    this.#name = name;
    this.nextPosition = from;
    this.#store = store;
    this.#startPosition = from;
    this.#lastAdvance = { op: open, description: `was opened from position ${from}` };
  }

  recordLostPoll(): void {
    this.#mayHaveMissed = true;
  }

  /**
   * Checks one item that a poll returned. `poll` and `end` are the op indices of the poll's invocation and completion.
   */
  checkItem(item: StreamItem, poll: number, end: number): void {
    if ('ended' in item) return this.#closeStream(item.oldest, poll, end);
    if ('progress' in item)
      return this.#advancePast(item, item.progress + 1, `progress ${item.progress}`, poll);
    const groups: ChangeEvent[][] = [];
    for (const event of item) {
      if (groups.at(-1)?.[0]!.position === event.position) groups.at(-1)!.push(event);
      else groups.push([event]);
    }
    for (const events of groups) this.#deliver(events, poll);
  }

  /** Checks consecutive events of one batch that have the same position. */
  #deliver(events: readonly ChangeEvent[], poll: number): void {
    const { position } = events[0]!;
    const receivedText = `position ${position}`;
    const mayRepeat = this.#store.delivery === 'at-least-once';
    if (position < this.nextPosition && mayRepeat) return void (this.redeliveryCount += events.length);
    // The notice was reported. Reporting its overtaken events too would hide real reordering under the same signature.
    if (position < this.nextPosition && position >= this.#lowestSkippedPosition)
      return void (this.#lowestSkippedPosition = position + 1);
    if (position < this.nextPosition) {
      const kind =
        this.nextPosition === this.#startPosition ? 'event before the start' : 'event out of order';
      return this.#reportViolation(kind, `received ${receivedText}`, poll);
    }
    this.#lowestSkippedPosition = Infinity;
    this.#advancePast(events, position, receivedText, poll);
    const keys = new Set(events.map(({ key }) => key));
    const knownPosition = this.#firstKnownFrom(position);
    // Events that share no key with the known change are a conflict, which `ChangeTracker` reports.
    const isSameWrite =
      knownPosition?.position === position && knownPosition.write.changes.some(({ key }) => keys.has(key));
    const absent = isSameWrite ? knownPosition.changes.find(({ key }) => !keys.has(key)) : undefined;
    const subject = `stream ${this.#name} received ${receivedText} in op ${poll}`;
    this.redeliveryCount += events.length - keys.size;
    if (keys.size < events.length && !mayRepeat)
      this.#store.onBreach({ kind: 'duplicate event', what: `${subject} with a key twice`, ops: [poll] });
    else if (absent !== undefined) {
      const description = `${subject} without ${describeChange(absent)}, which op ${knownPosition!.write.op} wrote in the same batch`;
      this.#store.onBreach({
        kind: 'partial batch',
        what: description,
        ops: [knownPosition!.write.op, poll],
      });
    }
  }

  /** Advances the stream past `item`, and reports a known change below the position `limit` that was not delivered. */
  #advancePast(item: StreamItem, limit: number, receivedText: string, poll: number): void {
    const missed = this.#firstKnownFrom(this.nextPosition);
    const isGap = missed !== undefined && missed.position < limit;
    if (isGap && this.#mayHaveMissed) this.excusedGaps++;
    else if (isGap) {
      const change = `${describeChange(missed.changes[0]!)} at position ${missed.position} (op ${missed.op})`;
      const kind = 'progress' in item ? 'progress past a gap' : 'missed event';
      this.#reportViolation(kind, `received ${receivedText}`, poll, `, skipping ${change}`, missed.op);
      if ('progress' in item)
        this.#lowestSkippedPosition = Math.min(this.#lowestSkippedPosition, this.nextPosition);
    }
    const next = positionAfter(item, this.nextPosition);
    if (next === this.nextPosition) return;
    this.nextPosition = next;
    this.#lastAdvance = { op: poll, description: `received ${receivedText}` };
    this.#mayHaveMissed = false;
  }

  #closeStream(oldest: number | undefined, poll: number, end: number): void {
    this.isOpen = false;
    if (oldest === undefined) return;
    const trimText = `was told that the oldest position is ${oldest}`;
    if (oldest <= Math.min(this.nextPosition, this.#lowestSkippedPosition))
      this.#reportViolation('wrong end of stream', trimText, poll, ', although it needs nothing older');
    else if (!this.#store.wasTrimmed(oldest, end))
      this.#reportViolation('wrong end of stream', trimText, poll, ', although nothing had trimmed that far');
  }

  #reportViolation(
    kind: string,
    description: string,
    poll: number,
    rest = '',
    ...others: readonly number[]
  ): void {
    const lastAdvance = this.#lastAdvance;
    this.#store.onBreach({
      kind,
      what: `stream ${this.#name} ${lastAdvance.description} in op ${lastAdvance.op}, and then ${description} in op ${poll}${rest}`,
      ops: [...new Set([...others, lastAdvance.op, poll])],
    });
  }

  #firstKnownFrom(position: number): KnownPosition | undefined {
    const { knownChanges } = this.#store;
    let low = 0;
    let high = knownChanges.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (knownChanges[middle]!.position < position) low = middle + 1;
      else high = middle;
    }
    return knownChanges[low];
  }
}
