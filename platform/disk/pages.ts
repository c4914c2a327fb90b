/** Saved copies of a file's pages. */
import { readSync } from 'node:fs';
import { dataRanges } from './native.ts';

export const PAGE_BYTES = 4096;
export const ZERO_PAGE = Buffer.alloc(PAGE_BYTES);
/** Reading a range up to this size costs less than searching it for holes. */
const SMALL_RANGE_BYTES = 16 * PAGE_BYTES;

/** Contents by page number. All pages of zeros share `ZERO_PAGE`, and no buffer is ever changed. */
export type Pages = Map<number, Buffer>;

/** The bytes from `from` up to, but not including, `to`. */
export interface Range {
  readonly from: number;
  readonly to: number;
}

export const WHOLE_FILE: Range = { from: 0, to: Infinity };

/** Yields the numbers of the pages that a range touches. */
export function* pagesInRange({ from, to }: Range): Generator<number> {
  if (from < to) for (let page = Math.floor(from / PAGE_BYTES); page * PAGE_BYTES < to; page++) yield page;
}

export function overlapsPage(page: number, { from, to }: Range): boolean {
  return page * PAGE_BYTES < to && (page + 1) * PAGE_BYTES > from;
}

/** Bytes beyond the end of the file read as zeros. */
export function readPage(file: number, page: number): Buffer {
  const bytes = Buffer.alloc(PAGE_BYTES);
  readSync(file, bytes, 0, PAGE_BYTES, page * PAGE_BYTES);
  return bytes.equals(ZERO_PAGE) ? ZERO_PAGE : bytes;
}

/** Returns the pages of a range that are not all zeros. A large hole costs neither time nor memory. */
export function dataPages(file: number, { from, to }: Range): Pages {
  const pages: Pages = new Map();
  for (const [start, end] of to - from > SMALL_RANGE_BYTES
    ? dataRanges(file, from, to)
    : [[from, to] as const]) {
    for (const page of pagesInRange({ from: start, to: end })) {
      const bytes = readPage(file, page);
      if (bytes !== ZERO_PAGE) pages.set(page, bytes);
    }
  }
  return pages;
}

/** Drops the pages that lie inside a range, and zeroes the covered part of those at its ends. */
export function eraseRange(pages: Pages, range: Range): void {
  for (const [page, bytes] of pages) {
    if (!overlapsPage(page, range)) continue;
    const start = Math.max(0, range.from - page * PAGE_BYTES);
    const end = Math.min(PAGE_BYTES, range.to - page * PAGE_BYTES);
    if (end - start === PAGE_BYTES) pages.delete(page);
    else pages.set(page, Buffer.from(bytes).fill(0, start, end));
  }
}
