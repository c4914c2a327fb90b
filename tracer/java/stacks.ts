/** Adds Java's frames and monitors to the threads of a dump. */
import type { Dump, DumpedThread, Frame } from '../client/stacks/dump.ts';
import type { Process } from '../world/thread.ts';
import type { HotSpot } from './hotspot/hotspot.ts';
import { readJavaThreads, threadsInCycles } from './hotspot/threads.ts';
import { isJdkClass, isToolClass } from './scope.ts';

export const isProgramFrame = ({ function: name = '' }: Frame): boolean =>
  !isJdkClass(name) && !isToolClass(name);

export function withJavaStacks(dump: Dump, vm: HotSpot | undefined, process: Process): Dump {
  if (vm === undefined) return dump;
  const java = readJavaThreads(vm, process);
  const byId = new Map([...java].map(([{ id }, thread]) => [id, thread]));
  // After a signal, the native frames show the cause, and an unwinder adds them later.
  if (dump.signal !== undefined)
    return {
      ...dump,
      threads: dump.threads.map((thread) => ({ ...thread, callers: byId.get(thread.tid)?.frames() })),
    };
  const threads = dump.threads.map((thread): DumpedThread => {
    const { frames, blockedAt } = byId.get(thread.tid) ?? {};
    const monitor = blockedAt && { className: blockedAt.className, owner: blockedAt.owner.number };
    return { ...thread, call: undefined, frames: frames?.() ?? [], monitor };
  });
  const cycle = new Set(threadsInCycles(java).map(({ id }) => id));
  const criteria: ((thread: DumpedThread) => boolean)[] = [
    // A thread of the JVM ends the process for the one that has called `System.exit`.
    ({ frames }) =>
      dump.cause === 'crash' && frames!.some((frame) => frame.function === 'java.lang.Shutdown.halt'),
    ({ isInvolved, tid }) => isInvolved && cycle.has(tid),
    ({ isInvolved, frames }) => isInvolved && frames!.some(isProgramFrame),
    ({ isInvolved, frames }) => isInvolved && frames!.length > 0,
  ];
  const isInvolved = criteria.find((criterion) => threads.some(criterion));
  return isInvolved === undefined
    ? dump
    : { ...dump, threads: threads.map((thread) => ({ ...thread, isInvolved: isInvolved(thread) })) };
}
