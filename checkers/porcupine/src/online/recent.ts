/**
 * The stored events of one key, with a cursor for replaying them. Moving the cursor updates the list of pending
 * operations and the counts of available operations of unknown outcome. An operation's status and result are always the
 * latest known, wherever the cursor is. Operations known to have failed are skipped.
 */
import type { OnlineEvent, OnlineOperation } from './operation.ts';

export class RecentEvents<S, I> {
  /** The operations that are pending at the cursor, indexed by slot. */
  readonly openOperations: (OnlineOperation<S, I> | undefined)[] = [];
  #events: OnlineEvent<S, I>[] = [];
  /** Positions of the first retained event and of the next event at the cursor. */
  #start = 0;
  #position = 0;

  get start(): number {
    return this.#start;
  }

  get at(): number {
    return this.#position;
  }

  get end(): number {
    return this.#start + this.#events.length;
  }

  get length(): number {
    return this.#events.length;
  }

  get nextEvent(): OnlineEvent<S, I> {
    return this.#events[this.#position - this.#start]!;
  }

  push(event: OnlineEvent<S, I>): void {
    if (event.kind !== 'call') event.operation.end = this.end;
    this.#events.push(event);
  }

  advance(): void {
    const { kind, operation } = this.nextEvent;
    this.#position++;
    if (operation.status === 'failed') return;
    if (kind === 'call') this.openOperations[operation.slot] = operation;
    else this.openOperations[operation.slot] = undefined;
    if (kind === 'unknown' && operation.unknownClass) operation.unknownClass.calledCount++;
  }

  /** Moves the cursor back to `at`. Any operation that failed in between must already have the status `failed`. */
  rewind(at: number): void {
    while (this.#position > at) {
      this.#position--;
      const { kind, operation } = this.nextEvent;
      if (operation.status === 'failed') continue;
      if (kind === 'call') this.openOperations[operation.slot] = undefined;
      else this.openOperations[operation.slot] = operation;
      if (kind === 'unknown' && operation.unknownClass) operation.unknownClass.calledCount--;
    }
  }

  /** Moves the cursor to the end. */
  seekToEnd(): void {
    while (this.#position < this.end) this.advance();
  }

  /** Removes a pending operation that never took effect. The cursor must be at the end. */
  remove(operation: OnlineOperation<S, I>): void {
    this.openOperations[operation.slot] = undefined;
  }

  /** Discards the events before position `before`. */
  discardBefore(before: number): void {
    this.#events = this.#events.slice(before - this.#start);
    this.#start = before;
  }

  /** Yields the operations pending at the cursor, then the operations of all retained call events. */
  *calls(): IterableIterator<OnlineOperation<S, I>> {
    for (const operation of this.openOperations) if (operation) yield operation;
    for (const { kind, operation } of this.#events) if (kind === 'call') yield operation;
  }

  *operations(): IterableIterator<OnlineOperation<S, I>> {
    for (const operation of this.openOperations) if (operation) yield operation;
    for (const { operation } of this.#events) yield operation;
  }
}
