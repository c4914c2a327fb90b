/** Finds the `syscall` instructions of a binary that can get a detour (`calls/in-process/`). */
import type { Instruction } from '../arch/architecture.ts';
import { arch } from '../arch/index.ts';
import { createCodeSearch, decodeFunctionsAt } from './code-search.ts';
import type { ElfFile, Segment } from './elf.ts';

/** The smallest size of a page. A larger one only leaves more space. */
const PAGE_BYTES = 4096;
const MAX_MOVED_BYTES = 32;

export interface CallSite {
  /** The position of the `syscall` instruction in the file. */
  readonly offset: number;
  /** The instructions before it that can be moved, in hex. */
  readonly instructions: string;
  /** The unused bytes between the end of the segment and the end of its page. */
  readonly spaceOffset: number;
  readonly spaceBytes: number;
}

export const readCallSites = createCodeSearch('calls', (file, code): CallSite[] =>
  code.flatMap((segment) => findCallSites(file, segment)),
);

function findCallSites(file: ElfFile, segment: Segment): CallSite[] {
  const bytes = file.bytesOf(segment);
  const pageEnd = Math.ceil(segment.end / PAGE_BYTES) * PAGE_BYTES;
  if (file.segments.some(({ start }) => start >= segment.end && start < pageEnd)) return [];
  const candidates = new Set<number>();
  for (let at = 0; (at = bytes.indexOf(arch.syscallInstruction, at)) >= 0; at++)
    candidates.add(segment.start + at);
  return decodeFunctionsAt(file, [...candidates]).flatMap((instructions) =>
    instructions.flatMap(({ address, isReached }, index) => {
      const from = isReached && candidates.has(address) ? startOfMovedCode(instructions, index) : undefined;
      if (from === undefined) return [];
      return {
        offset: address - segment.start + segment.offset,
        instructions: bytes.toString('hex', from - segment.start, address - segment.start),
        spaceOffset: segment.end - segment.start + segment.offset,
        spaceBytes: pageEnd - segment.end,
      };
    }),
  );
}

/** Returns the last address before instruction `call` at which a jump overwrites nothing that a branch leads to. */
function startOfMovedCode(instructions: readonly Instruction[], call: number): number | undefined {
  const end = instructions[call]!.address;
  // Tables, exception handlers and the function's cold part can lead anywhere.
  const first = instructions[0]!.address;
  const last = instructions.at(-1)!.address;
  const hasUnknownTargets = instructions.some(({ flow, target }) =>
    flow === 'jump' ? target === undefined : flow === 'branch' && (target! < first || target! > last),
  );
  for (let index = call - 1; index >= 0 && isMovable(instructions[index]!); index--) {
    const { address } = instructions[index]!;
    const jumpEnd = address + arch.inProcess!.jumpBytes;
    if (end - address > MAX_MOVED_BYTES) break;
    if (instructions[index + 1]!.address >= jumpEnd) return address;
    const isEntered = instructions.some(({ target = 0 }) => address < target && target < jumpEnd);
    if (jumpEnd <= end && !hasUnknownTargets && !isEntered) return address;
  }
  return undefined;
}

/** Whether the instruction does the same at any address, and accesses no memory that could fault. */
function isMovable({ flow, base, operand, isSteppable, isReached }: Instruction): boolean {
  const isLocal = operand === undefined && (base === 'none' || base === 'stack');
  return flow === 'next' && isLocal && isSteppable && isReached;
}
