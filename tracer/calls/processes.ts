/** Ending processes and waiting for them. The kernel reports the creation of threads and processes as events. */
import { errno, signals, sys } from '../kernel/libc.ts';
import { encodeInts } from '../kernel/memory.ts';
import { encodeSignalInfo, type JobChange } from '../world/jobs.ts';
import { PASS_THROUGH, type Task, type Thread } from '../world/thread.ts';
import { PROCESS_CHANGED } from '../world/threads.ts';
import { forgetSharedFutexes } from '../world/futexes.ts';
import type { World } from '../world/world.ts';
import { quietHandler, retry, stepHandler, type HandlerTable } from './handler.ts';
import { PRCTL } from './lists.ts';
import { encodeRusage } from './machine.ts';
import { waitForAttachedThread } from './ptrace.ts';

const WAIT_FLAGS = { noHang: 1, stopped: 2, continued: 8, keep: 0x1000000 } as const;
const ID_TYPE = { all: 0, pid: 1, group: 2, pidfd: 3 } as const;
const CONTINUED_STATUS = 0xffff;
/** Offsets in `siginfo_t`, and its size. */
const SIGINFO_LAYOUT = { pid: 16, size: 128 } as const;

export const processCalls: HandlerTable = {
  'exit exit_group': stepHandler(() => PASS_THROUGH),
  shmat: quietHandler(({ process }) => {
    forgetSharedFutexes(process);
    return PASS_THROUGH;
  }),
  // The seccomp filter stops it only for executable memory.
  mprotect: quietHandler((thread) => {
    thread.memory.code.beforeProtect(thread.memory, thread.arg(0), thread.arg(0) + thread.arg(1));
    return PASS_THROUGH;
  }),
  wait4: stepHandler((thread, world) => waitForAttachedThread(thread) ?? waitForStatus(thread, world)),
  waitid: stepHandler(waitForInfo),
  // The seccomp filter stops `prctl` only for these two options.
  prctl: quietHandler((thread) => {
    if (thread.intArg(0) === PRCTL.getDumpable) return thread.process.dumpable;
    if (thread.arg(1) !== 0 && thread.arg(1) !== 1) return -errno.EINVAL;
    thread.process.dumpable = thread.arg(1);
    return 0;
  }),
};

function waitForStatus(thread: Thread, world: World): number | Task {
  const pid = thread.intArg(0);
  const options = thread.intArg(2);
  const result = thread.execute({ 2: options | WAIT_FLAGS.noHang });
  if (result !== 0) return replaceChildUsage(thread, result, thread.arg(3), result);
  const change = takeChildStateChange(thread, world, pid, options);
  if (change === undefined)
    return (options & WAIT_FLAGS.noHang) === 0 ? retry(world, { channel: PROCESS_CHANGED }) : 0;
  const status = change.signal === signals.SIGCONT ? CONTINUED_STATUS : (change.signal << 8) | 0x7f;
  if (thread.arg(1) !== 0) thread.memory.store(thread.arg(1), encodeInts(status));
  return replaceChildUsage(thread, change.process.pid, thread.arg(3));
}

function waitForInfo(thread: Thread, world: World): number | Task {
  const { memory } = thread;
  const type = thread.intArg(0);
  const id = thread.intArg(1);
  const options = thread.intArg(3);
  const info =
    thread.arg(2) === 0 ? world.clock.placeInSharedPage(Buffer.alloc(SIGINFO_LAYOUT.size)) : thread.arg(2);
  const result = thread.execute({ 2: info, 3: options | WAIT_FLAGS.noHang });
  if (result < 0) return result;
  const ended = memory.load(info + SIGINFO_LAYOUT.pid, 4).readInt32LE();
  if (ended !== 0)
    return replaceChildUsage(thread, 0, thread.arg(4), (options & WAIT_FLAGS.keep) === 0 ? ended : 0);
  const pidfd = type === ID_TYPE.pidfd ? thread.descriptor(1) : undefined;
  const pid =
    { [ID_TYPE.all]: -1, [ID_TYPE.pid]: id, [ID_TYPE.group]: -id }[type] ?? Number(pidfd?.info('Pid'));
  const change = takeChildStateChange(thread, world, pid, options);
  if (change !== undefined) memory.store(info, encodeSignalInfo(change));
  if (change !== undefined || (options & WAIT_FLAGS.noHang) !== 0)
    return replaceChildUsage(thread, 0, thread.arg(4));
  return pidfd?.isBlocking === false ? -errno.EAGAIN : retry(world, { channel: PROCESS_CHANGED });
}

/** Returns a child that has stopped or continued. `pid` selects children as in `waitpid`. */
function takeChildStateChange(
  { process }: Thread,
  { jobs }: World,
  pid: number,
  options: number,
): JobChange | undefined {
  const isWanted = ({ process: child, signal }: JobChange): boolean =>
    (options & (signal === signals.SIGCONT ? WAIT_FLAGS.continued : WAIT_FLAGS.stopped)) !== 0 &&
    (pid > 0
      ? child.pid === pid
      : pid === -1 || sys.getpgid(child.pid) === (-pid || sys.getpgid(process.pid)));
  return jobs.takeChange(process, isWanted, (options & WAIT_FLAGS.keep) !== 0);
}

/** Replaces the real use of resources by child `pid`, which is 0 unless a child has ended. */
function replaceChildUsage({ memory, process }: Thread, result: number, usage: number, pid = 0): number {
  const time = process.endedChildren.get(pid) ?? 0;
  process.endedChildren.delete(pid);
  process.childrenTime += time;
  if (result >= 0 && usage !== 0) memory.store(usage, encodeRusage(time));
  return result;
}
