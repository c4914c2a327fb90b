/** Adds Java's frames and monitors to the threads of a dump. */
import type { Dump, DumpedThread, Frame } from '../client/stacks/dump.ts';
import type { Process, Thread } from '../world/thread.ts';
import type { HotSpot } from './hotspot/hotspot.ts';
import { readJavaThreads, threadsInCycles } from './hotspot/threads.ts';
import { isBuildToolClass, isJdkClass, isLanguageClass, isToolClass } from './scope.ts';

/** Starts the shutdown hooks, such as that of `java.util.logging`, when a runner calls `System.exit`. */
const SHUTDOWN = 'java.lang.Shutdown.runHooks';

export const isProgramFrame = ({ function: name = '' }: Frame): boolean =>
  !isJdkClass(name) && !isLanguageClass(name) && !isToolClass(name);

/** Returns whether a thread's current call comes from the JVM itself or from a build tool. A test framework may run tests in parallel. */
export function actsForTools(vm: HotSpot, thread: Thread): boolean {
  const frames = readJavaThreads(vm, thread.process).get(thread)?.frames() ?? [];
  const caller = frames
    .map((frame) => frame.function!)
    .find((name) => name === SHUTDOWN || !isJdkClass(name));
  return caller === undefined || caller === SHUTDOWN || isBuildToolClass(caller);
}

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
