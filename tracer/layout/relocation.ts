/**
 * Undoes address space randomization where the machine refuses to turn it off, as Docker does. Before a new program's
 * first instruction, the tracer moves its mappings to where the kernel puts them without randomization.
 */
import { readFileSync } from 'node:fs';
import { arch } from '../arch/index.ts';
import { syscallNumber } from '../client/syscall-names.ts';
import { DATA_OFFSETS, SHARED_ADDRESS } from '../kernel/clock-page.ts';
import { throwIfError } from '../kernel/libc.ts';
import { mappingsOf, type Mapping } from '../kernel/maps.ts';
import { encodeInts, encodeLongs, readLong } from '../kernel/memory.ts';
import { ADDRESS_LIMIT, alignDown, PAGE_BYTES } from '../kernel/pages.ts';
import { REGISTER } from '../kernel/tracee.ts';
import type { Clock } from '../world/clock.ts';
import type { Thread } from '../world/thread.ts';
import { statFields } from '../../platform/os/process-table.ts';
import { highestGap, LAYOUT, MREMAP } from './placement.ts';

const AT = {
  headers: 3,
  headerCount: 5,
  base: 7,
  entry: 9,
  platform: 15,
  random: 25,
  name: 31,
  vdso: 33,
} as const;
const POINTER_KEYS: readonly number[] = [
  AT.headers,
  AT.base,
  AT.entry,
  AT.platform,
  AT.random,
  AT.name,
  AT.vdso,
];
const PR_SET_MM = 35;
const PR_SET_MM_MAP = 14;
const MM_MAP_SIZE = 104;
const PROGRAM_HEADER = { size: 56, alignment: 48, load: 1 } as const;
/** Indices in the result of `statFields`: the bounds of code and data, and of the arguments and the environment. */
const STAT = { program: [23, 24, 42, 43], strings: [45, 46, 47, 48] } as const;
/** A free range, through which mappings move if their old and new places overlap. */
const DETOUR = ADDRESS_LIMIT / 4;
/** Only a position-independent program lies above this address. */
const FIXED_PROGRAMS_END = ADDRESS_LIMIT / 128;

let isVdsoSealed: boolean | undefined;

/** Mappings that move together. */
interface Block {
  readonly mappings: readonly Mapping[];
  readonly start: number;
  readonly end: number;
  readonly target: number;
}

/** Call after `exec`, once the shared pages are mapped. Leaves the program as it is if the kernel lacks PR_SET_MM_MAP. */
export function relocate(thread: Thread, clock: Clock, auxiliary: ReadonlyMap<number, number>): void {
  const { memory, tid } = thread;
  const instruction = SHARED_ADDRESS + DATA_OFFSETS.passedDescriptor;
  memory.write(instruction, arch.syscallInstruction);
  const call = (name: string, ...args: number[]): number =>
    thread.inject(instruction, syscallNumber(name), args);
  const { blocks, stack, heap } = planLayout(thread, auxiliary);
  const fields = statFields(`/proc/${tid}/stat`).map(Number);
  const sp = thread.register(REGISTER.sp);
  const strings = fields[STAT.strings[0]]!;
  const platform = auxiliary.get(AT.platform)!;
  // The kernel also leaves a random gap between the strings and the tables below them.
  const tablesEnd = platform + memory.readString(platform).length + 1;
  const gap = alignDown(strings, 16) - tablesEnd;
  const moved = (address: number): number => {
    const block =
      blocks.find(({ mappings }) => mappings.some(({ start, end }) => address >= start && address < end)) ??
      blocks.find(({ start, end }) => address >= start && address <= end);
    const shift = block === undefined ? 0 : block.target - block.start;
    return address + shift + (block === stack && address < tablesEnd ? gap : 0);
  };

  const vector = readFileSync(`/proc/${tid}/auxv`);
  for (let at = 0; at < vector.length; at += 16)
    if (POINTER_KEYS.includes(readLong(vector, at)))
      encodeLongs(moved(readLong(vector, at + 8))).copy(vector, at + 8);
  const bounds = (indices: readonly number[]): number[] => indices.map((index) => moved(fields[index]!));
  const description = Buffer.concat([
    encodeLongs(
      ...bounds(STAT.program),
      heap,
      heap,
      moved(sp),
      ...bounds(STAT.strings),
      clock.placeInSharedPage(vector, MM_MAP_SIZE),
    ),
    encodeInts(vector.length, -1),
  ]);
  if (call('prctl', PR_SET_MM, PR_SET_MM_MAP, clock.placeInSharedPage(description), MM_MAP_SIZE) < 0) return;

  // The tables are the number of arguments, two lists of pointers that end with 0, and the auxiliary vector.
  const tables = memory.read(sp, tablesEnd - sp);
  let at = 8;
  for (let ends = 0; ends < 2; at += 8) {
    if (readLong(tables, at) === 0) ends++;
    else encodeLongs(moved(readLong(tables, at))).copy(tables, at);
  }
  vector.copy(tables, at);
  memory.write(sp - PAGE_BYTES, Buffer.concat([Buffer.alloc(PAGE_BYTES + gap), tables]));
  moveBlocks(blocks, (from, length, to) =>
    call('mremap', from, length, length, MREMAP.mayMove | MREMAP.fixed, to),
  );
  thread.setRegister(REGISTER.sp, moved(sp));
  thread.setRegister(REGISTER.pc, moved(thread.register(REGISTER.pc)));
  thread.storeRegisters();
}

