/** Virtual time, in ns since the start of the run. Processes read it from a shared page (`clock-page.ts`). */
import { chmodSync, openSync, writeFileSync } from 'node:fs';
import { arch } from '../arch/index.ts';
import type { Skew } from '../../nemesis/host.ts';
import {
  CALL_CODE_ADDRESS,
  CALL_PAGE_OFFSET,
  CODE_OFFSET,
  DATA_OFFSETS,
  SHARED_ADDRESS,
  SHARED_SIZE,
} from '../kernel/clock-page.ts';
import { throwIfError, sys, memoryView } from '../kernel/libc.ts';
import { encodeInts, SECOND, type Memory, onMemoryChanged } from '../kernel/memory.ts';

export const MILLISECOND = 1e6;
/** The virtual duration of one step, in ns. */
export const STEP_NS = 5000;
/** The uptime at the start of a run, in seconds. */
const INITIAL_UPTIME_SECONDS = 1000;
/** The uptime of a machine whose power has just returned, in seconds. */
const BOOT_DURATION_SECONDS = 10;
export const REALTIME = 0;
export const MONOTONIC = 1;
const WALL_CLOCKS = [REALTIME, 5, 8, 11];
const UPTIME_CLOCKS = [MONOTONIC, 4, 6, 7, 9];
export const PROCESS_CPU = 2;
export const THREAD_CPU = 3;
/**
 * How long each of the first 32 clock readings in a step takes, in ns. Readings take time so that a loop that watches
 * the clock ends. A few pairs take longer, as after an interrupt, so that a loop also ends that doubles some work until
 * it lasts up to 100 µs.
 */
const CLOCK_READ_DURATIONS = Array.from(
  { length: 32 },
  (_, index) => ({ 2: 1100, 6: 11_000, 12: 110_000 })[index >> 1] ?? 100,
);
/** A deadline beyond this time counts as infinite, which keeps all times exact as doubles. */
export const MAX_DEADLINE = 100 * 86_400 * SECOND;

/** The part of a group of processes that determines what their clocks show. */
export interface ClockOwner {
  readonly isDriver: boolean;
  readonly skew: (Skew & { readonly since: number }) | undefined;
  readonly restartedAt: number | undefined;
}

export class Clock {
  now = 0;
  /** The wall clock at time 0, in seconds since 1970. */
  readonly startTime: number;
  /** The file that processes map. */
  readonly file: string;
  readonly #sharedPage: Buffer;
  /** The same bytes. Each stop accesses them several times, for which the methods of `Buffer` are too slow. */
  readonly #words: Int32Array;
  readonly #address: number;
  #publishedSkew = NaN;
  #publishedBootTime = NaN;
  #readDurationScale = 1;

