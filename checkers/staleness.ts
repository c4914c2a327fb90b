/** Counts stale reads and words the result. A replica may lag further than any read shows, so every age is a lower bound. */
import type { Op } from '../history/op.ts';
import { formatWithCommas, plural } from '../history/wording.ts';

export type Staleness = {
  readonly reads: number;
  readonly staleReads: number;
  /** For how long the stalest read had been out of date when it began, in ns. Null if the history has no times. */
  readonly stalest: number | null;
};

/** No client records ops faster than this. Times that are closer are positions, or are in a coarser unit. */
const MIN_NS_PER_OP = 50;

/** Whether the times between two ops can be nanoseconds. */
export function hasRealTimes(first: Pick<Op, 'index' | 'time'>, last: Pick<Op, 'index' | 'time'>): boolean {
  return last.time - first.time >= MIN_NS_PER_OP * (last.index - first.index);
}

/** Formats nanoseconds, rounded down so that a lower bound remains one. */
export function formatAge(ns: number): string {
  if (ns >= 1e9) return `${Math.floor(ns / 1e7) / 100} s`;
  return `${ns >= 1e7 ? Math.floor(ns / 1e6) : Math.floor(ns / 1e3) / 1e3} ms`;
}

export function describeStaleness({ reads, staleReads, stalest }: Staleness): string {
  if (staleReads === 0) return 'no read was found to be stale';

  const count = `${formatWithCommas(staleReads)} of ${plural(reads, 'read')} ${staleReads === 1 ? 'was' : 'were'} stale`;
  if (stalest === null || stalest < 1e3) return count;
  return `${count}, ${staleReads === 1 ? '' : 'the stalest '}by at least ${formatAge(stalest)}`;
}
