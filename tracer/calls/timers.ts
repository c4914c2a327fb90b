/** Timers that send a signal or make a descriptor readable. */
import { constants } from 'node:fs';
import { syscallNumber } from '../client/syscall-names.ts';
import { CallError, errno, signals, sys } from '../kernel/libc.ts';
import { encodeInts, SECOND, encodeTimespec } from '../kernel/memory.ts';
import { isSystemClock, PROCESS_CPU } from '../world/clock.ts';
import type { Descriptor, SubstituteDescriptor } from '../world/descriptors.ts';
import {
  clearEvents,
  countEvent,
  ITIMER_SIGNALS,
  readSignalMasks,
  signalBit,
  onSignalSent,
} from '../world/signals.ts';
import type { Process, Thread } from '../world/thread.ts';
import { IntervalTimer, type TimeBase } from '../world/timers.ts';
import type { World } from '../world/world.ts';
import { quietHandler, type HandlerTable } from './handler.ts';
import { timeBaseOf, TIMER_ABSTIME } from './time.ts';

export const EVENTFD = syscallNumber('eventfd2');
/** The flags that `timerfd_create` and `signalfd4` accept: O_NONBLOCK and O_CLOEXEC. */
export const DESCRIPTOR_FLAGS = constants.O_NONBLOCK | 0x80000;
const SIGEV = { signal: 0, none: 1, thread: 2, threadId: 4 } as const;
const SI_TIMER = -2;
const LAST_SIGNAL = 64;
const MICROSECOND = 1000;
const TIMERFD_CLOCKS = [0, 1, 7, 8, 9];
/** TFD_TIMER_ABSTIME and TFD_TIMER_CANCEL_ON_SET. */
const TIMERFD_FLAGS = 3;

/** Replaces a timerfd. Reading an eventfd likewise returns and resets a count. */
class TimerDescriptor implements SubstituteDescriptor {
  users = 0;
  readonly timer: IntervalTimer;
  readonly events: Descriptor;

  constructor(descriptor: Descriptor, base: TimeBase, clockId: number) {
    this.events = descriptor.duplicate();
    this.timer = new IntervalTimer(base, (expirations) => countEvent(this.events, expirations), clockId);
  }

  dispose(): void {
    this.timer.disarm();
    this.events.close();
  }
}

export const timerCalls: HandlerTable = {
  alarm: quietHandler((thread, world) => {
    const timer = intervalTimerOf(thread, world, 0);
    const { remaining } = timer;
    const seconds = thread.intArg(0) >>> 0;
    if (seconds === 0) timer.disarm();
    else timer.arm(world.clock.now + seconds * SECOND);
    return remaining === 0 ? 0 : Math.max(1, Math.round(remaining / SECOND));
  }),
  setitimer: quietHandler((thread, world) =>
    replaceTimerSetting(thread, world, intervalTimerOf(thread, world, thread.intArg(0)), {
      at: 1,
      flags: 0,
      unit: MICROSECOND,
    }),
  ),
  getitimer: quietHandler((thread, world) =>
    storeTimerSetting(thread, intervalTimerOf(thread, world, thread.intArg(0)), MICROSECOND),
  ),
  timer_create: quietHandler(createTimer),
  timer_settime: quietHandler((thread, world) =>
    thread.arg(2) === 0
      ? -errno.EINVAL
      : replaceTimerSetting(thread, world, posixTimerOf(thread), { at: 2, flags: thread.intArg(1), unit: 1 }),
  ),
  timer_gettime: quietHandler((thread) => storeTimerSetting(thread, posixTimerOf(thread), 1)),
  timer_getoverrun: quietHandler((thread) => posixTimerOf(thread).overruns),
  timer_delete: quietHandler((thread) => {
    posixTimerOf(thread).disarm();
    thread.process.timers.delete(thread.intArg(0));
    return 0;
  }),
  timerfd_create: quietHandler((thread, world) => {
    const { descriptors } = thread.process;
    const clockId = thread.intArg(0);
    if (!TIMERFD_CLOCKS.includes(clockId) || (thread.intArg(1) & ~DESCRIPTOR_FLAGS) !== 0)
      return -errno.EINVAL;
    const fd = thread.execute({ 0: 0 }, EVENTFD);
    if (fd >= 0)
      descriptors.attach(
        fd,
        new TimerDescriptor(descriptors.get(fd)!, timeBaseOf(clockId, thread, world), clockId),
      );
    return fd;
  }),
  timerfd_settime: quietHandler((thread, world) => {
    if (thread.arg(2) === 0) return -errno.EFAULT;
    if ((thread.intArg(1) & ~TIMERFD_FLAGS) !== 0) return -errno.EINVAL;
    const { timer, events } = timerDescriptorOf(thread);
    replaceTimerSetting(thread, world, timer, { at: 2, flags: thread.intArg(1), unit: 1 });
    clearEvents(events);
    return 0;
  }),
  timerfd_gettime: quietHandler((thread) => storeTimerSetting(thread, timerDescriptorOf(thread).timer, 1)),
};

