/**
 * Builds a linearization from ordered versions (states of the object; see `versions.ts`). The operation that produced a
 * version comes first. The operations that observed the version, and the no-ops and failed cas operations assigned to
 * it (`slots.ts`), follow in an order consistent with real time.
 */
import { NONE } from '../structures/kinds.ts';
import type { ScratchArena } from '../structures/scratch.ts';
import type { PartitionFacts } from './failed-cas.ts';
import type { Slots } from './slots.ts';

type OrderedPartition = Pick<PartitionFacts<unknown, unknown, unknown>, 'versions' | 'evidence'> & {
  readonly history: { readonly scratch: ScratchArena };
};

/**
 * Returns the positions of the operations in linearization order, omitting unneeded operations of unknown outcome. The
 * result is a new array, not scratch memory.
 */
export function rowLinearizationOf(
  { versions, evidence, history: { scratch } }: OrderedPartition,
  { versions: inOrder, slotOf }: Slots,
): Int32Array {
  const { producer } = versions;
  const { versionOf } = evidence;
  const slots = inOrder.length;
  const slotOfVersion = scratch.int32(producer.length);
  for (let slot = 0; slot < slots; slot++) slotOfVersion[inOrder[slot]!] = slot;
  // The operations that produce a state are counted separately: every state except the initial one has exactly one.
  const slotOfOther = (i: number): number => {
    const version = versionOf[i]!;
    if (version === NONE) return slotOf[i]!;
    return producer[version] === i ? NONE : slotOfVersion[version]!;
  };
  const start = scratch.int32(slots + 1);
  for (let slot = 1; slot < slots; slot++) start[slot + 1] = 1;
  for (let i = 0; i < versionOf.length; i++) {
    const slot = slotOfOther(i);
    if (slot !== NONE) start[slot + 1]!++;
  }
  for (let slot = 0; slot < slots; slot++) start[slot + 1]! += start[slot]!;
  const order = new Int32Array(start[slots]!);
  for (let slot = 1; slot < slots; slot++) order[start[slot]!++] = producer[inOrder[slot]!]!;
  for (let i = 0; i < versionOf.length; i++) {
    const slot = slotOfOther(i);
    if (slot !== NONE) order[start[slot]!++] = i;
  }
  return order;
}
