/** The table of traced threads and processes: their creation, their end, and the groups they belong to. */
import type { Random } from '../../nemesis/random.ts';
import { ChangedCode } from '../kernel/changed-code.ts';
import { readCreation } from '../kernel/creation.ts';
import { signals, sys } from '../kernel/libc.ts';
import { encodeInts } from '../kernel/memory.ts';
import { ProcessIds, type IdNumbering } from './process-ids.ts';
import { prepareRobustLocks } from './robust-locks.ts';
import { isStop, type ThreadStopWaiter } from '../kernel/stops.ts';
import { inheritedPriority, Process, Thread, type Group, type IdPair, type ThreadQueue } from './thread.ts';

/** The channel that is notified whenever a process ends, stops or continues. */
export const PROCESS_CHANGED = 'process changed';

const LONE_DRIVER_PATIENCE = 60;

export interface ThreadsListener {
  onThreadEnd(thread: Thread): void;
  /** Called while the tracer still holds its copies of the process's descriptors. */
  onProcessEnd(process: Process, status: number): void;
}

export class Threads {
  /** In order of creation. Every choice among threads follows this order. */
  readonly allThreads: Thread[] = [];
  readonly processes = new Map<number, Process>();
  readonly groups = new Map<string, Group>();
  readonly ids: ProcessIds;
  readonly #stopWaiter: ThreadStopWaiter;
  readonly #queue: ThreadQueue;
  readonly #randomStreamOf: (process: number) => Random;
  readonly #listener: ThreadsListener;
  #createdCount = 0;
  #threadCount = 0;

  /** `bytesOf` returns the stream of random bytes of the nth process. */
  constructor(
    stops: ThreadStopWaiter,
    queue: ThreadQueue,
    bytesOf: (process: number) => Random,
    listener: ThreadsListener,
    numbering: IdNumbering,
  ) {
    this.ids = new ProcessIds(
      numbering,
      (tid) => this.processes.has(tid) || this.find(tid) !== undefined,
      () => [...this.processes.keys()],
    );
    this.#stopWaiter = stops;
    this.#queue = queue;
    this.#randomStreamOf = bytesOf;
    this.#listener = listener;
  }

  group(name: string, isDriver = false): Group {
    const group = this.groups.getOrInsertComputed(name, () => ({
      name,
      index: this.groups.size,
      isDriver,
      skew: undefined,
      restartedAt: undefined,
      restarts: 0,
      hostName: 'localhost',
      errors: new Set(),
    }));
    return group;
  }

  find(tid: number): Thread | undefined {
    return this.allThreads.find((thread) => thread.tid === tid);
  }

  /** Like `find`, for the id that programs see. */
  findById(id: number): Thread | undefined {
    return this.allThreads.find((thread) => thread.id === id);
  }

