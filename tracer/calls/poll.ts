/** Waiting for descriptors. The tracer waits; the kernel then runs the call with a timeout of zero. */
import { readFileSync } from 'node:fs';
import { MILLISECOND } from '../world/clock.ts';
import type { Descriptor } from '../world/descriptors.ts';
import { CallError, errno, POLLIN, POLLOUT, POLLPRI } from '../kernel/libc.ts';
import { encodeLongs, readLong, SECOND, encodeTimespec } from '../kernel/memory.ts';
import { isInterrupted } from '../world/signals.ts';
import { PASS_THROUGH, type Task, type Thread } from '../world/thread.ts';
import type { World } from '../world/world.ts';
import { pollingHandler } from './busy-poll.ts';
import { stepHandler, waitUntilReady, type HandlerTable } from './handler.ts';
import { timeRemaining } from './time.ts';

type WatchedDescriptors = [Descriptor, number][];

const MAX_DESCRIPTORS = 65_536;
const FD_SETSIZE = 1024;
const MASK_SIZE = 8;
/** The kernel's results for a call that a signal has ended. Both become EINTR if a handler runs, and else repeat the call. */
const ERESTARTNOHAND = 514;
const ERESTART_RESTARTBLOCK = 516;

export const pollCalls: HandlerTable = {
  epoll_wait: pollingHandler(3, (thread, world) =>
    epoll(thread, world, deadlineFromMilliseconds(thread, world, 3), 0),
  ),
  epoll_pwait: pollingHandler(3, (thread, world) =>
    epoll(thread, world, deadlineFromMilliseconds(thread, world, 3), signalMaskArgument(thread, 4)),
  ),
  epoll_pwait2: stepHandler((thread, world) =>
    epoll(thread, world, deadlineFromTimespec(thread, world, 3), signalMaskArgument(thread, 4)),
  ),
  poll: pollingHandler(2, function* (thread, world) {
    const descriptors = polledDescriptors(thread);
    if (descriptors === undefined) return PASS_THROUGH;
    const wakeup = yield* waitUntilReady({
      descriptors,
      deadline: deadlineFromMilliseconds(thread, world, 2),
    });
    // The wait may end for a signal or because the descriptor was closed, so the kernel must not start its own.
    if (wakeup === 'ready' && !descriptors.some(([{ isDetached }]) => isDetached)) return PASS_THROUGH;
    const result = thread.execute({ 2: 0 });
    if (result !== -ERESTART_RESTARTBLOCK) return result;
    return wakeup === 'signal' ? -ERESTARTNOHAND : 0;
  }),
  ppoll: stepHandler(function* (thread, world) {
    const descriptors = polledDescriptors(thread);
    const mask = signalMaskArgument(thread, 3);
    const deadline = deadlineFromTimespec(thread, world, 2);
    if (descriptors === undefined || deadline <= world.clock.now) return PASS_THROUGH;
    yield* waitUntilReady({ descriptors, deadline, blockedSignals: signalMaskAt(thread, mask) });
    return pollWithoutWaiting(thread, world, deadline, 2, 1);
  }),
  select: stepHandler((thread, world) => select(thread, world, 1000, 0)),
  pselect6: stepHandler((thread, world) => select(thread, world, 1, indirectMaskAt(thread, thread.arg(5)))),
};

export function signalMaskAt({ memory }: Thread, address: number): bigint | undefined {
  return address === 0 ? undefined : memory.load(address, MASK_SIZE).readBigUInt64LE();
}

/** Returns the address of a signal mask. Throws `CallError` unless the mask has the kernel's size. */
function validateSignalMask(address: number, size: number): number {
  if (address !== 0 && size !== MASK_SIZE) throw new CallError(errno.EINVAL);
  return address;
}

/** For a pointer to the address and size of a signal mask. */
export function indirectMaskAt({ memory }: Thread, pointer: number): number {
  const pair = pointer === 0 ? encodeLongs(0, 0) : memory.load(pointer, 16);
  return validateSignalMask(readLong(pair), readLong(pair, 8));
}

/** For a signal mask in argument `index` and its size in the next one. */
export function signalMaskArgument(thread: Thread, index: number): number {
  return validateSignalMask(thread.arg(index), thread.arg(index + 1));
}

function deadlineFromMilliseconds(thread: Thread, { clock }: World, index: number): number {
  const ms = thread.intArg(index);
  if (ms < 0) return Infinity;
  // The driver's timers count whole ms. Rounding keeps them independent of when it last woke up.
  const start = thread.isDriver && ms > 0 ? clock.now - (clock.now % MILLISECOND) : clock.now;
  return start + ms * MILLISECOND;
}

