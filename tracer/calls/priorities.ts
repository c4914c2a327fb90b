/** Priorities and scheduling policies. Programs read back what they set, but only the tracer schedules threads. */
import { statSync } from 'node:fs';
import { CallError, errno, sys } from '../kernel/libc.ts';
import { encodeInts, readLong } from '../kernel/memory.ts';
import { DEFAULT_PRIORITY, RESET_ON_FORK, type Priority, type Thread } from '../world/thread.ts';
import type { World } from '../world/world.ts';
import { quietHandler, type HandlerTable } from './handler.ts';

const PRIO_PROCESS = 0;
const PRIO_PGRP = 1;
const PRIO_USER = 2;
const NICE_RANGE = { least: -20, most: 19 } as const;
const REAL_TIME_POLICIES = [1, 2];
const NON_REAL_TIME_POLICIES = [0, 3, 5];
const MAX_REAL_TIME_PRIORITY = 99;
const IO_CLASS = { shift: 13, realTime: 1, last: 3 } as const;
/** Offsets in `sched_attr`, and its first size. */
const SCHED_ATTR_LAYOUT = { policy: 4, nice: 16, realTime: 20, size: 48 } as const;
const RLIMIT = { nice: 13, realTime: 14 } as const;

type PriorityTarget = Pick<Thread, 'tid' | 'priority'>;

export const priorityCalls: HandlerTable = {
  // Returns 20 minus the nice value, because negative results are errors.
  getpriority: quietHandler(
    (thread, world) =>
      20 -
      Math.min(
        ...selectedThreads(thread, world, thread.intArg(0), thread.intArg(1)).map(
          ({ priority }) => priority.nice,
        ),
      ),
  ),
  setpriority: quietHandler((thread, world) => {
    const nice = niceOf(thread.intArg(2));
    const targets = selectedThreads(thread, world, thread.intArg(0), thread.intArg(1));
    if (!isRoot(thread) && !targets.every((target) => maySetNice(target, nice))) return -errno.EACCES;
    return changePriority(targets, { nice });
  }),
  ioprio_get: quietHandler(
    (thread, world) => selectedThreads(thread, world, thread.intArg(0) - 1, thread.intArg(1))[0]!.priority.io,
  ),
  ioprio_set: quietHandler((thread, world) => {
    const io = thread.intArg(2);
    if (io >>> IO_CLASS.shift > IO_CLASS.last) return -errno.EINVAL;
    if (io >>> IO_CLASS.shift === IO_CLASS.realTime && !isRoot(thread)) return -errno.EPERM;
    return changePriority(selectedThreads(thread, world, thread.intArg(0) - 1, thread.intArg(1)), { io });
  }),
  sched_getscheduler: quietHandler((thread, world) => targetThread(thread, world).priority.policy),
  sched_setscheduler: quietHandler((thread, world) =>
    setPolicy(thread, targetThread(thread, world), thread.intArg(1), readSchedParam(thread, 2)),
  ),
  sched_getparam: quietHandler((thread, world) => {
    if (thread.arg(1) === 0) return -errno.EINVAL;
    thread.memory.store(thread.arg(1), encodeInts(targetThread(thread, world).priority.realTime));
    return 0;
  }),
  sched_setparam: quietHandler((thread, world) => {
    const target = targetThread(thread, world);
    return setPolicy(thread, target, target.priority.policy, readSchedParam(thread, 1));
  }),
  sched_getattr: quietHandler((thread, world) => {
    if (thread.arg(1) === 0 || thread.intArg(2) < SCHED_ATTR_LAYOUT.size || thread.intArg(3) !== 0)
      return -errno.EINVAL;
    const { policy, nice, realTime } = targetThread(thread, world).priority;
    const attributes = encodeInts(SCHED_ATTR_LAYOUT.size, policy & ~RESET_ON_FORK, 0, 0, nice, realTime);
    thread.memory.store(thread.arg(1), Buffer.concat([attributes], SCHED_ATTR_LAYOUT.size));
    return 0;
  }),
  sched_setattr: quietHandler((thread, world) => {
    if (thread.arg(1) === 0 || thread.intArg(2) !== 0) return -errno.EINVAL;
    const target = targetThread(thread, world);
    const attributes = thread.memory.load(thread.arg(1), SCHED_ATTR_LAYOUT.size);
    const size = attributes.readUInt32LE();
    if (size !== 0 && size < SCHED_ATTR_LAYOUT.size) return -errno.E2BIG;
    const nice = niceOf(attributes.readInt32LE(SCHED_ATTR_LAYOUT.nice));
    if (!isRoot(thread) && !maySetNice(target, nice)) return -errno.EPERM;
    const policy = attributes.readInt32LE(SCHED_ATTR_LAYOUT.policy);
    return (
      setPolicy(thread, target, policy, attributes.readInt32LE(SCHED_ATTR_LAYOUT.realTime)) ||
      changePriority([target], { nice })
    );
  }),
};

