/** Chooses the thread that runs next, and advances virtual time when all threads wait. */
import type { TracerEnd } from '../../protocol.ts';
import { syscallName } from '../../syscall-names.ts';
import { signals, sys } from '../kernel/libc.ts';
import { isInterrupted } from '../world/signals.ts';
import { Stalled } from '../kernel/stops.ts';
import type { Thread } from '../world/thread.ts';
import { describe, takeTurn } from './turn.ts';
import { Unsupported, type World } from '../world/world.ts';

/** The virtual duration of one step, in ns. */
const STEP = 5000;
/**
 * Each seed picks one value N. After each step, the scheduler picks a thread anew with probability 1/N, and otherwise
 * continues with the same thread.
 */
const SWITCH_ODDS = [2, 8, 8, 32];
/** How long to wait for input from the harness when nothing else can happen, in real ms. */
const IDLE_POLL = 100;
const MAX_LISTED = 8;

export class Scheduler {
  readonly #world: World;
  readonly #switchOdds: number;
  readonly #ready: Thread[] = [];
  readonly #polled: Thread[] = [];
  #pollSet = new Int32Array(256);
  #last: Thread | undefined;
  #lastDriver = 0;

  constructor(world: World) {
    this.#world = world;
    this.#switchOdds = SWITCH_ODDS[world.random.int(SWITCH_ODDS.length)]!;
  }

  /** Runs until the root process ends, or until the virtual time `limit`. */
  run(limit: number): TracerEnd {
    const world = this.#world;
    const { clock, timers, threads } = world;
    while (world.rootStatus === undefined) {
      if (clock.now >= limit) return { kind: 'timeout' };
      threads.collectKilled();
      timers.fireUntil(clock.now);
      this.#poll(0);
      const next = Math.min(timers.next, this.#expire());
      const thread = this.#urgent(true) ?? this.#driver() ?? this.#urgent(false) ?? this.#draw();
      if (thread !== undefined) {
        const reason = this.#step(thread);
        if (reason !== undefined) return { kind: 'unsupported', reason };
      } else if (next < Infinity) clock.now = Math.min(next, limit);
      else if (world.control !== undefined) this.#poll(IDLE_POLL);
      else if (world.rootStatus === undefined) return { kind: 'deadlock', reason: this.#waiting() };
    }
    return endOf(world.rootStatus);
  }

  /** Returns the reason if the run cannot continue. */
  #step(thread: Thread): string | undefined {
    const { clock, log } = this.#world;
    const { isDriver, tid, process } = thread;
    const syscall = thread.position === 'elsewhere' ? -1 : thread.syscall;
    if (!isDriver) clock.now += STEP;
    try {
      takeTurn(thread, this.#world);
    } catch (error) {
      if (error instanceof Unsupported) return `${describe(thread)} ${error.message}`;
      if (!(error instanceof Stalled)) throw error;
      const call = syscallName(thread.syscall);
      return error.isSpinning
        ? `${describe(thread)} spins: after ${call} it made no system call at which another thread could run`
        : `${describe(thread)} is blocked in the kernel, in or after ${call}`;
    }
    if (!isDriver) log.step(tid, process.group.index, syscall, clock.now);
    return undefined;
  }

  /** Wakes the threads whose descriptors are ready. */
  #poll(timeout: number): void {
    let count = 0;
    for (const thread of this.#world.threads.all) {
      const descriptors = thread.watched;
      if (descriptors === undefined || thread.process.isStopped) continue;
      for (const [{ fd }, events] of descriptors) {
        if (count * 2 === this.#pollSet.length) this.#pollSet = doubled(this.#pollSet);
        this.#pollSet[count * 2] = fd;
        this.#pollSet[count * 2 + 1] = events;
        this.#polled[count++] = thread;
      }
    }
    if ((count === 0 && timeout === 0) || sys.poll(this.#pollSet, count, timeout) <= 0) return;
    for (let index = 0; index < count; index++)
      if (this.#pollSet[index * 2 + 1]! >>> 16 !== 0) this.#polled[index]!.wake('ready');
  }

  /** Wakes the threads whose time is up, and returns the earliest remaining deadline. */
  #expire(): number {
    const { now } = this.#world.clock;
    let next = Infinity;
    for (const thread of this.#world.threads.all) {
      if (thread.process.isStopped) continue;
      if (thread.deadline <= now) thread.wake('timeout');
      else if (thread.deadline < next) next = thread.deadline;
    }
    return next;
  }

  /** Returns a thread that has a signal to receive. Checks one at a time, because the first may take the signal. */
  #urgent(isDriver: boolean): Thread | undefined {
    for (const thread of this.#world.threads.all) {
      if (!thread.isUrgent || thread.isDriver !== isDriver || thread.process.isStopped) continue;
      thread.isUrgent = false;
      if (thread.wait === undefined) return thread;
      if (!isInterrupted(thread, thread.wait)) continue;
      thread.wake('signal');
      return thread;
    }
    return undefined;
  }

  /** Returns the driver's runnable threads in rotation. */
  #driver(): Thread | undefined {
    let first: Thread | undefined;
    let following: Thread | undefined;
    for (const thread of this.#world.threads.all) {
      if (thread.wait !== undefined || !thread.isDriver) continue;
      first ??= thread;
      if (thread.tid > this.#lastDriver) following ??= thread;
    }
    const thread = following ?? first;
    this.#lastDriver = thread?.tid ?? 0;
    return thread;
  }

  #draw(): Thread | undefined {
    const { random, threads } = this.#world;
    const ready = this.#ready;
    ready.length = 0;
    for (const thread of threads.all)
      if (thread.wait === undefined && !thread.process.isStopped) ready.push(thread);
    if (ready.length <= 1) return ready[0] && (this.#last = ready[0]);
    const stays = this.#last !== undefined && ready.includes(this.#last) && random.int(this.#switchOdds) > 0;
    return stays ? this.#last : (this.#last = ready[random.int(ready.length)]);
  }

  #waiting(): string {
    const { all } = this.#world.threads;
    const listed = all
      .slice(0, MAX_LISTED)
      .map((thread) => `${describe(thread)} in ${syscallName(thread.syscall)}`);
    return [...listed, ...(all.length > MAX_LISTED ? [`${all.length - MAX_LISTED} more`] : [])].join(', ');
  }
}

function doubled(array: Int32Array): Int32Array<ArrayBuffer> {
  const larger = new Int32Array(array.length * 2);
  larger.set(array);
  return larger;
}

function endOf(status: number): TracerEnd {
  const number = status & 0x7f;
  if (number === 0) return { kind: 'exited', code: status >> 8 };
  const signal = Object.entries(signals).find(([, value]) => value === number)?.[0] ?? `signal ${number}`;
  return { kind: 'killed', signal };
}
