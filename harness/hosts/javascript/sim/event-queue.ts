/**
 * Queue of simulation events, ordered by time and then by insertion order. Nothing else determines the order of events
 * in a simulation.
 *
 * The next events are in a linked list. Most new events are due soon, so insertion takes only a few steps. If many
 * events are pending, the later ones move to a heap.
 */
import { createEvent, type SimEvent } from './event.ts';
import { EventHeap } from './event-heap.ts';

/** Maximum length of the list. */
const MAX_LIST_LENGTH = 64;

export class EventQueue {
  /** Sentinel of the circular list. */
  readonly #sentinel: SimEvent;
  #listLength = 0;
  readonly #laterEvents = new EventHeap();
  /** Events due at or after this time go into the heap. */
  #heapCutoffTime = Infinity;
  #now = 0;
  #executedCount = 0;
  readonly #trace: ((line: string) => void) | undefined;

  /** `trace` is called before each event runs. */
  constructor(trace?: (line: string) => void) {
    this.#trace = trace;
    this.#sentinel = createEvent('', undefined, undefined, undefined);
    this.#sentinel.next = this.#sentinel;
    this.#sentinel.previous = this.#sentinel;
  }

  /** Milliseconds of virtual time. */
  get now(): number {
    return this.#now;
  }

  /** Number of events executed. */
  get executedCount(): number {
    return this.#executedCount;
  }

  /** When the next event is due, if there is one. */
  get nextDueTime(): number | undefined {
    return this.#peekFirst()?.time;
  }

  scheduleAt<A, B>(
    time: number,
    label: string,
    callback: (firstArg: A, secondArg: B) => void,
    firstArg?: A,
    secondArg?: B,
  ): SimEvent {
    const event = createEvent(label, callback as SimEvent['callback'], firstArg, secondArg);
    this.scheduleEvent(time, event);
    return event;
  }

  /** Like `scheduleAt`, but takes an existing event object. An event may be reused after it has run. */
  scheduleEvent(time: number, event: SimEvent): void {
    const due = time > this.#now ? time : this.#now;
    event.time = due;
    if (due >= this.#heapCutoffTime) {
      this.#laterEvents.add(event);
      return;
    }
    const end = this.#sentinel;
    let behind = end.next!;
    while (behind !== end && behind.time <= due) behind = behind.next!;
    insertBefore(event, behind);
    if (++this.#listLength > MAX_LIST_LENGTH) this.#spillToHeap();
  }

  /** Cancels an event, unless it has already run. */
  cancel(event: SimEvent): void {
    if (event.callback === undefined) return;
    event.callback = undefined;
    if (event.next === undefined) this.#laterEvents.onCancel();
    else this.#remove(event);
  }

  scheduleAfter(delay: number, label: string, callback: () => void): SimEvent {
    return this.scheduleAt(this.#now + delay, label, callback);
  }

  /** Runs the next event if it is due no later than `until`. Returns whether an event ran. */
  step(until = Infinity): boolean {
    const next = this.#peekFirst();
    if (next === undefined || next.time > until) return false;
    this.#remove(next);
    const { callback } = next;
    next.callback = undefined;
    this.#now = next.time;
    this.#executedCount++;
    this.#trace?.(`${next.time} event ${next.label}`);
    callback!(next.firstArg, next.secondArg);
    return true;
  }

  /** Runs all events due in the next `duration` ms. */
  run(duration: number): void {
    const end = this.#now + duration;
    while (this.step(end));
    this.#now = end;
  }

  #peekFirst(): SimEvent | undefined {
    if (this.#listLength === 0) this.#refillFromHeap();
    return this.#listLength === 0 ? undefined : this.#sentinel.next;
  }

  #remove(event: SimEvent): void {
    const { next, previous } = event;
    previous!.next = next;
    next!.previous = previous;
    event.next = undefined;
    event.previous = undefined;
    this.#listLength--;
  }

  /** Moves the later half of the list to the heap. */
  #spillToHeap(): void {
    while (this.#listLength > MAX_LIST_LENGTH / 2) {
      const last = this.#sentinel.previous!;
      this.#remove(last);
      this.#laterEvents.addFirst(last);
    }
    this.#heapCutoffTime = this.#laterEvents.earliestTime;
  }

  /** Refills the empty list with the earliest events of the heap. */
  #refillFromHeap(): void {
    while (this.#listLength < MAX_LIST_LENGTH / 2) {
      const event = this.#laterEvents.takeEarliest();
      if (event === undefined) break;
      insertBefore(event, this.#sentinel);
      this.#listLength++;
    }
    this.#heapCutoffTime = this.#laterEvents.earliestTime;
  }
}

/** Inserts `event` into the list before `next`. */
function insertBefore(event: SimEvent, next: SimEvent): void {
  const previous = next.previous!;
  event.previous = previous;
  event.next = next;
  previous.next = event;
  next.previous = event;
}
