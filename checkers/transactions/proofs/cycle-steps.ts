/** Turns the edges of a cycle in the dependency graph into as few steps between transactions as possible. */
import type { Dependencies } from '../lists/dependencies.ts';
import type { VersionOrder } from '../lists/edges.ts';
import {
  AUXILIARY_EDGE,
  READ_WRITE,
  SESSION_EDGE,
  findEdgeSource,
  WRITE_READ,
  WRITE_WRITE,
} from '../graph.ts';
import type { Recording } from '../recording.ts';

export interface CycleStep {
  readonly from: number;
  readonly to: number;
  /** The kind of edge, as in `graph.ts`. */
  readonly kind: number;
  /** The element and key that cause the dependency, or -1. */
  readonly element: number;
  readonly key: number;
}

/** Returns whether the step is an anti-dependency: `from` read a key without an append of `to`. */
export function isAntiDependency({ kind }: Pick<CycleStep, 'kind'>): boolean {
  return (kind & (READ_WRITE | AUXILIARY_EDGE)) !== 0;
}

/** A path through auxiliary nodes (gates and points in time) becomes a single step. */
export function edgesToCycleSteps(
  recording: Recording,
  { graph }: Dependencies,
  edges: readonly number[],
): CycleStep[] {
  const { length, elementKeys } = recording;
  const rows = graph.edgeOffsets();
  const sources = edges.map((place) => findEdgeSource(rows, place));
  // Start at a transaction, so that no step is split.
  const start = Math.max(
    0,
    sources.findIndex((node) => node < length),
  );
  const steps: CycleStep[] = [];
  let openStep: CycleStep | undefined;
  for (let at = 0; at < edges.length; at++) {
    const place = edges[(start + at) % edges.length]!;
    const from = sources[(start + at) % edges.length]!;
    const element = graph.edgeElementAt(place);
    openStep ??= { from, to: from, kind: graph.edgeKindAt(place), element, key: -1 };
    if (graph.edgeTargetAt(place) >= length) continue;
    steps.push({
      ...openStep,
      to: graph.edgeTargetAt(place),
      key: element < 0 ? -1 : elementKeys.at(element),
    });
    openStep = undefined;
  }
  return steps;
}

/** Merges consecutive steps on one key or in one session. */
export function mergeSteps(
  recording: Recording,
  { versionOrders }: Dependencies,
  steps: readonly CycleStep[],
): readonly CycleStep[] {
  const all = [...steps];
  const areMisses = (one: CycleStep, next: CycleStep): boolean =>
    isAntiDependency(one) && isAntiDependency(next);
  const isAdjacent = steps.some((step, at) => areMisses(step, steps[(at + 1) % steps.length]!));
  for (let at = 0; at + 1 < all.length && all.length > 2;) {
    const step = mergeTwoSteps(recording, versionOrders, all[at]!, all[at + 1]!);
    // Do not merge if that would make two anti-dependencies adjacent: snapshot isolation allows such a cycle, so it
    // would no longer prove a violation.
    if (step === undefined || (!isAdjacent && areMisses(step, all[(at + 2) % all.length]!))) at++;
    else all.splice(at, 2, step);
  }
  return all;
}

function mergeTwoSteps(
  { writers }: Recording,
  lines: readonly VersionOrder[],
  one: CycleStep,
  next: CycleStep,
): CycleStep | undefined {
  if (one.kind === SESSION_EDGE && next.kind === SESSION_EDGE) return { ...one, to: next.to };
  if (one.key < 0 || one.key !== next.key) return undefined;
  const { elements, unreadWriters } = lines[one.key]!;
  if (next.kind === WRITE_READ && one.kind === WRITE_WRITE) {
    // A read that contains an element also contains all elements that were appended before it.
    const element = elements.findLast((element) => writers.at(element) === one.from)!;
    return { ...next, from: one.from, element };
  }
  if (next.kind !== WRITE_WRITE || !(one.kind === WRITE_WRITE || isAntiDependency(one))) return undefined;
  const start = elements.findIndex((element) => writers.at(element) === one.from);
  const end = elements.findLastIndex((element) => writers.at(element) === next.to);
  // In a write cycle, the middle transaction's appends may come both before and after those of the other two.
  if (one.kind === WRITE_WRITE && end <= start && !unreadWriters.includes(next.to)) return undefined;
  // A read that lacks an element also lacks all elements that were appended after it.
  const element = elements.find((element) => writers.at(element) === next.to) ?? -1;
  return { ...one, to: next.to, element };
}
