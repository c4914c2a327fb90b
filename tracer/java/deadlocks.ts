/** Recognizes the deadlock of a command with a JVM. The JVM's own timers keep running, so the scheduler never finds all threads waiting. */
import { SECOND } from '../kernel/memory.ts';
import type { Clock } from '../world/clock.ts';
import type { Thread } from '../world/thread.ts';
import type { Threads } from '../world/threads.ts';
import type { Timers } from '../world/timers.ts';
import type { Frame } from '../client/stacks/dump.ts';
import { readJavaThreads, threadsInCycles, type JavaThread } from './hotspot/threads.ts';
import type { Jvms } from './jvms.ts';
import { isProgramFrame } from './stacks.ts';

/** How long all of the program's threads must wait. A collection that is under way could still wake one. */
const STANDSTILL = 3 * SECOND;
/**
 * How long a cycle of monitors and the main thread must both wait while other threads have timers. One of those may be a
 * test's timeout, after which the program goes on.
 */
const CYCLE_BESIDE_TIMERS = 120 * SECOND;
/** The checks of a long run become rarer. */
const MIN_INTERVAL = SECOND;
const INTERVAL_FRACTION = 1 / 16;

/** A finalizer runs the program's code in a thread of the JVM, and a program may name its own pool like such a thread. */
const worksForProgram = (frame: Frame): boolean =>
  isProgramFrame(frame) || /\.(?:ThreadPoolExecutor|ForkJoinPool|TimerThread)\./.test(frame.function!);

interface DeadlockWorld {
  readonly clock: Clock;
  readonly threads: Threads;
  readonly timers: Timers;
  readonly jvms: Jvms;
}

export class JavaDeadlocks {
  readonly #world: DeadlockWorld;
  #nextCheck = MIN_INTERVAL;
  /** The threads that only another thread could wake at the last check. `state` is the monitor's owner, or the thread's steps. */
  #stuck = new Map<Thread, { readonly state: Thread | number; readonly since: number }>();

  constructor(world: DeadlockWorld) {
    this.#world = world;
  }

  /** Call when no thread can run. Returns a description of the deadlock, if there is one. */
  find(): string | undefined {
    const {
      clock: { now },
      threads,
      timers,
      jvms,
    } = this.#world;
    if (!jvms.hasAny || now < this.#nextCheck) return undefined;
    this.#nextCheck = now + Math.max(MIN_INTERVAL, now * INTERVAL_FRACTION);
    const java = new Map(
      [...threads.processes.values()].flatMap((process) => {
        const vm = jvms.hotSpotOf(process);
        return vm === undefined ? [] : [...readJavaThreads(vm, process)];
      }),
    );
    if (java.size === 0) return undefined;
    const own = threads.allThreads.filter(
      (thread) => !thread.isRuntimeService || java.get(thread)?.frames().some(worksForProgram),
    );
    this.#update(own, java);
    const haveWaited = (some: readonly Thread[], time: number): boolean =>
      some.length > 0 && some.every((thread) => now - (this.#stuck.get(thread)?.since ?? now) >= time);
    const cycle = threadsInCycles(java);
    const mainThreads = cycle.flatMap(
      ({ process }) => own.find((thread) => thread.process === process) ?? [],
    );
    const isStandstill = timers.nextDeadline === Infinity && haveWaited(own, STANDSTILL);
    if (!isStandstill && !haveWaited([...cycle, ...mainThreads], CYCLE_BESIDE_TIMERS)) return undefined;
    const places = (cycle.length > 0 ? cycle : own).flatMap(
      (thread) => java.get(thread)?.frames().find(isProgramFrame)?.function ?? [],
    );
    const where = places.length === 0 ? '' : ` in ${[...new Set(places)].sort().join(', in ')}`;
    return `Java threads wait ${cycle.length > 0 ? "for each other's monitors" : 'without a timeout'}${where}`;
  }

  #update(threads: readonly Thread[], java: ReadonlyMap<Thread, JavaThread>): void {
    const before = this.#stuck;
    this.#stuck = new Map();
    for (const thread of threads) {
      // A thread at a monitor wakes now and then, only to try it again.
      const state =
        java.get(thread)?.blockedAt?.owner ?? (thread.deadline === Infinity ? thread.turnCount : undefined);
      const last = before.get(thread);
      if (state !== undefined)
        this.#stuck.set(thread, last?.state === state ? last : { state, since: this.#world.clock.now });
    }
  }
}
