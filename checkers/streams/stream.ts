/** Checks what one change stream delivered against the known changes: order, gaps, progress and whole batches. */
import type { RuleViolation } from '../breaches.ts';
import { changeText, type KnownPosition } from './changes.ts';
import { positionAfter, type ChangeEvent, type StreamItem } from './items.ts';

/** `at-least-once` allows repeated events. `latest` allows a stream to skip a change that was overwritten. */
export const DELIVERY_GUARANTEES = ['exactly-once', 'at-least-once', 'latest'] as const;
export type Delivery = (typeof DELIVERY_GUARANTEES)[number];

/** The facts about the store against which a stream is checked. */
export interface Store {
  readonly delivery: Delivery;
  /** The changes that a stream must not skip, in ascending order of position. */
  readonly known: readonly KnownPosition[];
  /** Returns whether a trim up to `position` was invoked before op `index` and did not fail. */
  wasTrimmed(position: number, index: number): boolean;
  onBreach(breach: RuleViolation): void;
}

export class Stream {
  /** The lowest position that may come next. */
  next: number;
  isOpen = true;
  /** The number of events that were delivered again. */
  repeats = 0;
  /** The number of gaps that a poll of unknown outcome explains. */
  excusedGaps = 0;
  readonly #name: string;
  readonly #store: Store;
  readonly #startPosition: number;
  /** The op that last set `next`, with a description for error messages. */
  #lastAdvance: { readonly op: number; readonly what: string };
  /** True after a poll of unknown outcome, which may have consumed items without returning them. */
  #mayHaveMissed = false;
  /** After a progress notice past a gap: the lowest position that it overtook and that has not arrived since. */
  #lowestSkippedPosition = Infinity;

  constructor(name: string, from: number, open: number, store: Store) {
    this.#name = name;
    this.next = from;
    this.#store = store;
    this.#startPosition = from;
    this.#lastAdvance = { op: open, what: `was opened from position ${from}` };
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
    const got = `position ${position}`;
    const mayRepeat = this.#store.delivery === 'at-least-once';
    if (position < this.next && mayRepeat) return void (this.repeats += events.length);
    // The notice was reported. Reporting its overtaken events too would hide real reordering under the same signature.
    if (position < this.next && position >= this.#lowestSkippedPosition)
      return void (this.#lowestSkippedPosition = position + 1);
    if (position < this.next) {
      const kind = this.next === this.#startPosition ? 'event before the start' : 'event out of order';
      return this.#reportViolation(kind, `received ${got}`, poll);
    }
    this.#lowestSkippedPosition = Infinity;
    this.#advancePast(events, position, got, poll);
    const keys = new Set(events.map(({ key }) => key));
    const known = this.#firstKnownFrom(position);
    // Events that share no key with the known change are a conflict, which `Changes` reports.
    const isSameWrite = known?.position === position && known.write.changes.some(({ key }) => keys.has(key));
    const absent = isSameWrite ? known.changes.find(({ key }) => !keys.has(key)) : undefined;
    const subject = `stream ${this.#name} received ${got} in op ${poll}`;
    this.repeats += events.length - keys.size;
    if (keys.size < events.length && !mayRepeat)
      this.#store.onBreach({ kind: 'duplicate event', what: `${subject} with a key twice`, ops: [poll] });
    else if (absent !== undefined) {
      const what = `${subject} without ${changeText(absent)}, which op ${known!.write.op} wrote in the same batch`;
      this.#store.onBreach({ kind: 'partial batch', what, ops: [known!.write.op, poll] });
    }
  }

  /** Advances the stream past `item`, and reports a known change below the position `limit` that was not delivered. */
  #advancePast(item: StreamItem, limit: number, got: string, poll: number): void {
    const missed = this.#firstKnownFrom(this.next);
    const isGap = missed !== undefined && missed.position < limit;
    if (isGap && this.#mayHaveMissed) this.excusedGaps++;
    else if (isGap) {
      const change = `${changeText(missed.changes[0]!)} at position ${missed.position} (op ${missed.op})`;
      const kind = 'progress' in item ? 'progress past a gap' : 'missed event';
      this.#reportViolation(kind, `received ${got}`, poll, `, skipping ${change}`, missed.op);
      if ('progress' in item) this.#lowestSkippedPosition = Math.min(this.#lowestSkippedPosition, this.next);
    }
    const next = positionAfter(item, this.next);
    if (next === this.next) return;
    this.next = next;
    this.#lastAdvance = { op: poll, what: `received ${got}` };
    this.#mayHaveMissed = false;
  }

  #closeStream(oldest: number | undefined, poll: number, end: number): void {
    this.isOpen = false;
    if (oldest === undefined) return;
    const told = `was told that the oldest position is ${oldest}`;
    if (oldest <= Math.min(this.next, this.#lowestSkippedPosition))
      this.#reportViolation('wrong end of stream', told, poll, ', although it needs nothing older');
    else if (!this.#store.wasTrimmed(oldest, end))
      this.#reportViolation('wrong end of stream', told, poll, ', although nothing had trimmed that far');
  }

  #reportViolation(kind: string, what: string, poll: number, rest = '', ...others: readonly number[]): void {
    const since = this.#lastAdvance;
    this.#store.onBreach({
      kind,
      what: `stream ${this.#name} ${since.what} in op ${since.op}, and then ${what} in op ${poll}${rest}`,
      ops: [...new Set([...others, since.op, poll])],
    });
  }

  #firstKnownFrom(position: number): KnownPosition | undefined {
    const { known } = this.#store;
    let [low, high] = [0, known.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (known[middle]!.position < position) low = middle + 1;
      else high = middle;
    }
    return known[low];
  }
}