function deadlineFromTimespec(thread: Thread, { clock }: World, index: number, unit = 1): number {
  if (thread.arg(index) === 0) return Infinity;
  if (unit === 1) return clock.deadlineAfter(thread.memory.readDuration(thread.arg(index)));
  // `select` accepts more than a second's worth of microseconds.
  const timeval = thread.memory.load(thread.arg(index), 16);
  if (readLong(timeval) < 0 || readLong(timeval, 8) < 0) throw new CallError(errno.EINVAL);
  return clock.deadlineAfter(readLong(timeval) * SECOND + readLong(timeval, 8) * unit);
}

function* epoll(thread: Thread, { clock }: World, deadline: number, mask: number): Task {
  const descriptor = thread.descriptor(0);
  if (descriptor?.isEpoll !== true || thread.intArg(2) <= 0 || deadline <= clock.now) return PASS_THROUGH;
  const blockedSignals = signalMaskAt(thread, mask);
  const wait = {
    descriptors: [[descriptor, POLLIN]],
    deadline,
    blockedSignals,
    failsAfterStop: true,
  } as const;
  const wakeup = yield* waitUntilReady(wait);
  if (wakeup === 'signal' && !isInterrupted(thread, wait)) return -errno.EINTR;
  return wakeup === 'timeout' || (descriptor.isDetached && wakeup === 'ready') ? 0 : PASS_THROUGH;
}

function* select(thread: Thread, world: World, unit: number, mask: number): Task {
  const { memory } = thread;
  const count =
    thread.intArg(0) > FD_SETSIZE
      ? Math.min(thread.intArg(0), readDescriptorTableSize(thread))
      : thread.intArg(0);
  if (count < 0) return PASS_THROUGH;
  const sets = [POLLIN, POLLOUT, POLLPRI].flatMap((events, index) => {
    const address = thread.arg(index + 1);
    return address === 0 ? [] : [{ events, address, bits: memory.load(address, Math.ceil(count / 8)) }];
  });
  const requestedEvents: [number, number][] = [];
  for (const { events, bits } of sets)
    for (let fd = 0; fd < count; fd++)
      if ((bits[fd >> 3]! & (1 << (fd & 7))) !== 0) requestedEvents.push([fd, events]);
  const deadline = deadlineFromTimespec(thread, world, 4, unit);
  let descriptors = descriptorsToWatch(thread, requestedEvents);
  if (descriptors === undefined || deadline <= world.clock.now) return PASS_THROUGH;
  for (;;) {
    const wakeup = yield* waitUntilReady({
      descriptors,
      deadline,
      blockedSignals: signalMaskAt(thread, mask),
    });
    const result = pollWithoutWaiting(thread, world, deadline, 4, unit);
    if (result !== 0 || wakeup !== 'ready') return result;
    // `poll` always reports a hang-up, but `select` does so only in the set of readable descriptors.
    descriptors = descriptors.filter(([each, events]) => each.fd >= 0 && !each.isReady(events));
    for (const { address, bits } of sets) memory.store(address, bits);
  }
}

/** Runs a call without waiting, and writes the remaining time back to its timeout, which is argument `index`. */
function pollWithoutWaiting(
  thread: Thread,
  { clock }: World,
  until: number,
  index: 2 | 4,
  unit: number,
): number {
  if (thread.arg(index) !== 0)
    thread.memory.write(thread.arg(index), encodeTimespec(timeRemaining(until, clock.now), unit));
  return thread.execute({ [index]: clock.zeroTimeoutAddress });
}

/** Returns undefined if a descriptor is invalid, which the kernel reports without waiting. */
function polledDescriptors(thread: Thread): WatchedDescriptors | undefined {
  const count = thread.intArg(1);
  if (count < 0 || count > MAX_DESCRIPTORS) return undefined;
  const entries = thread.memory.load(thread.arg(0), count * 8);
  const requestedEvents: [number, number][] = [];
  for (let at = 0; at < entries.length; at += 8)
    if (entries.readInt32LE(at) >= 0)
      requestedEvents.push([entries.readInt32LE(at), entries.readUInt16LE(at + 4)]);
  return descriptorsToWatch(thread, requestedEvents);
}

/** Programs pass the limit of open files to `select`, which ignores the numbers beyond the table of descriptors. */
function readDescriptorTableSize({ tid }: Thread): number {
  return Number(/^FDSize:\s*(\d+)/m.exec(readFileSync(`/proc/${tid}/status`, 'latin1'))?.[1]);
}

function descriptorsToWatch(
  { process }: Thread,
  requestedEvents: readonly [number, number][],
): WatchedDescriptors | undefined {
  const watchedDescriptors: WatchedDescriptors = [];
  for (const [fd, events] of requestedEvents) {
    const descriptor = process.descriptors.get(fd);
    if (descriptor === undefined) return undefined;
    watchedDescriptors.push([descriptor, events]);
  }
  return watchedDescriptors;
}
