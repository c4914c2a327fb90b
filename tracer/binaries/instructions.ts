/** Decodes one function, and determines which of its bytes are certain to be instructions. */
import type { Instruction } from '../arch/architecture.ts';
import type { ElfFile, Range } from './elf.ts';

/** Returns undefined if the function does not decode to its exact end, or if it branches into an instruction. */
export function decodeFunctionInstructions(file: ElfFile, func: Range): Instruction[] | undefined {
  const { start, end } = func;
  const instructions = file.arch.code.decode(
    file.bytesAt(start),
    start,
    end - start,
    file.hasFixedLoadAddress,
  );
  return instructions && markReachableInstructions(instructions, func) ? instructions : undefined;
}

/**
 * Follows the branches from the entry. What they do not reach may be data, but also padding or an exception handler.
 * Returns false if the instructions cannot be trusted.
 */
function markReachableInstructions(instructions: readonly Instruction[], { start, end }: Range): boolean {
  const pending = [0];
  let hasJumpTable = false;
  for (let from = pending.pop(); from !== undefined; from = pending.pop()) {
    for (let index = from; instructions[index]?.isReached === false; index++) {
      const instruction = instructions[index]!;
      const { flow, target } = instruction;
      instruction.isReached = true;
      if (target !== undefined && target > start && target < end) {
        const found = findInstructionIndex(instructions, target);
        // A call within a function is a way to obtain the address of the data that follows it.
        if (found < 0 || flow === 'call') return false;
        pending.push(found);
      }
      if (flow === 'jump' && target === undefined && instruction.base !== 'pc' && !hasJumpTable) {
        // The cases of a `switch` are known only to its table, so any instruction may be one.
        hasJumpTable = true;
        for (let other = instructions.length - 1; other > 0; other--) pending.push(other);
      }
      if (flow === 'jump' || flow === 'stop') break;
    }
  }
  return true;
}

function findInstructionIndex(instructions: readonly Instruction[], address: number): number {
  let low = 0;
  let high = instructions.length - 1;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (instructions[middle]!.address < address) low = middle + 1;
    else high = middle;
  }
  return instructions[low]!.address === address ? low : -1;
}
