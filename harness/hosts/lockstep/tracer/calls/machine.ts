/** System calls that query the machine. Every run sees an idle machine with the same amount of memory. */
import { UPTIME } from '../world/clock.ts';
import { longs, SECOND, timespec } from '../kernel/memory.ts';
import { MEMORY } from '../world/system-files.ts';
import type { Thread } from '../world/thread.ts';
import { quiet, type Family } from './handler.ts';

export const RUSAGE_SIZE = 144;
const TICKS_PER_SECOND = 100;
/** `getpriority` returns 20 minus the nice value. */
const NORMAL_PRIORITY = 20;

export const machineCalls: Family = {
  // Changes of priority are ignored, because the tracer schedules all threads.
  'sched_setscheduler sched_setparam sched_setattr setpriority ioprio_set': quiet(() => 0),
  getpriority: quiet(() => NORMAL_PRIORITY),
  sched_rr_get_interval: quiet((thread) => write(thread, 1, timespec(0))),
  getrusage: quiet((thread) => write(thread, 1, Buffer.alloc(RUSAGE_SIZE))),
  times: quiet((thread, { clock }) => {
    write(thread, 0, Buffer.alloc(32));
    return Math.floor((UPTIME + clock.now / SECOND) * TICKS_PER_SECOND);
  }),
  sysinfo: quiet((thread, { clock }) => {
    const [uptime, free, processes, unit] = [UPTIME + Math.floor(clock.now / SECOND), MEMORY * 0.75, 100, 1];
    return write(thread, 0, longs(uptime, 0, 0, 0, MEMORY, free, 0, 0, 0, 0, processes, 0, 0, unit));
  }),
};

/** Writes to the pointer in argument `index`, unless it is null. */
function write(thread: Thread, index: number, bytes: Buffer): 0 {
  if (thread.arg(index) !== 0) thread.memory.write(thread.arg(index), bytes);
  return 0;
}
