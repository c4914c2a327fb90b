/**
 * Selects what an unwinder needs of a process, and nothing else: the addresses of code and frames on its stacks, the
 * loader's list of libraries, and their headers. Every other byte is zero, so the image holds none of the program's data.
 */
import { arch } from '../../arch/index.ts';
import { findRangeIndex, type Range } from '../../binaries/elf.ts';
import { isCode, type Mapping } from '../../kernel/maps.ts';
import { readLong, type Memory } from '../../kernel/memory.ts';
import { PAGE_BYTES } from '../../kernel/pages.ts';
import { libraryListRanges } from './library-list.ts';
import type { Segment } from './segments.ts';

const WORD_BYTES = 8;
/** Goroutines have their stacks in the heap, so the end of a mapping may be far away. */
const MAX_STACK_BYTES = 8 * 2 ** 20;
const HEADER_BYTES = 4096;
const EMPTY_PAGE = Buffer.alloc(PAGE_BYTES);

export class StackImage {
  readonly #memory: Memory;
  readonly #mappings: readonly Mapping[];
  readonly #pages = new Map<number, Buffer>();
  /** The stacks and the code. */
  readonly #targets: Range[];

  constructor(memory: Memory, mappings: readonly Mapping[], stackPointers: readonly number[]) {
    this.#memory = memory;
    this.#mappings = mappings;
    const stacks = this.#findStacks(stackPointers);
    this.#targets = merged([...mappings.filter(({ permissions }) => permissions[2] === 'x'), ...stacks]);
    for (const { start, end } of stacks) this.#add(start, this.addressesIn(this.#read(start, end)));
    const binaries = new Set(mappings.filter(isCode).map(({ path }) => path));
    for (const { path, offset, start, end, permissions } of mappings)
      if (path === '[vdso]') this.#add(start, memory.read(start, end - start));
      // The first page of a binary has its build id.
      else if (binaries.has(path) && offset === 0 && permissions[1] !== 'w')
        this.#add(start, memory.read(start, HEADER_BYTES));
    for (const [start, length] of libraryListRanges(memory, binaries))
      this.#add(start, memory.read(start, length));
  }

  /** Returns a copy of `bytes` in which only the words that point to code or into a stack are not zero. */
  addressesIn(bytes: Buffer): Buffer {
    const kept = Buffer.alloc(bytes.length);
    for (let at = 0; at + WORD_BYTES <= bytes.length; at += WORD_BYTES) {
      const word = readLong(bytes, at);
      if (word > 0 && findRangeIndex(this.#targets, word) >= 0) bytes.copy(kept, at, at, at + WORD_BYTES);
    }
    return kept;
  }

  get segments(): Segment[] {
    return [...this.#pages]
      .sort(([one], [other]) => one - other)
      .map(([start, bytes]) => {
        const { permissions = 'rw-p' } = this.#mappings[findRangeIndex(this.#mappings, start)] ?? {};
        return { start, size: PAGE_BYTES, length: PAGE_BYTES, permissions, bytes };
      });
  }

  /** A signal handler may run on a stack of its own, so the stack that the signal interrupted is followed too. */
  #findStacks(stackPointers: readonly number[]): Range[] {
    const own = merged(stackPointers.flatMap((pointer) => this.#stackFrom(pointer)));
    const interrupted = own
      .flatMap(({ start, end }) => arch.stacks.interruptedStackPointers(this.#read(start, end)))
      .flatMap((pointer) => this.#stackFrom(pointer));
    return merged([...own, ...interrupted]);
  }

  /** After an overflow, the pointer lies below its stack. */
  #stackFrom(pointer: number): Range[] {
    const stack = this.#mappings.find(({ end, permissions }) => end > pointer && permissions[1] === 'w');
    if (stack === undefined || stack.start - pointer > MAX_STACK_BYTES) return [];
    const start = pointer - (pointer % WORD_BYTES) - arch.stacks.redZone;
    return [{ start, end: Math.min(stack.end, start + MAX_STACK_BYTES) }];
  }

  /** The first part of a stack that has overflowed is not mapped, and reads as zeros. */
  #read(start: number, end: number): Buffer {
    const first = Math.max(start, this.#mappings.find((mapping) => mapping.end > start)!.start);
    return Buffer.concat([Buffer.alloc(first - start), this.#memory.read(first, end - first)]);
  }

  #add(start: number, bytes: Buffer): void {
    for (let page = start - (start % PAGE_BYTES); page < start + bytes.length; page += PAGE_BYTES) {
      const part = bytes.subarray(Math.max(0, page - start), page + PAGE_BYTES - start);
      if (part.equals(EMPTY_PAGE.subarray(0, part.length))) continue;
      if (!this.#pages.has(page)) this.#pages.set(page, Buffer.alloc(PAGE_BYTES));
      part.copy(this.#pages.get(page)!, Math.max(0, start - page));
    }
  }
}

/** Returns the union of `ranges`, in order. */
function merged(ranges: readonly Range[]): Range[] {
  const union: Range[] = [];
  for (const { start, end } of ranges.toSorted((one, other) => one.start - other.start)) {
    const last = union.at(-1);
    if (last === undefined || last.end < start) union.push({ start, end });
    else union[union.length - 1] = { start: last.start, end: Math.max(last.end, end) };
  }
  return union;
}