function planLayout(
  thread: Thread,
  auxiliary: ReadonlyMap<number, number>,
): { blocks: Block[]; stack: Block; heap: number } {
  const { stackTop, mappingsTop, programBase } = LAYOUT;
  const all = mappingsOf(thread.tid).filter(({ start }) => start !== SHARED_ADDRESS);
  const block = (
    mappings: readonly Mapping[],
    targetOf: (length: number, start: number) => number,
  ): Block => {
    const start = mappings[0]!.start;
    const end = mappings.at(-1)!.end;
    return { mappings, start, end, target: targetOf(end - start, start) };
  };
  // The part of a file's data that starts as zeros follows it without a name.
  const fileAt = (address: number): Mapping[] => {
    const { path } = all.find(({ start, end }) => address >= start && address < end)!;
    return all.filter(
      (one, index) => one.path === path || (one.path === '' && all[index - 1]?.path === path),
    );
  };
  const loaderAddress = auxiliary.get(AT.base)!;
  const programMappings = fileAt(auxiliary.get(AT.entry)!);
  const isFixed = programMappings[0]!.start < FIXED_PROGRAMS_END;
  const alignment = alignmentOf(thread, auxiliary);
  const program = block(programMappings, (length, start) =>
    isFixed ? start : alignDown(loaderAddress === 0 ? mappingsTop - length : programBase, alignment),
  );
  const loader = loaderAddress === 0 ? [] : [block(fileAt(loaderAddress), (length) => mappingsTop - length)];
  // If the loader's segments are aligned for larger pages, the vDSO fits between them.
  const occupied = [program, ...loader].flatMap(({ mappings, start, target }) =>
    mappings.map((one) => ({ start: one.start - start + target, end: one.end - start + target })),
  );
  const vdso = block(
    all.filter(({ path }) => /^\[(vvar|vdso)/.test(path)),
    (length) => highestGap(occupied, length) ?? occupied[0]!.start - length,
  );
  const stack = block(
    all.filter(({ path }) => path === '[stack]'),
    (length) => stackTop - length,
  );
  const heap =
    isFixed || loaderAddress !== 0 ? program.target + program.end - program.start : programBase + PAGE_BYTES;
  // Some kernels seal the vDSO, which then stays where it is.
  isVdsoSealed ??= /\[vdso\]\n(?:(?!VmFlags).*\n)*VmFlags:.* sl\b/.test(
    readFileSync(`/proc/${thread.tid}/smaps`, 'latin1'),
  );
  return { blocks: [program, ...loader, ...(isVdsoSealed ? [] : [vdso]), stack], stack, heap };
}

function alignmentOf({ memory }: Thread, auxiliary: ReadonlyMap<number, number>): number {
  const headers = memory.read(
    auxiliary.get(AT.headers)!,
    auxiliary.get(AT.headerCount)! * PROGRAM_HEADER.size,
  );
  let alignment = PAGE_BYTES;
  for (let at = 0; at + PROGRAM_HEADER.size <= headers.length; at += PROGRAM_HEADER.size)
    if (headers.readInt32LE(at) === PROGRAM_HEADER.load)
      alignment = Math.max(alignment, readLong(headers, at + PROGRAM_HEADER.alignment));
  return alignment;
}

function moveBlocks(
  all: readonly Block[],
  remap: (from: number, length: number, to: number) => number,
): void {
  const blocks = all.filter(({ start, target }) => start !== target);
  const move = ({ mappings, start }: Block, from: number, to: number): void => {
    for (const one of mappings)
      throwIfError(
        'moving a mapping',
        remap(from + one.start - start, one.end - one.start, to + one.start - start),
      );
  };
  const overlaps = blocks.some((one) =>
    blocks.some(({ start, end }) => one.target < end && start < one.target + one.end - one.start),
  );
  const places = blocks.map(({ start }, index) => (overlaps ? DETOUR + index * FIXED_PROGRAMS_END : start));
  for (const [index, block] of overlaps ? blocks.entries() : []) move(block, block.start, places[index]!);
  for (const [index, block] of blocks.entries()) move(block, places[index]!, block.target);
}
