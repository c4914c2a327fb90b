/**
 * When a thread ends, the kernel releases the robust mutexes that hold its id. They hold the id that the program sees,
 * so where that is not the real one, the tracer replaces it just before the end.
 */
import { sys } from '../kernel/libc.ts';
import { encodeInts, readLong } from '../kernel/memory.ts';
import type { Thread } from './thread.ts';

const OWNER_BITS = 0x3fffffff;
/** The kernel's own limit. */
const MAX_LOCKS = 2048;

export function prepareRobustLocks(threads: Iterable<Thread>): void {
  for (const { id, tid, memory } of threads) {
    const pointer = Buffer.alloc(8);
    const length = Buffer.alloc(8);
    if (id === tid || sys.getRobustList(tid, pointer, length) < 0) continue;
    const head = readLong(pointer);
    // The lowest bit of an entry's address marks a lock with priority inheritance.
    const entryAt = (address: number): number => Math.floor(readLong(memory.readStruct(address, 8)) / 2) * 2;
    const wordOffset = readLong(memory.readStruct(head + 8, 8));
    const entries = [entryAt(head + 16)];
    for (
      let entry = entryAt(head);
      entry !== head && entry !== 0 && entries.length < MAX_LOCKS;
      entry = entryAt(entry)
    )
      entries.push(entry);
    for (const entry of entries) {
      const word = entry === 0 ? 0 : memory.readStruct(entry + wordOffset, 4).readInt32LE();
      if ((word & OWNER_BITS) === id)
        memory.write(entry + wordOffset, encodeInts((word & ~OWNER_BITS) | tid));
    }
  }
}
