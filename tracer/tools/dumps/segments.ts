/** Selects the memory that a core file holds: what cannot be read from the program's files afterwards. */
import { closeSync, openSync, readSync } from 'node:fs';
import type { Mapping } from '../../kernel/maps.ts';
import { PAGE_BYTES } from '../../kernel/pages.ts';

/** Bits in the last byte of an entry of `pagemap`. */
const PRESENT = 0x80;
const SWAPPED = 0x40;
const OF_FILE = 0x20;
/** Larger mappings are reserved address space, such as the shadow memory of a sanitizer. */
const MAX_MAPPING_BYTES = 64 * 2 ** 30;
/** Beyond this size, the largest mappings that are not stacks are left out. */
const MAX_CORE_BYTES = 2 ** 30;
/** Touched pages that are at most this many pages apart share a segment. */
const MAX_PAGE_GAP = 16;
const PAGEMAP_ENTRIES = 65_536;

export interface Segment {
  readonly start: number;
  /** The number of bytes in the core file. */
  readonly size: number;
  /** The size in memory. The bytes beyond `size` are zero. */
  readonly length: number;
  readonly permissions: string;
  /** The contents, if they differ from the process's memory. */
  readonly bytes?: Buffer;
}

/** `stacks` has the stack pointer of each thread. The result is in order of addresses. */
export function segmentsOf(tid: number, mappings: readonly Mapping[], stacks: readonly number[]): Segment[] {
  const pagemap = openSync(`/proc/${tid}/pagemap`, 'r');
  const parts = mappings.map((mapping) => {
    const segments = segmentsOfMapping(mapping, pagemap);
    const isStack = stacks.some((address) => mapping.start <= address && address < mapping.end);
    return { segments, isStack, size: segments.reduce((sum, { size }) => sum + size, 0) };
  });
  closeSync(pagemap);
  let total = 0;
  return parts
    .sort((one, other) => Number(other.isStack) - Number(one.isStack) || one.size - other.size)
    .flatMap(({ segments, size }) => ((total += size) <= MAX_CORE_BYTES ? segments : []))
    .sort((one, other) => one.start - other.start);
}

function segmentsOfMapping(mapping: Mapping, pagemap: number): Segment[] {
  const { start, end, permissions, path, offset } = mapping;
  if (path === '[vdso]') return [{ start, size: end - start, length: end - start, permissions }];
  const isFile = path[0] === '/';
  const isShared = permissions[3] === 's';
  const isSkipped =
    permissions[0] !== 'r' ||
    path.startsWith('[v') ||
    end - start > MAX_MAPPING_BYTES ||
    (isShared && permissions[1] !== 'w');
  if (isSkipped) return [];
  // The first page of a binary has its build id. Its other code is left out, because it may hold breakpoints.
  const header = isFile && offset === 0 && !isShared;
  const isWanted = (flags: number, page: number): boolean =>
    (header && page === 0) ||
    ((flags & (PRESENT | SWAPPED)) !== 0 &&
      (isShared || ((flags & OF_FILE) === 0 && !(isFile && permissions === 'r-xp'))));
  const runs = wantedPageRanges(mapping, pagemap, isWanted, isFile ? 0 : MAX_PAGE_GAP);
  if (isFile)
    return runs.map(({ from, to }) => ({ start: from, size: to - from, length: to - from, permissions }));
  if (runs[0]?.from !== start) runs.unshift({ from: start, to: start });
  return runs.map(({ from, to }, index) => ({
    start: from,
    size: to - from,
    length: (runs[index + 1]?.from ?? end) - from,
    permissions,
  }));
}

/** Returns the ranges of wanted pages. */
function wantedPageRanges(
  { start, end }: Mapping,
  pagemap: number,
  isWanted: (flags: number, page: number) => boolean,
  maxGap: number,
): { from: number; to: number }[] {
  const runs: { from: number; to: number }[] = [];
  const pages = (end - start) / PAGE_BYTES;
  const entries = Buffer.allocUnsafe(Math.min(pages, PAGEMAP_ENTRIES) * 8);
  for (let first = 0; first < pages; first += PAGEMAP_ENTRIES) {
    const count =
      readSync(
        pagemap,
        entries,
        0,
        Math.min(PAGEMAP_ENTRIES, pages - first) * 8,
        (start / PAGE_BYTES + first) * 8,
      ) / 8;
    for (let index = 0; index < count; index++) {
      if (!isWanted(entries[index * 8 + 7]!, first + index)) continue;
      const address = start + (first + index) * PAGE_BYTES;
      const last = runs.at(-1);
      if (last !== undefined && address - last.to <= maxGap * PAGE_BYTES) last.to = address + PAGE_BYTES;
      else runs.push({ from: address, to: address + PAGE_BYTES });
    }
  }
  return runs;
}
