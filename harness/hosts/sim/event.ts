/** A scheduled simulation event. */
export interface SimEvent {
  /** Description for the trace. */
  readonly label: string;
  /** The callback. Undefined once the event has run or been cancelled. */
  happen: ((given: unknown, more: unknown) => void) | undefined;
  /** Arguments for `happen`. Storing them is cheaper than allocating a closure. */
  readonly given: unknown;
  readonly more: unknown;
  /** Managed by the queue: the due time, and the event's neighbours while it is in the list. */
  time: number;
  next: SimEvent | undefined;
  previous: SimEvent | undefined;
}

export function eventOf(label: string, happen: SimEvent['happen'], given: unknown, more: unknown): SimEvent {
  return { label, happen, given, more, time: NaN, next: undefined, previous: undefined };
}
