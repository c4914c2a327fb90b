/** Closing, duplicating and passing descriptors. The tracer's copies must follow the originals. */
import { readdirSync } from 'node:fs';
import { syscallNumber } from '../../client/syscall-names.ts';
import { readFilter } from '../../kernel/filter.ts';
import { sys } from '../../kernel/libc.ts';
import { encodeLongs } from '../../kernel/memory.ts';
import { REALTIME } from '../../world/clock.ts';
import type { Descriptor } from '../../world/descriptors.ts';
import { PASS_THROUGH, type Outcome, type Process, type Thread } from '../../world/thread.ts';
import type { World } from '../../world/world.ts';
import { quietHandler, perOwnerState, type HandlerTable } from '../handler.ts';
import {
  F_SETFL,
  FCNTL,
  FIONBIO,
  INTERFACE_IOCTLS,
  SET_OWNER_IOCTLS,
  TIMESTAMP_UNITS_BY_IOCTL,
} from '../lists.ts';
import { describeInterface } from '../network/interfaces.ts';
import { waitForRecordLock } from './locks.ts';

/** With any other flag, `close_range` fails or closes nothing yet. */
const CLOSE_RANGE_UNSHARE = 2;
const O_CLOEXEC = 0x80000;
const EPOLL_CTL_DEL = 2;
const F_GETFD = 1;
const F_SETFD = 2;
const SIGNAL_REQUEST_COMMANDS: readonly number[] = [
  FCNTL.setOwner,
  FCNTL.setOwnerExtended,
  FCNTL.setLease,
  FCNTL.notify,
];
const DUP3 = syscallNumber('dup3');
const SECCOMP = syscallNumber('seccomp');
/** The flags apply the filter to all threads, without speculation barriers. */
const SET_MODE_FILTER = 1;
const FILTER_FLAGS = 1 | 4;

/** Copies of the timer and signal descriptors that are on their way to another process. */
const descriptorsInTransit = perOwnerState((): Descriptor[] => []);

const waitsForLock = (thread: Thread): boolean =>
  thread.intArg(1) === FCNTL.waitForLock || thread.intArg(1) === FCNTL.waitForFileLock;

export const descriptorCalls: HandlerTable = {
  close: quietHandler((thread, world) => close(thread.process, world, thread.intArg(0))),
  dup: quietHandler(duplicateDescriptor),
  'dup2 dup3': quietHandler((thread, world) => {
    const hasBadFlags = thread.syscall === DUP3 && (thread.intArg(2) & ~O_CLOEXEC) !== 0;
    if (thread.intArg(0) === thread.intArg(1) || hasBadFlags || thread.descriptor(0) === undefined)
      return PASS_THROUGH;
    close(thread.process, world, thread.intArg(1));
    return duplicateDescriptor(thread, world);
  }),
  close_range: quietHandler((thread, world) => {
    if ((thread.intArg(2) & ~CLOSE_RANGE_UNSHARE) !== 0) return PASS_THROUGH;
    for (const fd of [...thread.process.descriptors.copiesByFd.keys()])
      if (fd >= thread.intArg(0) >>> 0 && fd <= thread.intArg(1) >>> 0) close(thread.process, world, fd);
    return PASS_THROUGH;
  }),
  // The seccomp filter stops these two calls only for a few commands (`CONDITIONAL_STOPS`).
  fcntl: {
    isQuiet: (thread) => !waitsForLock(thread),
    handle(thread, world) {
      if (waitsForLock(thread)) return waitForRecordLock(thread, world);
      if (thread.intArg(1) === F_SETFL) return makeBlocking(thread, world);
      const duplicates =
        thread.intArg(1) === FCNTL.duplicate || thread.intArg(1) === FCNTL.duplicateCloseOnExec;
      if (duplicates) return duplicateDescriptor(thread, world);
      return SIGNAL_REQUEST_COMMANDS.includes(thread.intArg(1))
        ? requestIoSignals(thread, world)
        : PASS_THROUGH;
    },
  },
  ioctl: quietHandler((thread, world) => {
    if (thread.intArg(1) === FIONBIO)
      return thread.memory.readStruct(thread.arg(2), 4).readInt32LE() === 0
        ? makeBlocking(thread, world)
        : PASS_THROUGH;
    if (Object.values<number>(INTERFACE_IOCTLS).includes(thread.intArg(1)))
      return describeInterface(thread, world);
    const unit = TIMESTAMP_UNITS_BY_IOCTL[thread.intArg(1)];
    if (unit === undefined)
      return SET_OWNER_IOCTLS.includes(thread.intArg(1)) ? requestIoSignals(thread, world) : PASS_THROUGH;
    const result = thread.execute();
    const [seconds, ns] = world.clock.read(REALTIME, thread.process.group);
    if (result === 0) thread.memory.store(thread.arg(2), encodeLongs(seconds, Math.floor(ns / unit)));
    return result;
  }),
};

