/** Classifies a set element by when reads did and did not contain it. See `set-full.ts` for the terms. */
import type { Success } from './element-proofs.ts';

/** The index and time (ns) of an op in the history. */
export type OpPosition = { readonly index: number; readonly time: number };

export interface ElementTimeline {
  known: OpPosition | undefined;
  /** The first read that contains the element. */
  firstSeen: Success | undefined;
  /** The invocations of the last read with the element and of the last read without it. */
  lastPresent: OpPosition | undefined;
  lastAbsent: OpPosition | undefined;
}

/** The classification of an element. `latency` is in ms. */
export type Outcome =
  | { readonly kind: 'stable' | 'stale' | 'lost'; readonly latency: number }
  | { readonly kind: 'never-read' };

const NS_PER_MS = 1e6;

export function emptyTimeline(): ElementTimeline {
  return { known: undefined, firstSeen: undefined, lastPresent: undefined, lastAbsent: undefined };
}

export function outcomeOf({ known, lastPresent, lastAbsent }: ElementTimeline): Outcome {
  if (!known) return { kind: 'never-read' };
  const missed = lastAbsent !== undefined && lastAbsent.index > known.index;
  if (lastPresent && lastPresent.index > (lastAbsent?.index ?? -1)) {
    return missed
      ? { kind: 'stale', latency: millisecondsBetween(known, lastAbsent) }
      : { kind: 'stable', latency: 0 };
  }
  return missed ? { kind: 'lost', latency: millisecondsBetween(known, lastPresent) } : { kind: 'never-read' };
}

function millisecondsBetween(opPosition: OpPosition, later: OpPosition | undefined): number {
  return later ? Math.max(0, later.time - opPosition.time) / NS_PER_MS : 0;
}
