/** Everything that the tracer simulates or controls. Handlers of system calls work on this state. */
import { randomInt } from 'node:crypto';
import { join } from 'node:path';
import { createBranching, type Branch, type Branching } from '../../nemesis/branching.ts';
import { createRandom, subSeed, type Random } from '../../nemesis/random.ts';
import type { Isolation } from '../../platform/sandbox/isolation.ts';
import { BinaryCache } from '../binaries/binary.ts';
import type { HoldOptions } from '../client/holds/hold.ts';
import type { StepLog } from '../client/step-log.ts';
import { Breakpoints } from '../probes/breakpoints/breakpoints.ts';
import type { Observer } from '../schedule/observer.ts';
import type { ThreadResumingTool } from '../schedule/tool.ts';
import { Holds } from '../probes/holds/holds.ts';
import type { FileView } from '../view/file-view.ts';
import { Clock, MILLISECOND } from './clock.ts';
import { CpuTime } from './cpu-time.ts';
import { Disks } from './files/disks.ts';
import { FileStatus } from './files/file-status.ts';
import type { FileLog } from './files/log/file-log.ts';
import { Outputs } from './files/outputs.ts';
import { Futexes } from './futexes.ts';
import { IpcNames } from './ipc-names.ts';
import { JobControl } from './jobs.ts';
import { KernelSignals } from './kernel-signals.ts';
import { Network } from './network/network.ts';
import type { Mounts } from './mounts.ts';
import type { IdNumbering } from './process-ids.ts';
import { Processors } from './processors.ts';
import { Refusals } from './refusals.ts';
import { onSignalSent } from './signals.ts';
import type { ThreadStopWaiter } from '../kernel/stops.ts';
import { Jvms } from '../java/jvms.ts';
import { createRandomStreams, type RandomStreams } from './streams.ts';
import type { Process, Thread, ThreadQueue } from './thread.ts';
import { Threads } from './threads.ts';
import { Timers } from './timers.ts';

/**
 * A program did something that the tracer cannot make deterministic. The message is printed after the program's name.
 */
export class UnsupportedError extends Error {}

/** Depends only on the contents of files, so all runs of a tracer share it. */
const binaryCache = new BinaryCache();

export interface WorldOptions {
  readonly seed: number;
  /** Set if programs get unpredictable bytes, because the names and keys that they make outlast the run. */
  readonly hasRealRandomness?: boolean | undefined;
  readonly branches: readonly Branch[] | undefined;
  /** The number of processors. Defaults to one that the seed picks. */
  readonly cpus: number | undefined;
  /** The real time at which the run began, in ms since 1970. */
  readonly startedAt: number;
  readonly startTime: number;
  readonly referenceTime: number;
  readonly spinLimit: number;
  readonly isolation: Isolation;
  readonly numbering: IdNumbering;
  readonly mounts: Mounts;
  readonly stops: ThreadStopWaiter;
  readonly queue: ThreadQueue;
  readonly log: StepLog;
  /** A private folder that every process can read. */
  readonly folder: string;
  /** The inodes of pipes and sockets that lead out of the run. */
  readonly externalInodes: ReadonlySet<string>;
}

export class World {
  /** What the machine allows. The tracer emulates the rest. */
  readonly isolation: Isolation;
  readonly mounts: Mounts;
  readonly ipc: IpcNames;
  readonly clock: Clock;
  readonly timers = new Timers();
  readonly futexes = new Futexes();
  readonly threads: Threads;
  readonly network: Network;
  readonly disks: Disks;
  readonly fileStatus: FileStatus;
  readonly outputs: Outputs;
  readonly cpu: CpuTime;
  readonly jobs: JobControl;
  readonly kernelSignals: KernelSignals;
  readonly refusals = new Refusals();
  readonly log: StepLog;
  readonly folder: string;
  readonly externalInodes: ReadonlySet<string>;
  readonly streams: RandomStreams;
  readonly branching: Branching | undefined;
  readonly processors: Processors;
  readonly breakpoints = new Breakpoints(binaryCache);
  readonly jvms: Jvms;
  /** Undefined if programs work on the machine's own files. */
  view: FileView | undefined;
  /** Undefined unless the run is part of a search of crashes. */
  fileLog: FileLog | undefined;
  /** Undefined if threads are not held. */
  holds: Holds | undefined;
  /** Undefined if the run takes no dumps. */
  dumps: (Observer & { dumpStalledNodes(): void }) | undefined;
  tool: ThreadResumingTool | undefined;
  /** The first process. The run ends with it. */
  root: Process | undefined;
  /** The root's wait status, once it has ended. */
  rootStatus: number | undefined;
  /** Whether the driver has ended the run, and lives on. */
  isOver = false;
  /** Answers the driver's requests. */
  control: { request(bytes: Buffer): number; answer(): Buffer } | undefined;

