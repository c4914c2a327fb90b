/** The state that the tracer keeps for threads, processes and groups of processes. */
import { readFileSync } from 'node:fs';
import { CLIENTS, type Skew } from '../../nemesis/host.ts';
import type { Random } from '../../nemesis/random.ts';
import { Descriptors, type Descriptor } from './descriptors.ts';
import { Memory } from '../kernel/memory.ts';
import { receiveDescriptor } from '../kernel/passed-descriptor.ts';
import type { ThreadStopWaiter } from '../kernel/stops.ts';
import { Timers, type IntervalTimer } from './timers.ts';
import { Tracee } from '../kernel/tracee.ts';
import { TimeSlice } from './time-slice.ts';

/** Lets the kernel run the system call unchanged. */
export const PASS_THROUGH = 'pass';
/** Makes the thread issue the system call again. */
export const RESTART = 'restart';
/** What a handler returns: the result of the system call, `PASS_THROUGH` or `RESTART`. */
export type Outcome = number | typeof PASS_THROUGH | typeof RESTART;

/** The conditions that end a wait. The thread stays stopped at its system call meanwhile. */
export interface Wait {
  /** Set for a pause of a thread that may have been woken in a call. The call must not take its end for a timeout. */
  readonly keepsWakeup?: boolean;
  /** The deadline, in virtual time. */
  readonly deadline?: number;
  /** Each entry is a descriptor and the `poll` events to wait for. */
  readonly descriptors?: readonly (readonly [Descriptor, number])[];
  /** The wait ends when `Threads.notify` is called with this value. */
  readonly channel?: unknown;
  /** The signals that are blocked during the call, if the call sets them. */
  readonly blockedSignals?: bigint | undefined;
  /** Signals that end the wait even if they are blocked. */
  readonly awaitedSignals?: bigint;
  readonly ignoresSignals?: boolean;
  /** The wait ends as if for a signal when the process continues after a stop. signal(7) lists these calls. */
  readonly failsAfterStop?: boolean;
}

export type Wakeup = 'ready' | 'timeout' | 'signal';
/** Handles a system call that may have to wait. */
export type Task<Result = Outcome> = Generator<Wait, Result, Wakeup>;

/** The processes of one node, the client programs, or the driver. */
export interface Group {
  readonly name: string;
  readonly index: number;
  /** The driver is the harness's process. It runs before all others, and takes neither time nor random choices. */
  readonly isDriver: boolean;
  skew: (Skew & { readonly since: number }) | undefined;
  /** The time at which the group's machine last restarted after a power loss. */
  restartedAt: number | undefined;
  /** How often it has restarted. */
  restarts: number;
  hostName: string;
  /** Set for a server that the program under test only uses. */
  isDependency?: boolean;
  /** The numbers of the errors that the tracer has seen calls fail with. */
  readonly errors: Set<number>;
}

/** Returns whether the group's code gets holds and coverage. */
export const isExamined = ({ name, isDependency }: Group): boolean =>
  name !== CLIENTS && isDependency !== true;

/** Is told of every change that affects whether a thread can run. */
export interface ThreadQueue {
  update(thread: Thread): void;
}

/** The virtual time that a process or thread has spent in its own steps, and the timers that run on it. */
export class CpuUsage {
  /** In ns, without the current step. */
  time = 0;
  readonly timers = new Timers();
}

/** Scheduling attributes. Programs can set and read them, but they have no effect. */
export interface Priority {
  readonly nice: number;
  readonly policy: number;
  readonly realTime: number;
  readonly io: number;
}

export const DEFAULT_PRIORITY: Priority = { nice: 0, policy: 0, realTime: 0, io: 0 };

/** A flag in `Priority.policy`. */
export const RESET_ON_FORK = 0x40000000;

