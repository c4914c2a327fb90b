/** The shared page through which the tracer tells `arch.inProcess.code` what it may do, and learns what it has done. */
import type { Waiter } from '../../world/futexes.ts';

/** Each kind of call is counted against a budget of its own. That of `none` stays empty. */
export const BUDGET = { none: 0, step: 1, read: 2, poll: 3, quiet: 4 } as const;
export type Budget = (typeof BUDGET)[keyof typeof BUDGET];

/** A pipe takes this many bytes at once or not at all. */
export const MAX_WRITE_BYTES = 4096;
const MAX_WAITERS = 256;
const HASH_FACTOR = 0x01000193;
const TWO_TO_THE_32 = 2 ** 32;

/** Indices of 32-bit words. The code keeps its variables (`value`, `site`, `flags`, `epilogue` and `id`) in words 24 to 31. */
const WORD = {
  /** By budget: the calls that are left, and the virtual duration of one in ns. */
  budgets: 0,
  durations: 8,
  /** The sum of the durations since the last stop. */
  elapsed: 16,
  recordCount: 17,
  waiterCount: 18,
  threadId: 19,
  processId: 20,
  /** 56 records of four words: a descriptor and a hash, or the address of a futex; the result; and the `epilogue`. */
  records: 32,
  /** The addresses at which threads of the process wait. */
  waiters: 256,
  /** A copy of `Descriptors.budgets`. */
  descriptors: 768,
} as const;
const RECORD_WORDS = 4;
const WRITE_RECORD = 1;

export interface RecordListener<Context> {
  onWrite(context: Context, fd: number, length: number, hash: number): void;
  onWake(context: Context, address: number, count: number): void;
}

export class CallPage {
  readonly #bytes: Uint8Array;
  readonly #words: Int32Array;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
    this.#words = new Int32Array(bytes.buffer, bytes.byteOffset, bytes.length / 4);
  }

  setBudget(budget: Budget, calls: number, duration: number): void {
    this.#words[WORD.budgets + budget] = calls;
    this.#words[WORD.durations + budget] = duration;
  }

  callsLeft(budget: Budget): number {
    return this.#words[WORD.budgets + budget]!;
  }

  /** Counts one call, and returns its duration. */
  charge(budget: Budget): number {
    this.#words[WORD.budgets + budget]!--;
    return this.#words[WORD.durations + budget]!;
  }

  /** Until this is called, the code returns the kernel's ids. */
  setIds(thread: number, process: number): void {
    this.#words[WORD.threadId] = thread;
    this.#words[WORD.processId] = process;
  }

  setDescriptors(budgets: Uint8Array): void {
    this.#bytes.set(budgets, WORD.descriptors * 4);
  }

  /** With more waiters than the page holds, the code leaves wakes to the tracer. */
  setWaiters(waiters: readonly Waiter[]): void {
    const words = this.#words;
    words[WORD.waiterCount] = waiters.length;
    if (waiters.length > MAX_WAITERS) return;
    let at: number = WORD.waiters;
    for (const { thread, futex } of waiters) {
      // No futex has an odd address.
      words[at++] = thread.wait === undefined ? 1 : futex.address;
      words[at++] = futex.address / TWO_TO_THE_32;
    }
  }

  /** Reports the calls since the last stop that the tracer must complete. Returns the duration of all calls. */
  takeRecords<Context>(listener: RecordListener<Context>, context: Context): number {
    const words = this.#words;
    const end = WORD.records + words[WORD.recordCount]! * RECORD_WORDS;
    for (let at = WORD.records; at < end; at += RECORD_WORDS)
      if (words[at + 3] === WRITE_RECORD)
        listener.onWrite(context, words[at]!, words[at + 2]!, words[at + 1]!);
      else listener.onWake(context, (words[at]! >>> 0) + words[at + 1]! * TWO_TO_THE_32, words[at + 2]!);
    const elapsed = words[WORD.elapsed]!;
    words[WORD.recordCount] = words[WORD.elapsed] = 0;
    return elapsed;
  }
}

/** Returns the hash that the code computes of written bytes. */
export function hashOfBytes(bytes: Uint8Array): number {
  return bytes.reduce((hash, byte) => Math.imul(hash ^ byte, HASH_FACTOR), 0);
}
