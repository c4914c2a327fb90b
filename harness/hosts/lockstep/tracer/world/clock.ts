/** Virtual time, in ns since the start of the run. Processes read it from a shared page (`clock-code.ts`). */
import { chmodSync, openSync, writeFileSync } from 'node:fs';
import type { Skew } from '../../../../../nemesis/host.ts';
import { EPOCH } from '../../protocol.ts';
import { CODE, CODE_OFFSET, DATA, SHARED_ADDRESS, SHARED_SIZE } from '../kernel/clock-code.ts';
import { checked, sys, view } from '../kernel/libc.ts';
import { readLong, SECOND, writeLong, type Memory } from '../kernel/memory.ts';

export const MILLISECOND = 1e6;
/** The uptime at the start of a run, in seconds. */
export const UPTIME = 1000;
export const REALTIME = 0;
export const MONOTONIC = 1;
const WALL_CLOCKS = [REALTIME, 5, 8, 11];
const UPTIME_CLOCKS = [MONOTONIC, 4, 6, 7, 9];
const TICK = 100;
/** How often a thread may read the clock without a system call before it yields. */
const BUDGET = { program: 2000, driver: 100_000 } as const;
/** A deadline beyond this time counts as infinite, which keeps all times exact as doubles. */
const HORIZON = 100 * 86_400 * SECOND;

/** The part of a group of processes that determines what their clocks show. */
export interface ClockOwner {
  readonly isDriver: boolean;
  readonly skew: (Skew & { readonly since: number }) | undefined;
}

export class Clock {
  now = 0;
  /** The file that processes map. */
  readonly file: string;
  readonly #page: Buffer;
  #shownSkew = NaN;

  constructor(file: string) {
    this.file = file;
    writeFileSync(file, Buffer.concat([Buffer.alloc(CODE_OFFSET), CODE], SHARED_SIZE));
    chmodSync(file, 0o666); // nodes may run as other users
    const address = checked('mmap', sys.mmap(0, SHARED_SIZE, 3, 1, openSync(file, 'r+'), 0));
    this.#page = Buffer.from(view(address, SHARED_SIZE));
    for (const id of UPTIME_CLOCKS) writeLong(this.#page, DATA.offsets + id * 8, UPTIME * SECOND);
  }

  /** Call before a thread runs. The driver's work takes no time, so that it cannot affect the schedule. */
  show(owner: ClockOwner, cpu: number): void {
    this.#page[DATA.cpu] = cpu;
    writeLong(this.#page, DATA.now, this.now);
    writeLong(this.#page, DATA.tick, owner.isDriver ? 0 : TICK);
    writeLong(this.#page, DATA.budget, owner.isDriver ? BUDGET.driver : BUDGET.program);
    const skew = this.skewOf(owner);
    if (skew === this.#shownSkew) return;
    this.#shownSkew = skew;
    const offset = BigInt(EPOCH) * BigInt(SECOND) + BigInt(skew);
    for (const id of WALL_CLOCKS) this.#page.writeBigInt64LE(offset, DATA.offsets + id * 8);
  }

  /** Call after a thread has stopped. */
  collect(): void {
    this.now = Math.max(this.now, readLong(this.#page, DATA.now));
  }

  /** Whether the thread that has just stopped has reached its limit of clock reads (`BUDGET`). */
  get isBudgetSpent(): boolean {
    return readLong(this.#page, DATA.budget) <= 0;
  }

  /** Advances virtual time by the duration of one clock read. */
  tick(owner: ClockOwner): void {
    if (!owner.isDriver) this.now += TICK;
  }

  skewOf({ skew }: ClockOwner): number {
    if (skew === undefined) return 0;
    return Math.round(skew.offset * MILLISECOND + (this.now - skew.since) * (skew.rate - 1));
  }

  /** Returns what clock `id` shows. */
  reading(id: number, owner: ClockOwner): [seconds: number, ns: number] {
    const ns = this.now + (WALL_CLOCKS.includes(id) ? this.skewOf(owner) : 0);
    const seconds = Math.floor(ns / SECOND);
    return [originOf(id) + seconds, ns - seconds * SECOND];
  }

  /** Returns the virtual time after `duration` ns. */
  after(duration: number): number {
    return duration > HORIZON ? Infinity : this.now + Math.max(0, duration);
  }

  /** Returns the virtual time at which clock `id` shows the `timespec` at `address`. */
  at(id: number, owner: ClockOwner, memory: Memory, address: number): number {
    const skew = WALL_CLOCKS.includes(id) ? this.skewOf(owner) : 0;
    return this.after(memory.duration(address, 1, originOf(id)) - skew - this.now);
  }

  /** Places bytes where the running thread can read them, and returns their address there. */
  lend(bytes: Uint8Array): number {
    this.#page.set(bytes, DATA.scratch);
    return SHARED_ADDRESS + DATA.scratch;
  }

  /** Returns the address of an expired `timespec` or `timeval`. */
  get noTimeout(): number {
    return SHARED_ADDRESS + DATA.zero;
  }
}

function originOf(id: number): number {
  return WALL_CLOCKS.includes(id) ? EPOCH : UPTIME_CLOCKS.includes(id) ? UPTIME : 0;
}
