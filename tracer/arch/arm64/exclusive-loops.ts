/**
 * Finds the instructions of *exclusive loops*, which must not get a breakpoint:
 *
 *   1: ldxr w1, [x0]; add w1, w1, 1; stxr w2, w1, [x0]; cbnz w2, 1b
 *
 * The store fails if the thread has entered the kernel since the load. With a breakpoint between the two, the loop would never
 * end. An interrupt also makes the store fail, so a breakpoint on the way back to the load would be hit a varying number of times.
 */
import { branchDistance, controlFlowOf, ON_ZERO } from './branches.ts';
import { hasBit, matches, rd, rm } from './encoding.ts';
import type { Transfer } from './transfers.ts';

/** How far each half of a loop is followed. Compilers emit fewer than ten instructions. */
const MAX_PATH_INSTRUCTIONS = 32;

/** Takes the instructions of a function and their transfers, and returns indices. */
export function findExclusiveLoops(
  words: Int32Array,
  transfers: readonly (Transfer | undefined)[],
): ReadonlySet<number> {
  const found = new Set<number>();
  const isExclusive = (index: number): boolean => transfers[index]?.isExclusive === true;
  transfers.forEach((transfer, start) => {
    if (transfer?.isExclusive !== true) return;
    const status = transfer.isWrite ? rm(words[start]!) : undefined;
    const next = (index: number): number[] => (isExclusive(index) ? [] : successorsOf(words, index, status));
    const isOtherHalf = (index: number): boolean =>
      isExclusive(index) && transfers[index]!.isWrite !== transfer.isWrite;
    found.add(start);
    for (const index of findPaths(start + 1, next, isOtherHalf)) found.add(index);
  });
  return found;
}

/** After a store, `status` is the register that reports its failure. The branch for success is not followed. */
function successorsOf(words: Int32Array, index: number, status: number | undefined): number[] {
  const word = words[index] ?? 0;
  const flow = controlFlowOf(word);
  const distance = branchDistance(word);
  if (flow === 'next') return [index + 1];
  if (flow === 'call' || distance === undefined) return [];
  if (matches(word, ON_ZERO) && rd(word) === status) return [index + (hasBit(word, 24) ? distance : 1)];
  return flow === 'jump' ? [index + distance] : [index + 1, index + distance];
}

/** Returns the instructions on the short paths from `start` to a goal. */
function findPaths(
  start: number,
  next: (index: number) => number[],
  isGoal: (index: number) => boolean,
): ReadonlySet<number> {
  const depths = new Map([[start, 0]]);
  const predecessors = new Map<number, number[]>();
  for (const [index, depth] of depths) {
    for (const successor of depth < MAX_PATH_INSTRUCTIONS ? next(index) : []) {
      if (!depths.has(successor)) depths.set(successor, depth + 1);
      predecessors.getOrInsert(successor, []).push(index);
    }
  }
  const onPath = new Set([...depths.keys()].filter(isGoal));
  for (const index of onPath)
    for (const predecessor of predecessors.get(index) ?? []) onPath.add(predecessor);
  return onPath;
}
