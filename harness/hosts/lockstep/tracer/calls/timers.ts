/** Timers that send a signal or make a descriptor readable. */
import { syscallNumber } from '../../syscall-names.ts';
import type { Descriptor, Substitute } from '../world/descriptors.ts';
import { errno, signals, sys } from '../kernel/libc.ts';
import { SECOND, timespec } from '../kernel/memory.ts';
import { clearEvents, countEvent, signalSent } from '../world/signals.ts';
import type { Process, Thread } from '../world/thread.ts';
import { IntervalTimer } from '../world/timers.ts';
import { Unsupported, type World } from '../world/world.ts';
import { quiet, type Family } from './handler.ts';
import { TIMER_ABSTIME } from './time.ts';

export const EVENTFD = syscallNumber('eventfd2');
const ITIMER_REAL = 0;
const ALARM_ID = -1;
const [SIGEV_NONE, SIGEV_THREAD_ID] = [1, 4];
const SI_TIMER = -2;
const MICROSECOND = 1000;

/** Replaces a timerfd. Reading an eventfd likewise returns and resets a count. */
class TimerDescriptor implements Substitute {
  users = 0;
  readonly timer: IntervalTimer;
  readonly events: Descriptor;

  constructor(descriptor: Descriptor, clockId: number, { timers }: World) {
    this.events = descriptor.duplicate();
    this.timer = new IntervalTimer(timers, () => countEvent(this.events), clockId);
  }

  dispose(): void {
    this.timer.arm(Infinity);
    this.events.close();
  }
}

export const timerCalls: Family = {
  alarm: quiet((thread, world) => {
    const timer = alarmOf(thread.process, world);
    const [left, seconds] = [timer.remaining(world.clock.now), thread.int(0) >>> 0];
    timer.arm(seconds === 0 ? Infinity : world.clock.after(seconds * SECOND));
    return Math.ceil(left / SECOND);
  }),
  // Timers of CPU time never fire, because computing takes no virtual time.
  setitimer: quiet((thread, world) => {
    const timer = thread.int(0) === ITIMER_REAL ? alarmOf(thread.process, world) : idleTimer(world);
    report(thread, world, timer, thread.arg(2), MICROSECOND);
    return thread.int(0) === ITIMER_REAL ? set(thread, world, timer, thread.arg(1), 0, MICROSECOND) : 0;
  }),
  getitimer: quiet((thread, world) => {
    const timer = thread.int(0) === ITIMER_REAL ? alarmOf(thread.process, world) : idleTimer(world);
    return report(thread, world, timer, thread.arg(1), MICROSECOND);
  }),
  timer_create: quiet(createTimer),
  timer_settime: quiet((thread, world) => replace(thread, world, thread.process.timers.get(thread.int(0)))),
  timer_gettime: quiet((thread, world) =>
    report(thread, world, thread.process.timers.get(thread.int(0)), thread.arg(1)),
  ),
  timer_getoverrun: quiet(() => 0),
  timer_delete: quiet((thread) => {
    thread.process.timers.get(thread.int(0))?.arm(Infinity);
    return thread.process.timers.delete(thread.int(0)) ? 0 : -errno.EINVAL;
  }),
  timerfd_create: quiet((thread, world) => {
    const { descriptors } = thread.process;
    const fd = thread.execute({ 0: 0 }, EVENTFD);
    if (fd >= 0) descriptors.attach(fd, new TimerDescriptor(descriptors.get(fd)!, thread.int(0), world));
    return fd;
  }),
  timerfd_settime: quiet((thread, world) => {
    const { timer, events } = timerDescriptorOf(thread);
    clearEvents(events);
    return replace(thread, world, timer);
  }),
  timerfd_gettime: quiet((thread, world) =>
    report(thread, world, timerDescriptorOf(thread).timer, thread.arg(1)),
  ),
};

function timerDescriptorOf(thread: Thread): TimerDescriptor {
  const substitute = thread.descriptor(0)?.substitute;
  if (substitute instanceof TimerDescriptor) return substitute;
  throw new Unsupported('used a timerfd that it had duplicated or received from another process');
}

const idleTimer = ({ timers }: World): IntervalTimer => new IntervalTimer(timers, () => undefined);

function alarmOf(process: Process, { timers }: World): IntervalTimer {
  const timer =
    process.timers.get(ALARM_ID) ??
    new IntervalTimer(timers, () => {
      sys.kill(process.pid, signals.SIGALRM);
      signalSent(process);
    });
  process.timers.set(ALARM_ID, timer);
  return timer;
}

function createTimer(thread: Thread, { timers, threads }: World): number {
  const { process, memory } = thread;
  const id = Math.max(ALARM_ID, ...process.timers.keys()) + 1;
  // Without a `sigevent`, the timer sends SIGALRM with its id.
  const event =
    thread.arg(1) === 0
      ? Buffer.from(Int32Array.of(id, 0, signals.SIGALRM, 0, 0).buffer)
      : memory.struct(thread.arg(1), 20);
  const [signal, notify, tid] = [event.readInt32LE(8), event.readInt32LE(12), event.readInt32LE(16)];
  const info = Buffer.alloc(128);
  info.set(Buffer.from(Int32Array.of(signal, 0, SI_TIMER, 0, id).buffer));
  event.copy(info, 24, 0, 8);
  const fire = (): void => {
    if (notify === SIGEV_NONE) return;
    if (notify === SIGEV_THREAD_ID) sys.queueToThread(process.pid, tid, signal, info);
    else sys.queueToProcess(process.pid, signal, info);
    signalSent(process, notify === SIGEV_THREAD_ID ? threads.find(tid) : undefined);
  };
  process.timers.set(id, new IntervalTimer(timers, fire, thread.int(0)));
  memory.write(thread.arg(2), Buffer.from(Int32Array.of(id).buffer));
  return 0;
}

/** Handles the arguments that `timer_settime` and `timerfd_settime` share. */
function replace(thread: Thread, world: World, timer: IntervalTimer | undefined): number {
  if (timer === undefined) return -errno.EINVAL;
  report(thread, world, timer, thread.arg(3));
  return set(thread, world, timer, thread.arg(2), thread.int(1));
}

/** Arms a timer from an interval and a first expiry at `address`. */
function set(
  thread: Thread,
  { clock }: World,
  timer: IntervalTimer,
  address: number,
  flags: number,
  unit = 1,
): number {
  const { memory, process } = thread;
  const value = address === 0 ? 0 : memory.duration(address + 16, unit);
  const isAbsolute = (flags & TIMER_ABSTIME) !== 0;
  const at = isAbsolute ? clock.at(timer.clockId, process.group, memory, address + 16) : clock.after(value);
  timer.arm(value === 0 ? Infinity : at, memory.duration(address, unit));
  return 0;
}

function report(
  thread: Thread,
  { clock }: World,
  timer: IntervalTimer | undefined,
  address: number,
  unit = 1,
): number {
  if (timer === undefined) return -errno.EINVAL;
  const times = [timer.interval, timer.remaining(clock.now)].map((ns) => timespec(ns, unit));
  if (address !== 0) thread.memory.write(address, Buffer.concat(times));
  return 0;
}
