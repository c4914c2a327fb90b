/** The set of processors that a thread may use. It only determines what the thread is told; the tracer schedules all threads. */
import { errno } from '../kernel/libc.ts';
import { encodeInts } from '../kernel/memory.ts';
import { cpuBits } from '../world/processors.ts';
import type { Thread } from '../world/thread.ts';
import type { World } from '../world/world.ts';
import { quietHandler, type HandlerTable } from './handler.ts';

const MASK_SIZE = 8;

export const affinityCalls: HandlerTable = {
  sched_getaffinity: quietHandler((thread, world) => {
    const size = thread.intArg(1) >>> 0;
    if (size < MASK_SIZE || size % MASK_SIZE !== 0) return -errno.EINVAL;
    const target = targetThread(thread, world);
    if (target === undefined) return -errno.ESRCH;
    const mask = Buffer.alloc(MASK_SIZE);
    mask.writeBigUInt64LE(cpuBits(world.processors.getAllowedCpus(target)));
    thread.memory.store(thread.arg(2), mask);
    return MASK_SIZE;
  }),
  sched_setaffinity: quietHandler((thread, world) => {
    const size = Math.min(thread.intArg(1) >>> 0, MASK_SIZE);
    const mask = thread.memory.load(thread.arg(2), size);
    const target = targetThread(thread, world);
    if (target === undefined) return -errno.ESRCH;
    const allowed = world.processors.cpuIds.filter((cpu) => ((mask[cpu >> 3] ?? 0) & (1 << (cpu & 7))) !== 0);
    if (allowed.length === 0) return -errno.EINVAL;
    target.affinity = allowed;
    return 0;
  }),
  getcpu: quietHandler((thread, { processors }) => {
    for (const [index, value] of [processors.getCurrentCpu(thread), 0].entries())
      if (thread.arg(index) !== 0) thread.memory.store(thread.arg(index), encodeInts(value));
    return 0;
  }),
};

function targetThread(thread: Thread, { threads }: World): Thread | undefined {
  return thread.intArg(0) === 0 ? thread : threads.find(thread.intArg(0));
}
