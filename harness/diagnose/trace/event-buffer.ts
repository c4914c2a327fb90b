/** Collects events in bounded memory. When it is full, it keeps the details nearest to one time, and the outline of the rest. */
import type { TraceEvent } from './event.ts';
import { changesRole, isStatus } from './states.ts';

const MAX_DETAILS = 900_000;

const isDetail = (event: TraceEvent): boolean =>
  isStatus(event) ? !changesRole(event) : event.kind !== 'fault' && event.kind !== 'event';

export class EventBuffer {
  readonly #focus: number;
  readonly #limit: number;
  #events: TraceEvent[] = [];
  #detailCount = 0;
  #radius = Infinity;

  /** `focus` is in ns. */
  constructor(focus: number, limit = MAX_DETAILS) {
    this.#focus = focus;
    this.#limit = limit;
  }

  /** The span of time from which no event was dropped, in ns. Undefined if none was. */
  get completeSpan(): readonly [from: number, until: number] | undefined {
    if (this.#radius === Infinity) return undefined;
    return [Math.max(0, this.#focus - this.#radius), this.#focus + this.#radius];
  }

  push(event: TraceEvent): void {
    if (!this.#isKept(event)) return;
    this.#events.push(event);
    if (!isDetail(event) || ++this.#detailCount <= this.#limit) return;
    const distances = Float64Array.from(this.#events.filter(isDetail), ({ time }) =>
      Math.abs(time - this.#focus),
    );
    this.#detailCount = Math.floor(this.#limit * 0.75);
    this.#radius = distances.sort()[this.#detailCount]!;
    this.#events = this.#events.filter((kept) => this.#isKept(kept));
  }

  /** Events of one instant keep their `order`, or else the order in which they were added. */
  sorted(): readonly TraceEvent[] {
    return this.#events.sort((a, b) => a.time - b.time || (a.order ?? 0) - (b.order ?? 0));
  }

  #isKept(event: TraceEvent): boolean {
    return Math.abs(event.time - this.#focus) < this.#radius || !isDetail(event);
  }
}