/** The flag belongs to the open file, which other descriptors and processes may share. */
function makeBlocking(thread: Thread, { threads }: World): Outcome {
  const inode = thread.descriptor(0)?.inode;
  for (const { descriptors } of threads.processes.values())
    descriptors.clearBudgets((descriptor) => descriptor.inode === inode);
  return PASS_THROUGH;
}

function requestIoSignals(thread: Thread, { kernelSignals, threads }: World): Outcome {
  const owner =
    thread.intArg(1) === FCNTL.setOwner ? threads.processes.get(Math.abs(thread.intArg(2))) : undefined;
  kernelSignals.ioSignalOwners.add(owner ?? thread.process);
  return PASS_THROUGH;
}

function duplicateDescriptor(thread: Thread, world: World): Outcome {
  const { descriptors, tracedReads } = thread.process;
  const substitute = descriptors.copiesByFd.get(thread.intArg(0))?.substitute;
  const checksReads = tracedReads.has(thread.intArg(0)) && thread.descriptor(0)?.kind === 'random';
  if (substitute === undefined && !checksReads) return PASS_THROUGH;
  const fd = thread.execute();
  if (fd >= 0) descriptors.attach(fd, substitute);
  if (fd >= 0 && checksReads) traceReads(thread, world, fd);
  return fd;
}

/**
 * Makes `pread` on descriptor `fd` stop from now on, in this process and its descendants. Stopping it for all
 * descriptors would slow databases down.
 */
export function traceReads(thread: Thread, { clock }: World, fd: number): void {
  const { tracedReads } = thread.process;
  if (tracedReads.has(fd)) return;
  tracedReads.add(fd);
  const filter = readFilter(fd);
  const program = clock.placeInSharedPage(
    encodeLongs(filter.length / 8, clock.placeInSharedPage(filter, 16)),
  );
  thread.execute({ 0: SET_MODE_FILTER, 1: FILTER_FLAGS, 2: program }, SECCOMP);
}

/** Call before a process sends descriptors through a socket. */
export function trackSentDescriptors({ descriptors }: Process, world: World, fds: readonly number[]): void {
  for (const fd of fds) {
    const descriptor = descriptors.copiesByFd.get(fd);
    if (descriptor?.substitute === undefined) continue;
    descriptor.retain();
    descriptorsInTransit(world).push(descriptor);
  }
}

/** Call after a process has received descriptors. */
export function trackReceivedDescriptors(
  { descriptors }: Process,
  world: World,
  fds: readonly number[],
): void {
  const inTransit = descriptorsInTransit(world);
  for (const fd of inTransit.length === 0 ? [] : fds) {
    const id = descriptors.get(fd)?.info('eventfd-id');
    const index = inTransit.findIndex((sent) => sent.info('eventfd-id') === id);
    if (index < 0) continue;
    descriptors.attach(fd, inTransit[index]!.substitute);
    inTransit.splice(index, 1)[0]!.close();
  }
}

function close(process: Process, { network }: World, fd: number): Outcome {
  const { descriptors } = process;
  const descriptor = network.mayDelayClose ? descriptors.get(fd) : undefined;
  if (descriptor !== undefined && network.beforeClose(descriptor)) leaveEpollSets(process, descriptor, fd);
  descriptors.forget(fd);
  return PASS_THROUGH;
}

/**
 * Removes a socket that the tracer keeps open from the process's epoll sets, as closing it would have. An entry is
 * identified by the file and its descriptor number, so the tracer briefly gives its copy the same number.
 */
function leaveEpollSets({ memory, descriptors }: Process, socket: Descriptor, number: number): void {
  for (const name of readdirSync(`/proc/${memory.tid}/fd`)) {
    const epoll = descriptors.get(Number(name));
    if (epoll?.isEpoll !== true) continue;
    const saved = sys.fcntl(number, FCNTL.duplicate, number + 1);
    const flags = sys.fcntl(number, F_GETFD, 0);
    const set = epoll.fd === number ? saved : epoll.fd;
    sys.dup2(socket.fd, number);
    sys.epollCtl(set, EPOLL_CTL_DEL, number, null);
    if (saved >= 0) {
      sys.dup2(saved, number);
      // Without its close-on-exec flag, the programs of later runs would inherit the tracer's descriptor.
      sys.fcntl(number, F_SETFD, flags);
    }
    sys.close(saved >= 0 ? saved : number);
  }
}
