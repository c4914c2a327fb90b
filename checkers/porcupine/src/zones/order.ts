/**
 * Orders the blocks (groups of operations that must be contiguous in a linearization), following Gibbons & Korach
 * ("Testing shared memories", 1997). An order exists unless two forward blocks overlap or a backward block lies inside
 * a forward block.
 *
 * Each block begins as late as possible. A forward block begins at its first return. A backward block is placed at its
 * first return or, if that time is inside a forward block, just before the forward block. `blocks.ts` defines these
 * terms.
 */
import type { ScratchArena } from '../structures/scratch.ts';
import type { Blocks } from './blocks.ts';
import { sortByTime } from '../structures/by-time.ts';
import type { Violation } from './evidence.ts';

export interface Order {
  /** All blocks but the initial one. */
  readonly blocks: Int32Array;
  /** The latest time at which each block can begin, given that all later blocks begin at their latest times. */
  readonly latestStarts: Float64Array;
}

export function orderBlocks(blocks: Blocks, scratch: ScratchArena): Order | Violation {
  const { first, last } = blocks;
  const count = first.length;
  const isForward = (b: number): boolean => first[b]! < last[b]!;
  for (let b = 1; b < count; b++) if (first[b]! < last[0]!) return blocks.conflict(0, b);

  const end = scratch.rawFloat64(count);
  for (let b = 0; b < count; b++) end[b] = Math.max(first[b]!, last[b]!);
  const ascending = scratch.rawInt32(count - 1);
  for (let i = 0; i < ascending.length; i++) ascending[i] = i + 1;
  sortByTime(ascending, end);
  orderForwardBlocksFirst(ascending, end, isForward);

  // Process the blocks from last to first.
  const due = scratch.float64(count);
  let begin = Infinity;
  let covering = 0;
  for (let i = ascending.length - 1; i >= 0; i--) {
    const b = ascending[i]!;
    due[b] = Math.min(first[b]!, begin);
    if (isForward(b) ? last[b]! > begin : first[b]! > begin && last[b]! > begin)
      return blocks.conflict(covering, b);
    if (isForward(b)) {
      begin = first[b]!;
      covering = b;
    }
  }
  return { blocks: ascending, latestStarts: due };
}

/** Puts forward blocks before backward blocks with the same end time, because such a backward block is not inside. */
function orderForwardBlocksFirst(
  ascending: Int32Array,
  end: Float64Array,
  isForward: (b: number) => boolean,
): void {
  for (let i = 1; i < ascending.length; i++) {
    const b = ascending[i]!;
    if (end[b] !== end[ascending[i - 1]!] || !isForward(b)) continue;
    let hole = i;
    while (hole > 0 && end[ascending[hole - 1]!] === end[b] && !isForward(ascending[hole - 1]!)) {
      ascending[hole] = ascending[hole - 1]!;
      hole--;
    }
    ascending[hole] = b;
  }
}