/** Returns the attributes of a new thread or process. */
export function inheritedPriority(parent: Priority): Priority {
  if ((parent.policy & RESET_ON_FORK) === 0) return parent;
  return parent.realTime > 0
    ? { ...DEFAULT_PRIORITY, io: parent.io }
    : { ...parent, policy: parent.policy & ~RESET_ON_FORK, nice: Math.max(0, parent.nice) };
}

/** The kernel's id of a thread or process, and the one that programs see. */
export type IdPair = readonly [real: number, shown: number];

/** The real, effective and saved id of a user or group. */
export type IdTriple = readonly [number, number, number];

export class Process {
  readonly pid: number;
  /** The id that programs and users see. `pid` is the kernel's. */
  readonly id: number;
  /** The process that created this one, or 0 for the root. */
  readonly parentPid: number;
  readonly memory: Memory;
  readonly descriptors: Descriptors;
  readonly threads = new Set<Thread>();
  threadsCreated = 0;
  /** Timers by id. `setitimer` uses negative ids. */
  readonly timers = new Map<number, IntervalTimer>();
  /** The source of the process's random bytes. */
  readonly random: Random;
  /** The parent thread that waits for `exec` or exit after `vfork`. */
  vforkParent: Thread | undefined;
  /** Equal for processes that share their memory (`vfork`, `CLONE_VM`), because they also share private futexes. */
  memoryId: object = {};
  readonly cpu = new CpuUsage();
  /** The CPU time of each child that has ended and was not waited for, in ns. */
  readonly endedChildren = new Map<number, number>();
  /** The CPU time of the children that were waited for. */
  childrenTime = 0;
  /** What `PR_SET_DUMPABLE` has set. The kernel is not told, because it would hide the process from the tracer. */
  dumpable: number;
  /** The descriptors for which an additional seccomp filter stops `pread`. */
  readonly tracedReads: Set<number>;
  /** Whether `cpuid` is yet to be intercepted in this program. */
  awaitsCpuidTrap = false;
  /** The ids that the process has set, where the kernel is not told (`calls/users.ts`). */
  emulatedUser: Readonly<Record<'uid' | 'gid', IdTriple>> | undefined;
  #group: Group;
  #isStopped = false;

  constructor([pid, id]: IdPair, group: Group, random: Random, parent?: Process) {
    this.pid = pid;
    this.id = id;
    this.parentPid = parent?.pid ?? 0;
    this.#group = group;
    this.random = random;
    this.dumpable = parent?.dumpable ?? 1;
    this.emulatedUser = parent?.emulatedUser;
    this.tracedReads = new Set(parent?.tracedReads);
    this.memory = new Memory(pid);
    this.descriptors = new Descriptors(pid, (fd) => this.#receiveDescriptor(fd), parent?.descriptors);
  }

  get group(): Group {
    return this.#group;
  }

  set group(group: Group) {
    this.#group = group;
    for (const thread of this.threads) thread.requeue();
  }

  /** Whether the process was sent SIGSTOP. */
  get isStopped(): boolean {
    return this.#isStopped;
  }

  set isStopped(isStopped: boolean) {
    this.#isStopped = isStopped;
    for (const thread of this.threads) thread.requeue();
  }

  randomBytes(length: number): Buffer {
    const bytes = Buffer.allocUnsafe(length + 1);
    for (let at = 0; at < length; at += 2) bytes.writeUInt16LE(this.random.int(0x10000), at);
    return bytes.subarray(0, length);
  }

  #receiveDescriptor(fd: number): number {
    // A thread that has run its call may be about to restore a signal mask, which further calls would make it forget.
    const threads = [...this.threads];
    const sender =
      threads.find(({ position }) => position === 'before') ??
      threads.find(({ position }) => position === 'after');
    return sender === undefined ? -1 : receiveDescriptor(sender, this.memory, fd);
  }
}