  /** `id` is given for a process that an earlier run has started. */
  addProcess(pid: number, group: Group, parent?: Process, id?: number): Thread {
    const ids = [pid, this.ids.add(pid, id)] as const;
    const process = new Process(ids, group, this.#randomStreamOf(this.#createdCount++), parent);
    this.processes.set(pid, process);
    return this.#add(ids, process);
  }

  /** Registers a thread that `process` already has. */
  addThread(tid: number, process: Process, id?: number): Thread {
    return this.#add([tid, this.ids.add(tid, id)], process);
  }

  /** Registers the thread or process that `parent` has just created. */
  addChild(parent: Thread): Thread {
    const tid = parent.readEventMessage();
    this.#stopWaiter.nextStatus(tid);
    const { process } = parent;
    const isThread = sys.tgkill(process.pid, tid, 0) === 0;
    const child = isThread ? this.addThread(tid, process) : this.addProcess(tid, process.group, process);
    const { sharesMemory, parentTid, childTid } = readCreation(parent, process.memory);
    if (!isThread && sharesMemory) child.process.memoryId = process.memoryId;
    if (!isThread) child.memory.code = sharesMemory ? process.memory.code : process.memory.code.fork();
    if (child.id !== tid) {
      parent.pendingResult = child.id;
      if (parentTid !== undefined) parent.memory.write(parentTid, encodeInts(child.id));
      if (childTid !== undefined) child.memory.write(childTid, encodeInts(child.id));
    }
    parent.hasCreatedThread ||= isThread;
    child.affinity = parent.affinity;
    child.priority = inheritedPriority(parent.priority);
    return child;
  }

  /** Call before each turn. Faultline's own start and end can compute for long on a slow machine, which is no spin. */
  beginTurn({ isDriver }: Thread): void {
    this.#stopWaiter.patience = isDriver && this.processes.size === 1 ? LONE_DRIVER_PATIENCE : 1;
  }

  /** Wakes the threads that wait on `channel`. */
  notify(channel: unknown): void {
    for (const thread of this.allThreads) if (thread.wait?.channel === channel) thread.wake('ready');
  }

  /** Call after `exec`, which has ended all other threads of the process. */
  afterExec(thread: Thread): void {
    const { process } = thread;
    for (const other of [...process.threads]) {
      if (other === thread) continue;
      if (other.tid !== process.pid) this.#stopWaiter.waitForExit(other.tid);
      this.#remove(other);
    }
    thread.tid = process.pid;
    thread.id = process.id;
    if (process.memory.tid !== process.pid) process.descriptors.useThread(process.pid);
    process.memory.tid = process.pid;
    process.dumpable = 1;
    process.memoryId = {};
    for (const [id, timer] of process.timers) {
      if (id < 0) continue;
      timer.disarm();
      process.timers.delete(id);
    }
    leaveMemory(process);
    process.descriptors.afterExec();
    this.#releaseParent(process);
  }

  /** Call when a thread has left through `exit` and its process lives on. */
  threadEnded(thread: Thread): void {
    this.#remove(thread);
    const { memory, descriptors, threads } = thread.process;
    const [other] = threads;
    if (memory.tid === thread.tid && other !== undefined) {
      memory.tid = other.tid;
      descriptors.useThread(other.tid);
    }
    this.#listener.onThreadEnd(thread);
  }

  /** Call when `thread` has ended with `status`, and its process with it. Waits for the other threads. */
  processEnded(thread: Thread, status: number): void {
    this.#remove(thread);
    this.#reap(thread.process, thread.tid === thread.process.pid ? status : undefined);
  }

  /** Returns when the process is gone, so that the moment of its end does not depend on the machine. */
  kill(process: Process): void {
    prepareRobustLocks(process.threads);
    sys.kill(process.pid, signals.SIGKILL);
    this.#reap(process, undefined);
  }

  /** Removes processes that the kernel killed, for example for lack of memory. Returns false if there were none. */
  collectKilled(): boolean {
    if (this.#stopWaiter.earlyStatuses.size === 0) return false;
    for (const [tid, status] of this.#stopWaiter.earlyStatuses) {
      if (isStop(status)) continue;
      const thread = this.find(tid);
      // An unknown id belongs to a zombie that the tracer has inherited from its parent.
      if (thread === undefined) this.#stopWaiter.earlyStatuses.delete(tid);
      else this.#reap(thread.process, undefined);
    }
    return true;
  }

  #reap(process: Process, leaderStatus: number | undefined): void {
    for (const thread of [...process.threads]) {
      if (thread.tid !== process.pid) this.#stopWaiter.waitForExit(thread.tid);
      this.#remove(thread);
    }
    // The kernel reports the main thread last.
    const status = leaderStatus ?? this.#stopWaiter.waitForExit(process.pid);
    this.processes.delete(process.pid);
    this.#listener.onProcessEnd(process, status);
    for (const timer of process.timers.values()) timer.disarm();
    process.descriptors.close();
    leaveMemory(process);
    this.#releaseParent(process);
    this.notify(PROCESS_CHANGED);
  }

  #add(ids: IdPair, process: Process): Thread {
    const thread = new Thread(ids, process, this.#stopWaiter, this.#queue, this.#threadCount++);
    process.threads.add(thread);
    this.allThreads.push(thread);
    thread.requeue();
    return thread;
  }

  #remove(thread: Thread): void {
    thread.process.threads.delete(thread);
    this.allThreads.splice(this.allThreads.indexOf(thread), 1);
    thread.hasEnded = true;
    thread.requeue();
    const { task } = thread;
    thread.task = undefined;
    task?.return(0);
  }

  #releaseParent(process: Process): void {
    process.vforkParent?.wake('ready');
    process.vforkParent = undefined;
  }
}

/** Call after `exec` or the end of a process. After `vfork`, the parent goes on with the same code. */
function leaveMemory({ memory, vforkParent }: Process): void {
  if (vforkParent === undefined) memory.code.stopSharing();
  memory.code = new ChangedCode();
  memory.close();
}
