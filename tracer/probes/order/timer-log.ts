/**
 * Lists the timeouts and sleeps of programs, and makes one of them longer. They are the timed waits of threads, except in
 * Go, whose scheduler waits on behalf of the goroutines. There they are the calls that set a timer.
 */
import type { Actor, CodePlace, OrderOptions, TimerRecord } from '../../client/order/protocol.ts';
import { splitWords, syscallNumber } from '../../client/syscall-names.ts';
import type { ObservedStep, Observer } from '../../schedule/observer.ts';
import { MAX_DEADLINE, MILLISECOND } from '../../world/clock.ts';
import type { Thread } from '../../world/thread.ts';
import type { World } from '../../world/world.ts';
import type { AddressSpace } from '../breakpoints/address-space.ts';
import type { BreakpointHit, Probe } from '../breakpoints/probe.ts';
import { actorOf, goFunctionsOf, isGoProcess } from './go-runtime.ts';
import type { Places } from './places.ts';

/** In other calls, only the tracer sets deadlines. */
const TIMED_CALLS = new Set(
  splitWords(`nanosleep clock_nanosleep futex poll ppoll select pselect6 epoll_wait epoll_pwait epoll_pwait2
    rt_sigtimedwait semtimedop mq_timedreceive mq_timedsend read readv recvfrom recvmsg accept accept4`).map(
    syscallNumber,
  ),
);
const MAX_LISTED_TIMERS = 10_000;
/** Two timers of one actor that end within this many ms of each other are for the same deadline. */
const SAME_DEADLINE_MS = 0.05;

type Timeout = Pick<TimerRecord, 'actor' | 'time' | 'duration'>;

const isSameActor = (one: Actor, other: Actor): boolean =>
  one.pid === other.pid && (one.goroutine ?? one.thread) === (other.goroutine ?? other.thread);

export class TimerLog implements Probe, Observer {
  readonly #world: World;
  readonly #options: OrderOptions;
  readonly #places: Places;
  readonly #timers = new Set<TimerRecord>();
  readonly #waits = new WeakMap<Thread, TimerRecord>();
  readonly #armedSpaces = new WeakSet<AddressSpace>();
  #count = 0;
  #lengthened: Timeout | undefined;

  constructor(world: World, options: OrderOptions, places: Places) {
    this.#world = world;
    this.#options = options;
    this.#places = places;
  }

  prepare(thread: Thread, space: AddressSpace, owner: number): void {
    if (this.#armedSpaces.has(space)) return;
    this.#armedSpaces.add(space);
    if (!isGoProcess(thread, space)) return;
    for (const file of space.scan((path) => path === space.executable))
      file.set(thread.memory, owner, goFunctionsOf(file).timers);
  }

  onHit(thread: Thread, { space, file, site }: BreakpointHit): boolean {
    const register = goFunctionsOf(file).timers.get(site)!;
    const duration = thread.register(register);
    if (duration === 0 || Math.abs(duration) > MAX_DEADLINE) return true;
    const timer = duration > 0 ? this.#add(thread, space, duration) : this.#describe(thread, space, duration);
    thread.setRegister(register, duration + this.#extensionOf(timer));
    thread.storeRegisters();
    return true;
  }

  beforeTurn(thread: Thread): void {
    const timer = this.#waits.get(thread);
    if (timer !== undefined && this.#waits.delete(thread) && thread.wakeup !== 'timeout')
      this.#timers.delete(timer);
  }

  onStep({ thread }: ObservedStep): void {
    const { clock, breakpoints } = this.#world;
    const { wait, task, syscall, process } = thread;
    const duration = (wait?.deadline ?? Infinity) - clock.now;
    if (wait === undefined || task === undefined || duration > MAX_DEADLINE || !TIMED_CALLS.has(syscall))
      return;
    const space = breakpoints.getAddressSpace(process);
    if (wait.ignoresSignals === true || thread.isRuntimeService || isGoProcess(thread, space)) return;
    const timer = this.#add(thread, space, Math.max(0, duration));
    this.#waits.set(thread, timer);
    if (this.#extensionOf(timer) > 0) thread.park(wait, thread.deadline + this.#extensionOf(timer));
  }

  /** Leaves out the timers that are known not to have expired. */
  close(places: ReadonlyMap<object, CodePlace>): TimerRecord[] {
    const end = this.#world.clock.now / MILLISECOND;
    return [...this.#timers]
      .filter(({ time, duration }) => time + duration <= end)
      .map((timer) => ({ ...timer, place: places.get(timer) }));
  }

  #describe(thread: Thread, space: AddressSpace, ns: number): Timeout {
    const time = this.#world.clock.now / MILLISECOND;
    return { actor: actorOf(thread, space), time, duration: ns / MILLISECOND };
  }

  #add(thread: Thread, space: AddressSpace, ns: number): TimerRecord {
    const { timers: span, locates, lengthens } = this.#options;
    const timer = { ...this.#describe(thread, space, ns), number: this.#count++ };
    const { time, duration } = timer;
    if (lengthens?.timer === timer.number) this.#lengthened = timer;
    const isPending = span !== undefined && time <= span.until && time + duration >= span.from;
    if (isPending && this.#timers.size < MAX_LISTED_TIMERS) this.#timers.add(timer);
    if (locates?.timer === timer.number) this.#places.take(timer, thread, thread.position !== 'elsewhere');
    return timer;
  }

  /** A loop may set a new timer for its deadline after each wake-up, and all of them must move together. */
  #extensionOf({ actor, time, duration }: Timeout): number {
    const first = this.#lengthened;
    if (first === undefined) return 0;
    const { by, withPeers } = this.#options.lengthens!;
    const deadline = first.time + first.duration;
    const isIncluded = isSameActor(first.actor, actor)
      ? Math.abs(deadline - time - duration) <= SAME_DEADLINE_MS
      : withPeers === true && time < deadline && Math.abs(first.duration - duration) <= SAME_DEADLINE_MS;
    return isIncluded ? Math.round(by * MILLISECOND) : 0;
  }
}