function timerDescriptorOf(thread: Thread): TimerDescriptor {
  const descriptor = thread.descriptor(0);
  if (descriptor?.substitute instanceof TimerDescriptor) return descriptor.substitute;
  throw new CallError(descriptor === undefined ? errno.EBADF : errno.EINVAL);
}

function posixTimerOf(thread: Thread): IntervalTimer {
  const timer = thread.intArg(0) < 0 ? undefined : thread.process.timers.get(thread.intArg(0));
  if (timer === undefined) throw new CallError(errno.EINVAL);
  return timer;
}

function intervalTimerOf(thread: Thread, world: World, which: number): IntervalTimer {
  const { process } = thread;
  const signal = ITIMER_SIGNALS[which];
  const id = -1 - which;
  if (signal === undefined) throw new CallError(errno.EINVAL);
  const fire = (): void => {
    sys.kill(process.pid, signal);
    onSignalSent(process);
  };
  return process.timers.getOrInsertComputed(
    id,
    () => new IntervalTimer(timeBaseOf(which === 0 ? 0 : PROCESS_CPU, thread, world), fire),
  );
}

function createTimer(thread: Thread, world: World): number {
  const { process, memory } = thread;
  const base = timeBaseOf(thread.intArg(0), thread, world, 'timer');
  const id = Math.max(-1, ...process.timers.keys()) + 1;
  // Without a `sigevent`, the timer sends SIGALRM with its id.
  const event =
    thread.arg(1) === 0 ? encodeInts(id, 0, signals.SIGALRM, 0, 0) : memory.load(thread.arg(1), 20);
  const signal = event.readInt32LE(8);
  const notify = event.readInt32LE(12);
  const tid = event.readInt32LE(16);
  const target = notify === SIGEV.threadId ? world.threads.findById(tid) : undefined;
  const isValid =
    notify === SIGEV.threadId
      ? target?.process === process
      : notify === SIGEV.signal || notify === SIGEV.thread;
  if (notify !== SIGEV.none && (!isValid || signal < 1 || signal > LAST_SIGNAL)) return -errno.EINVAL;
  let hasSent = false;
  const fire = (expirations: number): void => {
    if (notify === SIGEV.none || target?.hasEnded === true) return;
    // A timer has at most one signal in the queue.
    const isQueued = hasSent && isPending(process, target, signal);
    timer.overruns = isQueued ? timer.overruns + expirations : expirations - 1;
    if (isQueued) return;
    const info = Buffer.concat(
      [encodeInts(signal, 0, SI_TIMER, 0, id, timer.overruns), event.subarray(0, 8)],
      128,
    );
    if (target === undefined) sys.queueToProcess(process.pid, signal, info);
    else sys.queueToThread(process.pid, target.tid, signal, info);
    hasSent = true;
    onSignalSent(process, target);
  };
  const timer = new IntervalTimer(base, fire, thread.intArg(0));
  memory.store(thread.arg(2), encodeInts(id));
  process.timers.set(id, timer);
  return 0;
}

function isPending({ threads }: Process, target: Thread | undefined, signal: number): boolean {
  const [thread] = target === undefined ? threads : [target];
  return thread !== undefined && (readSignalMasks(thread).pending & signalBit(signal)) !== 0n;
}

/** Sets a timer from the interval and first expiry in argument `at`, and stores its old setting in the next argument. */
function replaceTimerSetting(
  thread: Thread,
  { clock }: World,
  timer: IntervalTimer,
  { at, flags, unit }: { readonly at: number; readonly flags: number; readonly unit: number },
): number {
  const { memory, process } = thread;
  const address = thread.arg(at);
  const old = encodeTimerSetting(timer, unit);
  const [interval, value] =
    address === 0 ? [0, 0] : [memory.readDuration(address, unit), memory.readDuration(address + 16, unit)];
  const now = timer.base.now();
  if (value === 0) timer.disarm();
  else if ((flags & TIMER_ABSTIME) === 0) timer.arm(now + value, interval);
  else if (!isSystemClock(timer.clockId)) timer.arm(value, interval);
  else timer.arm(now + clock.durationUntil(timer.clockId, process.group, memory, address + 16), interval);
  if (value === 0) timer.interval = timer.base.timers === process.cpu.timers || unit === 1 ? interval : 0;
  if (thread.arg(at + 1) !== 0) memory.store(thread.arg(at + 1), old);
  return 0;
}

function storeTimerSetting(thread: Thread, timer: IntervalTimer, unit: number): number {
  thread.memory.store(thread.arg(1), encodeTimerSetting(timer, unit));
  return 0;
}

function encodeTimerSetting({ interval, remaining }: IntervalTimer, unit: number): Buffer {
  return Buffer.concat([encodeTimespec(interval, unit), encodeTimespec(remaining, unit)]);
}
