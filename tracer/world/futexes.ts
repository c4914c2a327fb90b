/** The queue of threads that wait on futexes. */
import { readSharedMappings, type MappedRange } from './files/mappings.ts';
import type { Process, Thread } from './thread.ts';

export const ANY_BITS = -1;

/** A futex as a system call names it. */
export interface Futex {
  readonly process: Process;
  readonly address: number;
  readonly isPrivate: boolean;
}

export interface Waiter {
  readonly thread: Thread;
  readonly expected: number;
  readonly bits: number;
  futex: Futex;
}

export class Futexes {
  /** Oldest first. */
  readonly #waiters = new Set<Waiter>();
  /** The same by `Process.memoryId`. A private futex has no others. */
  readonly #waitersByMemory = new WeakMap<object, Waiter[]>();

  add(waiter: Waiter): void {
    this.#waiters.add(waiter);
    const { memoryId } = waiter.thread.process;
    this.#waitersByMemory.getOrInsert(memoryId, []).push(waiter);
  }

  remove(waiter: Waiter): void {
    this.#waiters.delete(waiter);
    const waiters = this.#waitersByMemory.get(waiter.thread.process.memoryId)!;
    for (let at = waiters.indexOf(waiter) + 1; at < waiters.length; at++) waiters[at - 1] = waiters[at]!;
    waiters.pop();
  }

  /** Includes threads that have been woken and have not run yet. */
  waitersIn({ memoryId }: Process): readonly Waiter[] {
    return this.#waitersByMemory.get(memoryId) ?? [];
  }

  /** Wakes up to `count` waiters, and returns their number. */
  wake(futex: Futex, count: number, bits = ANY_BITS): number {
    const woken = this.#waitingOn(futex, count, bits);
    for (const { thread } of woken) thread.wake('ready');
    return woken.length;
  }

  requeue(from: Futex, to: Futex, count: number): number {
    const moved = this.#waitingOn(from, count, ANY_BITS);
    for (const waiter of moved) waiter.futex = to;
    return moved.length;
  }

  /** Call after a thread of `process` has ended. The kernel then changes the words for joins and robust mutexes. */
  wakeChanged(process: Process): void {
    for (const { thread, futex, expected } of this.#waiters) {
      if (thread.wait === undefined || (futex.isPrivate && futex.process.memoryId !== process.memoryId))
        continue;
      if (futex.process.group !== process.group) continue;
      if (thread.memory.readStruct(futex.address, 4).readInt32LE() !== expected) thread.wake('ready');
    }
  }

  #waitingOn(futex: Futex, count: number, bits: number): Waiter[] {
    const waiters: Waiter[] = [];
    for (const waiter of futex.isPrivate ? this.waitersIn(futex.process) : this.#waiters) {
      if (waiters.length >= count) break;
      if (waiter.thread.wait !== undefined && (waiter.bits & bits) !== 0 && isSameFutex(waiter.futex, futex))
        waiters.push(waiter);
    }
    return waiters;
  }
}

const PAGE_BYTES = 4096;
/** By `Process.memoryId` and address. */
const rangesByMemory = new WeakMap<object, Map<number, MappedRange | undefined>>();

function isSameFutex(one: Futex, other: Futex): boolean {
  if (one.process.memoryId === other.process.memoryId && one.address === other.address) return true;
  if (one.isPrivate || other.isPrivate || one.address % PAGE_BYTES !== other.address % PAGE_BYTES)
    return false;
  const a = sharedRangeOf(one);
  const b = sharedRangeOf(other);
  return a !== undefined && a.device === b?.device && a.inode === b.inode && a.from === b.from;
}

/** Returns the position of a futex in shared memory. Reading the mappings costs as much as ten stops. */
function sharedRangeOf({ process: { memoryId, memory }, address }: Futex): MappedRange | undefined {
  const ranges = rangesByMemory.getOrInsertComputed(memoryId, () => new Map());
  if (!ranges.has(address))
    ranges.set(address, readSharedMappings(memory.tid, { from: address, to: address + 1 })[0]);
  return ranges.get(address);
}

/** Call when a process maps shared memory, which may take the address of an earlier futex. */
export function forgetSharedFutexes({ memoryId }: Process): void {
  rangesByMemory.delete(memoryId);
}
