/** Ending processes and waiting for them. The kernel reports the creation of threads and processes as events. */
import { PASS, type Task, type Thread } from '../world/thread.ts';
import { PROCESS_ENDED } from '../world/threads.ts';
import type { World } from '../world/world.ts';
import { retry, step, type Family } from './handler.ts';
import { RUSAGE_SIZE } from './machine.ts';

const WNOHANG = 1;
/** Offsets in `siginfo_t`. */
const CHILD = { pid: 16, times: 32 } as const;

export const processCalls: Family = {
  'exit exit_group': step(() => PASS),
  wait4: step((thread, world) => {
    const result = thread.execute({ 2: thread.int(2) | WNOHANG });
    return collected(thread, world, result, result === 0 && (thread.int(2) & WNOHANG) === 0, thread.arg(3));
  }),
  waitid: step((thread, world) => {
    const info = thread.arg(2) === 0 ? world.clock.lend(Buffer.alloc(128)) : thread.arg(2);
    const result = thread.execute({ 2: info, 3: thread.int(3) | WNOHANG });
    const isRunning = result === 0 && thread.memory.struct(info + CHILD.pid, 4).readInt32LE() === 0;
    if (result === 0) thread.memory.write(info + CHILD.times, Buffer.alloc(16));
    return collected(thread, world, result, isRunning && (thread.int(3) & WNOHANG) === 0, thread.arg(4));
  }),
};

function collected(
  thread: Thread,
  world: World,
  result: number,
  mustWait: boolean,
  usage: number,
): number | Task {
  if (mustWait) return retry(world, { channel: PROCESS_ENDED });
  if (usage !== 0) thread.memory.write(usage, Buffer.alloc(RUSAGE_SIZE));
  return result;
}
