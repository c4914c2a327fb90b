/** Sorts threads by what they wait for, so that a step does not have to examine every thread. */
import { sys } from '../kernel/libc.ts';
import { isInterrupted } from '../world/signals.ts';
import type { Thread, ThreadQueue } from '../world/thread.ts';
import { DeadlineHeap } from './deadline-heap.ts';

export class RunQueue implements ThreadQueue {
  /** The runnable threads of programs. This and the other lists are in order of creation. */
  readonly readyThreads: Thread[] = [];
  readonly #driver: Thread[] = [];
  readonly #urgentThreads: Thread[] = [];
  /** The threads that wait for descriptors. */
  readonly #descriptorWaiters: Thread[] = [];
  readonly #deadlines = new DeadlineHeap<Thread>();
  /** An array of `pollfd`, and the thread of each element. */
  #pollSet = new Int32Array(256);
  readonly #polledThreads: Thread[] = [];
  #lastDriver = 0;

  update(thread: Thread): void {
    const { wait, isDriver } = thread;
    const isActive = !thread.hasEnded && !thread.process.isStopped;
    setMembership(this.readyThreads, thread, isActive && wait === undefined && !isDriver);
    setMembership(this.#driver, thread, isActive && wait === undefined && isDriver);
    setMembership(this.#urgentThreads, thread, isActive && thread.isUrgent);
    setMembership(this.#descriptorWaiters, thread, isActive && wait?.descriptors !== undefined);
    this.#deadlines.remove(thread);
    if (isActive && thread.deadline < Infinity) this.#deadlines.add(thread);
  }

  /** Wakes the threads whose descriptors are ready. `timeout` is in real ms. */
  poll(timeout: number): void {
    let count = 0;
    for (const thread of this.#descriptorWaiters) {
      for (const [{ fd }, events] of thread.wait!.descriptors!) {
        if (count * 2 === this.#pollSet.length) this.#pollSet = withDoubleCapacity(this.#pollSet);
        this.#pollSet[count * 2] = fd;
        this.#pollSet[count * 2 + 1] = events;
        this.#polledThreads[count++] = thread;
      }
    }
    if ((count === 0 && timeout === 0) || sys.poll(this.#pollSet, count, timeout) <= 0) return;
    for (let index = 0; index < count; index++)
      if (this.#pollSet[index * 2 + 1]! >>> 16 !== 0) this.#polledThreads[index]!.wake('ready');
  }

  /** Wakes the threads whose time is up, and returns the earliest remaining deadline. */
  expire(now: number): number {
    for (;;) {
      const { first } = this.#deadlines;
      if (first === undefined || first.deadline > now) return first?.deadline ?? Infinity;
      first.wake('timeout');
    }
  }

  /** Returns a thread that must run before the policy is asked: one of the driver, or one that receives a signal. */
  takePreferred(): Thread | undefined {
    return this.#takeUrgent(true) ?? this.#nextDriver() ?? this.#takeUrgent(false);
  }

  /** Checks one thread at a time, because the first may take the signal. */
  #takeUrgent(isDriver: boolean): Thread | undefined {
    if (this.#urgentThreads.length === 0) return undefined;
    for (const thread of this.#urgentThreads.filter((candidate) => candidate.isDriver === isDriver)) {
      thread.isUrgent = false;
      if (thread.wait === undefined) return thread;
      if (!isInterrupted(thread, thread.wait)) continue;
      thread.wake('signal');
      return thread;
    }
    return undefined;
  }

  /** Returns the driver's runnable threads in rotation. */
  #nextDriver(): Thread | undefined {
    const threads = this.#driver;
    const thread =
      threads.length <= 1 ? threads[0] : (threads.find(({ id }) => id > this.#lastDriver) ?? threads[0]);
    this.#lastDriver = thread?.id ?? 0;
    return thread;
  }
}

/** Adds `thread` to a list that is in order of creation, or removes it. */
function setMembership(list: Thread[], thread: Thread, isMember: boolean): void {
  let index = list.length;
  while (index > 0 && list[index - 1]!.creationOrder >= thread.creationOrder) index--;
  if ((index < list.length && list[index] === thread) === isMember) return;
  if (isMember) {
    for (let at = list.length; at > index; at--) list[at] = list[at - 1]!;
    list[index] = thread;
  } else {
    for (let at = index + 1; at < list.length; at++) list[at - 1] = list[at]!;
    list.pop();
  }
}

function withDoubleCapacity(array: Int32Array): Int32Array<ArrayBuffer> {
  const larger = new Int32Array(array.length * 2);
  larger.set(array);
  return larger;
}
