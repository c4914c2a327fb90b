/**
 * Chooses the addresses of new mappings as the kernel does without randomization: the highest gap that fits. Used only
 * where randomization cannot be turned off, in which case the seccomp filter also stops the calls that need an address.
 */
import { arch } from '../arch/index.ts';
import { syscallNumber } from '../client/syscall-names.ts';
import { PLACEMENT_STOP } from '../kernel/filter.ts';
import { mappingsOf, type Mapping } from '../kernel/maps.ts';
import { ADDRESS_LIMIT, alignDown, alignUp, PAGE_BYTES } from '../kernel/pages.ts';
import type { Thread } from '../world/thread.ts';

export const LAYOUT = arch.layout(ADDRESS_LIMIT, PAGE_BYTES);
/** What one page of 8-byte entries maps. */
const HUGE_PAGE_BYTES = (PAGE_BYTES / 8) * PAGE_BYTES;
export const MREMAP = { mayMove: 1, fixed: 2 } as const;
const MAP = {
  shared: 1,
  fixed: 0x10,
  anonymous: 0x20,
  low: 0x40,
  hugePages: 0x40000,
  fixedIfFree: 0x100000,
} as const;
const MMAP_CALL = syscallNumber('mmap');
const MREMAP_CALL = syscallNumber('mremap');

/**
 * Call when a thread has stopped before a system call. Returns true if it has stopped only for this, so that it must
 * continue as if it had not.
 */
export function placeMapping(thread: Thread): boolean {
  if (thread.syscall !== MMAP_CALL && thread.syscall !== MREMAP_CALL) return false;
  if (!thread.isDriver) (thread.syscall === MMAP_CALL ? placeNew : placeGrown)(thread);
  return thread.readEventMessage() === PLACEMENT_STOP;
}

function placeNew(thread: Thread): void {
  const hint = alignDown(thread.arg(0), PAGE_BYTES);
  const length = alignUp(thread.arg(1), PAGE_BYTES);
  const flags = thread.intArg(3);
  if ((flags & (MAP.fixed | MAP.fixedIfFree | MAP.low | MAP.hugePages)) !== 0 || length <= 0) return;
  const mappings = mappingsOf(thread.tid);
  if (hint !== 0 && isFree(mappings, hint, length)) return;
  // Since Linux 6.7, a mapping that can hold a huge page is aligned for it.
  const offset = (flags & MAP.anonymous) === 0 ? thread.arg(5) : 0;
  const isAligned =
    (flags & MAP.anonymous) === 0
      ? offset + length - alignUp(offset, HUGE_PAGE_BYTES) >= HUGE_PAGE_BYTES
      : (flags & MAP.shared) === 0 && hint === 0 && length % HUGE_PAGE_BYTES === 0;
  const gap = highestGap(mappings, length + (isAligned ? HUGE_PAGE_BYTES : 0));
  if (gap === undefined) return;
  const phase = offset % HUGE_PAGE_BYTES;
  thread.setArgument(0, isAligned ? alignDown(gap + HUGE_PAGE_BYTES - phase, HUGE_PAGE_BYTES) + phase : gap);
  thread.setArgument(3, flags | MAP.fixedIfFree);
}

function placeGrown(thread: Thread): void {
  const address = thread.arg(0);
  const old = alignUp(thread.arg(1), PAGE_BYTES);
  const length = alignUp(thread.arg(2), PAGE_BYTES);
  if (thread.intArg(3) !== MREMAP.mayMove || length <= old) return;
  const mappings = mappingsOf(thread.tid);
  const gap = isFree(mappings, address + old, length - old) ? undefined : highestGap(mappings, length);
  if (gap === undefined) return;
  thread.setArgument(3, MREMAP.mayMove | MREMAP.fixed);
  thread.setArgument(4, gap);
}

function isFree(mappings: readonly Mapping[], address: number, length: number): boolean {
  return !mappings.some(({ start, end }) => start < address + length && address < end);
}

/** `mappings` must be in order of addresses. */
export function highestGap(
  mappings: readonly Pick<Mapping, 'start' | 'end'>[],
  length: number,
): number | undefined {
  let top = LAYOUT.mappingsTop;
  for (const { start, end } of mappings.toReversed()) {
    if (end <= top - length) return top - length;
    top = Math.min(top, start);
  }
  return undefined;
}
