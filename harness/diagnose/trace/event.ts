/** The events of a run, which `faultline trace` and the cluster view show. Each is also a line of `trace --json`. */

export const KINDS = ['op', 'fault', 'hold', 'log', 'event', 'message', 'status', 'mark', 'syscall'] as const;
export type Kind = (typeof KINDS)[number];
/** The others are listed only on request. */
export const DEFAULT_KINDS: readonly Kind[] = ['op', 'fault', 'hold', 'log', 'event'];

export interface TraceEvent {
  /** In ns since the start of the run, as in a history. */
  readonly time: number;
  readonly kind: Kind;
  /** The nodes that it concerns. Empty if it concerns all or none. */
  readonly nodes: readonly string[];
  readonly text: string;
  readonly step?: number;
  /** In the replay of a simulation, orders the events of one instant. For a message, it places the arrival. */
  readonly order?: number | undefined;
  /** Further fields depend on the kind. */
  readonly [field: string]: unknown;
}

/** Merges sources that are each in order of time. At equal times, an earlier source comes first. */
export function* mergeByTime(sources: readonly Iterable<TraceEvent>[]): Generator<TraceEvent> {
  const iterators = sources.map((source) => source[Symbol.iterator]());
  const heads = iterators.map((iterator) => iterator.next().value as TraceEvent | undefined);
  for (;;) {
    let first = -1;
    heads.forEach((head, index) => {
      if (head !== undefined && head.time < (heads[first]?.time ?? Infinity)) first = index;
    });
    if (first < 0) return;
    yield heads[first]!;
    heads[first] = iterators[first]!.next().value as TraceEvent | undefined;
  }
}