  constructor(options: WorldOptions) {
    const { seed, branches, cpus, startedAt, stops, queue, log, folder, externalInodes } = options;
    this.isolation = options.isolation;
    this.mounts = options.mounts;
    this.ipc = new IpcNames(folder);
    this.log = log;
    this.folder = folder;
    this.externalInodes = externalInodes;
    this.clock = new Clock(join(folder, 'clock'), options.startTime);
    this.branching = createBranching(branches, () => this.clock.now / MILLISECOND);
    this.streams = createRandomStreams(seed, this.branching);
    this.processors = new Processors(this.streams.processors, cpus);
    this.processors.mount(this.mounts);
    this.fileStatus = new FileStatus(this.clock, startedAt, options.referenceTime);
    this.network = new Network(this.clock, this.timers, this.streams.links);
    const bytesOf = (process: number): Random =>
      options.hasRealRandomness === true
        ? { int: (bound) => randomInt(bound) }
        : createRandom(subSeed(seed, `bytes/${process}`), this.branching);
    this.threads = new Threads(
      stops,
      queue,
      bytesOf,
      {
        onThreadEnd: ({ process }) => this.futexes.wakeChanged(process),
        onProcessEnd: (process, status) => this.#processEnded(process, status),
      },
      options.numbering,
    );
    this.disks = new Disks(this.clock, this.timers, this.threads);
    this.outputs = new Outputs(this.clock, this.timers);
    this.cpu = new CpuTime(this.clock, this.threads);
    this.jvms = new Jvms(this, options.spinLimit);
    this.jobs = new JobControl(this.threads);
    this.kernelSignals = new KernelSignals(this.threads);
  }

  /** Call before each step of a program. */
  beginStep(thread: Thread): void {
    this.cpu.begin(thread);
    this.refusals.beforeStep(thread);
  }

  endStep(): void {
    this.cpu.end();
    this.kernelSignals.check();
  }

  /** Call before the first program starts. Returns an observer that must see each step. */
  holdThreads(options: HoldOptions, isForNodes: boolean): Holds {
    this.holds = new Holds(this, options, isForNodes);
    this.breakpoints.add(this.holds);
    if (this.holds.loops.preemption !== undefined) this.breakpoints.add(this.holds.loops.preemption);
    if (this.holds.wakeups !== undefined) this.breakpoints.add(this.holds.wakeups);
    return this.holds;
  }

  #processEnded(process: Process, status: number): void {
    if (process === this.root) this.rootStatus = status;
    const parent = this.threads.processes.get(process.parentPid);
    parent?.endedChildren.set(process.pid, process.cpu.time + process.childrenTime);
    this.refusals.processEnded(process, status, process === this.root ? 'root' : parent);
    this.futexes.wakeChanged(process);
    for (const descriptor of process.descriptors.copiesByFd.values()) this.network.beforeClose(descriptor);
    // The parent gets SIGCHLD, and children may have asked for a signal at their parent's death. If the process was an
    // orphan, its new parent is unknown, so every process is checked for a signal.
    const isOrphan = parent === undefined;
    for (const other of this.threads.processes.values())
      if (other.pid === process.parentPid || other.parentPid === process.pid || isOrphan) onSignalSent(other);
  }
}