  constructor(file: string, startTime: number) {
    this.startTime = startTime;
    this.file = file;
    // The code goes through the file, because a store into the mapping would not flush the instruction cache.
    const contents = Buffer.concat([Buffer.alloc(CODE_OFFSET), arch.clock.code], SHARED_SIZE);
    arch.inProcess?.code.copy(contents, CALL_CODE_ADDRESS - SHARED_ADDRESS);
    writeFileSync(file, contents);
    chmodSync(file, 0o666); // nodes may run as other users
    const address = throwIfError('mmap', sys.mmap(0, SHARED_SIZE, 3, 1, openSync(file, 'r+'), 0));
    this.#address = address;
    this.#sharedPage = Buffer.from(memoryView(address, SHARED_SIZE));
    this.#words = new Int32Array(this.#sharedPage.buffer);
    encodeInts(...CLOCK_READ_DURATIONS).copy(this.#sharedPage, DATA_OFFSETS.durations);
  }

  get callPage(): Uint8Array {
    return this.#sharedPage.subarray(CALL_PAGE_OFFSET);
  }

  /** Lets `duration` ns pass for the running thread. */
  advance(duration: number): void {
    this.#store(DATA_OFFSETS.now, (this.now += duration));
  }

  /** Call before each step, with the CPU time of the process and the thread. Readings take `scale` times as long. */
  beginStep(processTime: number, threadTime: number, scale: number): void {
    this.#readDurationScale = scale;
    this.#store(DATA_OFFSETS.reads, 0);
    this.#store(DATA_OFFSETS.offsets + PROCESS_CPU * 8, processTime - this.now);
    this.#store(DATA_OFFSETS.offsets + THREAD_CPU * 8, threadTime - this.now);
  }

  /**
   * Call before a thread runs. It yields after `readBudget` clock reads. The driver's work takes no time, so that it
   * cannot affect the schedule.
   */
  publish(owner: ClockOwner, cpu: number, readBudget: number): void {
    this.#sharedPage[DATA_OFFSETS.cpu] = cpu;
    this.#store(DATA_OFFSETS.now, this.now);
    this.#store(DATA_OFFSETS.scale, owner.isDriver ? 0 : this.#readDurationScale);
    this.#store(DATA_OFFSETS.budget, readBudget);
    const boot = bootTimeOf(owner);
    if (boot !== this.#publishedBootTime)
      for (const id of UPTIME_CLOCKS) this.#store(DATA_OFFSETS.offsets + id * 8, -boot);
    this.#publishedBootTime = boot;
    const skew = this.skewOf(owner);
    if (skew === this.#publishedSkew) return;
    this.#publishedSkew = skew;
    const offset = BigInt(this.startTime) * BigInt(SECOND) + BigInt(skew);
    for (const id of WALL_CLOCKS) this.#sharedPage.writeBigInt64LE(offset, DATA_OFFSETS.offsets + id * 8);
  }

  /** Unmaps the shared pages from the tracer. */
  close(): void {
    sys.munmap(this.#address, SHARED_SIZE);
  }

  /** Call after a thread has stopped. Returns whether it has read the clock. */
  syncFromSharedPage(): boolean {
    const before = this.now;
    this.now = Math.max(before, this.#load(DATA_OFFSETS.now));
    return this.now > before;
  }

  /** Whether the thread that has just stopped has used up its budget of clock reads. */
  get isBudgetSpent(): boolean {
    return this.#load(DATA_OFFSETS.budget) <= 0;
  }

  /** Advances virtual time by the duration of one clock read. */
  tick(owner: ClockOwner): void {
    if (owner.isDriver) return;
    const reads = this.#load(DATA_OFFSETS.reads);
    this.#store(DATA_OFFSETS.reads, reads + 1);
    this.now +=
      CLOCK_READ_DURATIONS[reads < CLOCK_READ_DURATIONS.length ? reads : reads & 7]! *
      this.#readDurationScale;
  }

  skewOf({ skew }: ClockOwner): number {
    if (skew === undefined) return 0;
    return Math.round(skew.offset * MILLISECOND + (this.now - skew.since) * (skew.rate - 1));
  }

  /** Returns what clock `id` shows. */
  read(id: number, owner: ClockOwner): [seconds: number, ns: number] {
    const ns = this.now + this.#offsetOf(id, owner);
    const seconds = Math.floor(ns / SECOND);
    return [this.#originOf(id) + seconds, ns - seconds * SECOND];
  }

  /** Returns the virtual time after `duration` ns. */
  deadlineAfter(duration: number): number {
    return duration > MAX_DEADLINE ? Infinity : this.now + Math.max(0, duration);
  }

  /** Returns the virtual time at which clock `id` shows the `timespec` at `address`. */
  deadlineAt(id: number, owner: ClockOwner, memory: Memory, address: number): number {
    return this.deadlineAfter(this.durationUntil(id, owner, memory, address));
  }

  /** Like `deadlineAt`, but returns the ns from now, which may be negative. */
  durationUntil(id: number, owner: ClockOwner, memory: Memory, address: number): number {
    return memory.readDuration(address, 1, this.#originOf(id)) - this.#offsetOf(id, owner) - this.now;
  }

  /** In seconds, with a fraction. */
  uptimeOf(owner: ClockOwner): number {
    return (this.now - bootTimeOf(owner)) / SECOND;
  }

  /** Places bytes where the running thread can read them, and returns their address there. `at` is an offset. */
  placeInSharedPage(bytes: Uint8Array, at = 0): number {
    onMemoryChanged();
    this.#sharedPage.set(bytes, DATA_OFFSETS.scratch + at);
    return SHARED_ADDRESS + DATA_OFFSETS.scratch + at;
  }

  /** Returns the address of an expired `timespec` or `timeval`. */
  get zeroTimeoutAddress(): number {
    return SHARED_ADDRESS + DATA_OFFSETS.zero;
  }

  #load(offset: number): number {
    return (this.#words[offset >> 2]! >>> 0) + this.#words[(offset >> 2) + 1]! * 2 ** 32;
  }

  #store(offset: number, value: number): void {
    this.#words[offset >> 2] = value;
    this.#words[(offset >> 2) + 1] = Math.floor(value / 2 ** 32);
  }

  #originOf(id: number): number {
    if (WALL_CLOCKS.includes(id)) return this.startTime;
    return UPTIME_CLOCKS.includes(id) ? INITIAL_UPTIME_SECONDS : 0;
  }

  /** Returns how far clock `id` is ahead of its origin plus the virtual time, in ns. */
  #offsetOf(id: number, owner: ClockOwner): number {
    return WALL_CLOCKS.includes(id)
      ? this.skewOf(owner)
      : -bootTimeOf(owner) - INITIAL_UPTIME_SECONDS * SECOND;
  }
}

/** Returns the virtual time at which the owner's uptime was 0. */
export function bootTimeOf({ restartedAt }: ClockOwner): number {
  return restartedAt === undefined
    ? -INITIAL_UPTIME_SECONDS * SECOND
    : restartedAt - BOOT_DURATION_SECONDS * SECOND;
}

/** Returns the uptime at which the owner's first process could start, in seconds. */
export function firstUptimeOf({ restartedAt }: ClockOwner): number {
  return restartedAt === undefined ? INITIAL_UPTIME_SECONDS : BOOT_DURATION_SECONDS;
}

/** Returns whether `id` names a clock that shows the wall time or the uptime. */
export function isSystemClock(id: number): boolean {
  return WALL_CLOCKS.includes(id) || UPTIME_CLOCKS.includes(id);
}
