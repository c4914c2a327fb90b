/** The proofs that a set or a queue has lost an element, or has returned one that it cannot hold. Operations are invocation indices. */
import type { Json } from '../../history/op.ts';
import { elementAnomaly, type Anomaly } from '../anomalies.ts';
import type { TrackedElement } from './set-elements.ts';

const MAX_NAMED_ELEMENTS = 3;
const MAX_NODES = 3;
const MAX_CITED_COPIES = 3;

/** An operation that succeeded. */
export interface Success {
  readonly invocationIndex: number;
  readonly completionIndex: number;
  readonly node?: string | undefined;
}

/** The lost writes that one node acknowledged: their number, the first and the last. */
export type AcknowledgedWrites = { readonly count: number; readonly first: number; readonly last: number };

/** What the verdict says: the number of such elements, and the one that it names. */
type Finding = { readonly count: number; readonly element: Json };

export type LossProof = Finding & {
  readonly class: 'lost' | 'stale';
  /** The first few elements. */
  readonly elements: readonly Json[];
  /** How many of the elements were acknowledged before `read` began. The others are known from an earlier read. */
  readonly acknowledged: number;
  readonly writes: readonly AcknowledgedWrites[];
  /** The read that lacks the elements, or the drain that has emptied the queue. Of stale elements, it lacks `element`. */
  readonly read: number;
  /** The first read that returned the first element that was not acknowledged, or else `element`. */
  readonly witness: { readonly element: Json; readonly read: number } | null;
  /** For a queue: the missing copies of all elements, and how many of them dequeues of unknown outcome may have taken. */
  readonly copies?: { readonly missing: number; readonly excused: number };
};

export type SourceProof = Finding & {
  readonly class: 'unexpected' | 'phantom' | 'early' | 'refused';
  /** The operation that returned `element`. */
  readonly read: number;
  /** The number of writes that had begun when `read` completed. All of them failed. */
  readonly failures: number;
  /** The first of those, or else the first later write. */
  readonly write: number | null;
};

export type DuplicateProof = Finding & {
  readonly class: 'duplicated';
  readonly times: number;
  /** The first few operations that returned `element`, and the last. */
  readonly reads: readonly number[];
  /** For a queue: the enqueues that can have taken effect by the last of `reads`. */
  readonly writes?: { readonly count: number; readonly first: readonly number[] };
};

export type ElementProof = LossProof | SourceProof | DuplicateProof;

export type ElementProofs = {
  /** One for each anomaly of the object, in the same order. */
  readonly proofs?: readonly ElementProof[];
};

export const anomalyOfProof = (proof: ElementProof): Anomaly =>
  elementAnomaly(proof.class, proof.count, proof.element);

interface MissingElement {
  readonly element: Json;
  readonly write: Success | undefined;
  /** The first read that returned it. */
  readonly seen?: Success | undefined;
}

export function proveLoss(lost: readonly MissingElement[], read: number): LossProof {
  const isEarlier = (one: Success | undefined): one is Success =>
    one !== undefined && one.completionIndex < read;
  const writes = lost.map(({ write }) => write).filter(isEarlier);
  const { element, seen } = lost.find(({ write }) => !isEarlier(write)) ?? lost[0]!;
  return {
    class: 'lost',
    count: lost.length,
    element: lost[0]!.element,
    elements: lost.slice(0, MAX_NAMED_ELEMENTS).map(({ element }) => element),
    acknowledged: writes.length,
    writes: groupByNode(writes),
    read,
    witness: isEarlier(seen) ? { element, read: seen.invocationIndex } : null,
  };
}

/** Returns the writes of the first few nodes. */
export function groupByNode(writes: readonly Success[]): readonly AcknowledgedWrites[] {
  const groups = new Map<string | undefined, AcknowledgedWrites>();
  for (const { node, invocationIndex: last } of writes.toSorted(
    (a, b) => a.completionIndex - b.completionIndex,
  )) {
    const { count = 0, first = last } = groups.get(node) ?? {};
    groups.set(node, { count: count + 1, first, last });
  }
  return [...groups.values()].slice(0, MAX_NODES);
}

/** Proves that no write can have put `element` there before `read` completed. */
export function proveNoSource(
  name: SourceProof['class'],
  count: number,
  { value, adds }: TrackedElement,
  read: Success,
): SourceProof {
  const failed = adds.filter(({ invocationIndex }) => invocationIndex < read.completionIndex);
  const write = failed[0] ?? adds.find(({ hasFailed }) => !hasFailed) ?? adds[0];
  return {
    class: name,
    count,
    element: value,
    read: read.invocationIndex,
    failures: failed.length,
    write: write?.invocationIndex ?? null,
  };
}

/** Cites the dequeues up to the one at which they most outnumber the enqueues that may have taken effect. */
export function proveExcessDequeues(
  count: number,
  { value, adds }: TrackedElement,
  dequeues: readonly Success[],
): DuplicateProof {
  const enqueues = adds.flatMap(({ hasFailed, invocationIndex }) => (hasFailed ? [] : [invocationIndex]));
  let worst = { times: 0, sources: 0 };
  let sources = 0;
  for (const [place, { completionIndex }] of dequeues.entries()) {
    while ((enqueues[sources] ?? Infinity) < completionIndex) sources++;
    if (place + 1 - sources >= worst.times - worst.sources) worst = { times: place + 1, sources };
  }

  const cited = [
    ...dequeues.slice(0, Math.min(worst.times, MAX_CITED_COPIES) - 1),
    dequeues[worst.times - 1]!,
  ];
  return {
    class: 'duplicated',
    count,
    element: value,
    times: worst.times,
    reads: [...new Set(cited.map(({ invocationIndex }) => invocationIndex))],
    writes: { count: worst.sources, first: enqueues.slice(0, Math.min(worst.sources, MAX_CITED_COPIES)) },
  };
}
