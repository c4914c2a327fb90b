/** System calls that query the machine. Every run sees an idle machine with the same amount of memory. */
import { errno } from '../kernel/libc.ts';
import { encodeLongs, SECOND, encodeTimespec } from '../kernel/memory.ts';
import { MEMORY_BYTES } from '../world/files/system-files.ts';
import type { Thread } from '../world/thread.ts';
import { quietHandler, type HandlerTable } from './handler.ts';

const RUSAGE_SIZE = 144;
const RUSAGE = { children: -1, self: 0, thread: 1 } as const;
/** The size of each field of `utsname`. The host name is the second. */
const UTS_FIELD_SIZE = 65;
const TICKS_PER_SECOND = 100;
/** The peak of every process's resident memory, in KiB. */
const RESIDENT_KIB = 65_536;

export const machineCalls: HandlerTable = {
  sched_rr_get_interval: quietHandler((thread, { threads }) => {
    if (thread.intArg(0) < 0) return -errno.EINVAL;
    if (thread.intArg(0) > 0 && threads.find(thread.intArg(0)) === undefined) return -errno.ESRCH;
    return storeOutputArgument(thread, 1, encodeTimespec(0));
  }),
  getrusage: quietHandler((thread, { cpu }) => {
    const who = thread.intArg(0);
    const { process } = thread;
    if (who < RUSAGE.children || who > RUSAGE.thread) return -errno.EINVAL;
    const time =
      who === RUSAGE.children
        ? process.childrenTime
        : cpu.timeOf(who === RUSAGE.self ? process.cpu : thread.cpu);
    return storeOutputArgument(thread, 1, encodeRusage(time));
  }),
  times: quietHandler((thread, { clock, cpu }) => {
    const ticks = (ns: number): number => Math.floor((ns / SECOND) * TICKS_PER_SECOND);
    const { process } = thread;
    if (thread.arg(0) !== 0)
      storeOutputArgument(
        thread,
        0,
        encodeLongs(ticks(cpu.timeOf(process.cpu)), 0, ticks(process.childrenTime), 0),
      );
    return Math.floor(clock.uptimeOf(process.group) * TICKS_PER_SECOND);
  }),
  uname: quietHandler((thread) => {
    const result = thread.execute();
    const name = Buffer.concat([Buffer.from(thread.process.group.hostName)], UTS_FIELD_SIZE);
    if (result === 0) thread.memory.store(thread.arg(0) + UTS_FIELD_SIZE, name);
    return result;
  }),
  sethostname: quietHandler((thread) => {
    if (process.getuid!() !== 0) return -errno.EPERM;
    if (thread.intArg(1) >>> 0 >= UTS_FIELD_SIZE) return -errno.EINVAL;
    thread.process.group.hostName = thread.memory.load(thread.arg(0), thread.intArg(1)).toString();
    return 0;
  }),
  sysinfo: quietHandler((thread, { clock }) => {
    const uptime = Math.floor(clock.uptimeOf(thread.process.group));
    const free = MEMORY_BYTES * 0.75;
    const processes = 100;
    const unit = 1;
    return storeOutputArgument(
      thread,
      0,
      encodeLongs(uptime, 0, 0, 0, MEMORY_BYTES, free, 0, 0, 0, 0, processes, 0, 0, unit),
    );
  }),
};

/** Returns an `rusage` with `time` ns of user time. */
export function encodeRusage(time: number): Buffer {
  return Buffer.concat([encodeTimespec(time, 1000), encodeLongs(0, 0, RESIDENT_KIB)], RUSAGE_SIZE);
}

function storeOutputArgument(thread: Thread, index: number, bytes: Buffer): 0 {
  thread.memory.store(thread.arg(index), bytes);
  return 0;
}