/** A thread's folder in `/proc` belongs to its effective user. */
const isRoot = ({ tid, process: { emulatedUser } }: Thread): boolean =>
  process.getuid!() === 0 && (emulatedUser?.uid[1] ?? statSync(`/proc/${tid}`).uid) === 0;
const niceOf = (requestedNice: number): number =>
  Math.min(Math.max(requestedNice, NICE_RANGE.least), NICE_RANGE.most);

/** Returns the threads that the first two arguments of `getpriority` name. */
function selectedThreads(
  thread: Thread,
  { threads }: World,
  which: number,
  who: number,
): readonly PriorityTarget[] {
  if (which < PRIO_PROCESS || which > PRIO_USER) throw new CallError(errno.EINVAL);
  const group = who === 0 ? sys.getpgid(thread.tid) : who;
  const found = threads.allThreads.filter(({ tid, process: { group: node } }) => {
    if (which === PRIO_PROCESS) return tid === (who === 0 ? thread.tid : who);
    if (which === PRIO_PGRP) return sys.getpgid(tid) === group;
    return node === thread.process.group && (who === 0 || who === process.getuid!());
  });
  // A command may ask about its parent, the tracer, whose settings cannot be changed.
  if (which === PRIO_PROCESS && who === process.pid) return [{ tid: who, priority: DEFAULT_PRIORITY }];
  if (found.length === 0) throw new CallError(errno.ESRCH);
  return found;
}

/** Returns the thread that the first argument of a `sched_` call names. */
function targetThread(thread: Thread, world: World): PriorityTarget {
  if (thread.intArg(0) < 0) throw new CallError(errno.EINVAL);
  return selectedThreads(thread, world, PRIO_PROCESS, thread.intArg(0))[0]!;
}

function readSchedParam(thread: Thread, index: number): number {
  if (thread.arg(index) === 0) throw new CallError(errno.EINVAL);
  return thread.memory.load(thread.arg(index), 4).readInt32LE();
}

function setPolicy(caller: Thread, target: PriorityTarget, policy: number, realTime: number): number {
  const isRealTime = REAL_TIME_POLICIES.includes(policy & ~RESET_ON_FORK);
  const isValid = isRealTime
    ? realTime >= 1 && realTime <= MAX_REAL_TIME_PRIORITY
    : NON_REAL_TIME_POLICIES.includes(policy & ~RESET_ON_FORK) && realTime === 0;
  if (!isValid) return -errno.EINVAL;
  if (isRealTime && !isRoot(caller) && realTime > readResourceLimit(target, RLIMIT.realTime))
    return -errno.EPERM;
  return changePriority([target], { policy, realTime });
}

function maySetNice(target: PriorityTarget, nice: number): boolean {
  return nice >= target.priority.nice || 20 - nice <= readResourceLimit(target, RLIMIT.nice);
}

function readResourceLimit({ tid }: PriorityTarget, resource: number): number {
  const limits = Buffer.alloc(16);
  sys.prlimit(tid, resource, null, limits);
  return readLong(limits) < 0 ? Infinity : readLong(limits);
}

function changePriority(targets: readonly PriorityTarget[], changes: Partial<Priority>): 0 {
  for (const target of targets) target.priority = { ...target.priority, ...changes };
  return 0;
}
