/** Divides a function into *basic blocks*: runs of instructions that are entered only at their start. */
import type { Instruction } from '../arch/architecture.ts';

/** Indices into the instructions of a function. */
export interface Block {
  readonly first: number;
  /** The instruction whose breakpoint shows that the block has run. */
  readonly site: number;
  readonly end: number;
}

/**
 * Returns the blocks in order. `entry` is the first instruction after Go's stack check, or 0. The check belongs to the
 * first block, and the code that grows the stack to none, because it tells nothing about the program.
 */
export function findBasicBlocks(instructions: readonly Instruction[], entry: number): Block[] {
  const targetsIn = (from: number, to?: number): ReadonlySet<number | undefined> =>
    new Set(instructions.slice(from, to).map(({ flow, target }) => (flow === 'call' ? undefined : target)));
  const growth = targetsIn(0, entry);
  const targets = targetsIn(entry);
  const blocks: Block[] = [];
  for (let first = entry, end = first + 1; first < instructions.length; first = end++) {
    const { address, isReached, isPadding } = instructions[first]!;
    if (growth.has(address)) break;
    if (!isReached || (isPadding && first > entry && !targets.has(address))) continue;
    const continues = (next: Instruction | undefined): boolean =>
      next !== undefined && !targets.has(next.address) && !growth.has(next.address);
    while (fallsThrough(instructions[end - 1]!) && continues(instructions[end])) end++;
    let site = first;
    while (site < end && !instructions[site]!.isSteppable) site++;
    if (site < end) blocks.push({ first: first === entry ? 0 : first, site, end });
  }
  return blocks;
}

const fallsThrough = ({ flow }: Instruction): boolean => flow === 'next' || flow === 'call';
