/** A scheduled simulation event. */
export interface SimEvent {
  /** Description for the trace. */
  readonly label: string;
  /** The callback. Undefined once the event has run or been cancelled. */
  callback: ((firstArg: unknown, secondArg: unknown) => void) | undefined;
  /** Arguments for `callback`. Storing them is cheaper than allocating a closure. */
  readonly firstArg: unknown;
  readonly secondArg: unknown;
  /** Managed by the queue: the due time, and the event's neighbours while it is in the list. */
  time: number;
  next: SimEvent | undefined;
  previous: SimEvent | undefined;
}

export function createEvent(
  label: string,
  callback: SimEvent['callback'],
  firstArg: unknown,
  secondArg: unknown,
): SimEvent {
  return { label, callback, firstArg, secondArg, time: NaN, next: undefined, previous: undefined };
}
