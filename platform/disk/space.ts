/** What a full disk still accepts. Space is allocated in pages, so a write is cut short at the end of one. */
import { PAGE_BYTES, type Range } from './pages.ts';

const pageCount = (bytes: number): number => Math.ceil(bytes / PAGE_BYTES);

/** Returns the number of pages that a write adds to a file of `size` bytes. */
export function addedPages(size: number, { from, to }: Range): number {
  return Math.max(0, pageCount(to) - Math.max(pageCount(size), Math.floor(from / PAGE_BYTES)));
}

/** Returns how many bytes of a write fit if the disk has `freePages` left. With 0, the call fails with ENOSPC. */
export function fittingBytes(size: number, write: Range, freePages: number): number {
  const missingPages = addedPages(size, write) - freePages;
  const end = missingPages > 0 ? (pageCount(write.to) - missingPages) * PAGE_BYTES : write.to;
  return Math.max(0, end - write.from);
}