export class Thread extends Tracee {
  readonly process: Process;
  /** The id that programs and users see. `tid` is the kernel's. */
  id: number;
  /** Increases with each thread that is created. */
  readonly creationOrder: number;
  /** The threads of a process are numbered from 1. */
  readonly number: number;
  /** Defined while the thread is parked. Only `park` and `wake` set it. */
  wait: Wait | undefined;
  /** The time at which the wait times out. */
  deadline = Infinity;
  heapIndex = -1;
  hasEnded = false;
  /** The handler of the current system call, if it has waited. */
  task: Task | undefined;
  wakeup: Wakeup = 'ready';
  /** Set when a signal is sent, and cleared when none is pending. */
  mayHaveSignal = false;
  /** When the thread was first found spinning since its last system call. */
  spinningSince: number | undefined;
  /** How often the thread was stopped while spinning. */
  spinStopCount = 0;
  /** Limits a loop of clock reads, cycle counter reads or quiet calls. */
  readonly timeSlice = new TimeSlice();
  /** How many more quiet calls the thread may make before it sleeps. Undefined if its last call was not quiet. */
  quietCallsLeft: number | undefined;
  /** Whether the thread has stopped because it read the clock many times without another system call. */
  isBusy = false;
  /** For the driver: how often it has been busy since it last waited for another reason. */
  busyCount = 0;
  /** For how many ns the thread was held since it read the clock. Undefined if it has waited since then. */
  heldSinceClockRead: number | undefined;
  /** How many turns the thread has begun. */
  turnCount = 0;
  /** How many in-process calls the thread may make before the policy chooses again. */
  callsBeforeSwitch = 0;
  /** Whether the thread has created another thread of its process. */
  hasCreatedThread = false;
  /** Whether the thread works for the JVM, as its compilers and collectors do. Its timed waits are no timeouts. */
  isRuntimeService = false;
  /** The latest series of polls that did not wait, and the turn of its last poll. */
  polls = { length: 0, turn: 0 };
  /** The processors that the thread has been restricted to. */
  affinity: readonly number[] | undefined;
  readonly cpu = new CpuUsage();
  priority = DEFAULT_PRIORITY;
  readonly #queue: ThreadQueue;
  #isUrgent = false;

  constructor(
    [tid, id]: IdPair,
    process: Process,
    stops: ThreadStopWaiter,
    queue: ThreadQueue,
    order: number,
  ) {
    super(tid, stops);
    this.id = id;
    this.process = process;
    this.#queue = queue;
    this.creationOrder = order;
    this.number = ++process.threadsCreated;
  }

  /** Whether the thread runs before others, to receive a signal. */
  get isUrgent(): boolean {
    return this.#isUrgent;
  }

  set isUrgent(isUrgent: boolean) {
    this.#isUrgent = isUrgent;
    this.requeue();
  }

  get memory(): Memory {
    return this.process.memory;
  }

  override finishSyscall(result: number): void {
    if (result < 0) this.process.group.errors.add(-result);
    super.finishSyscall(result);
  }

  get isDriver(): boolean {
    return this.process.group.isDriver;
  }

  /** Returns the descriptor that an argument of the system call names. */
  descriptor(index: number): Descriptor | undefined {
    return this.process.descriptors.get(this.intArg(index));
  }

  park(wait: Wait, deadline: number): void {
    this.wait = wait;
    this.deadline = deadline;
    this.requeue();
  }

  wake(wakeup: Wakeup): void {
    if (wakeup !== 'timeout' || this.wait?.keepsWakeup !== true) this.wakeup = wakeup;
    this.wait = undefined;
    this.deadline = Infinity;
    this.requeue();
  }

  requeue(): void {
    this.#queue.update(this);
  }
}

/** Names a thread for a message, such as `n1 (etcd, thread 120)`. */
export function describeThread({ id, process }: Thread): string {
  const program = readFileSync(`/proc/${process.pid}/comm`, 'utf8').trim();
  return `${process.group.name} (${program}, thread ${id})`;
}
