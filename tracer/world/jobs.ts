/**
 * Job control. A stopped process is one that the scheduler does not run. The kernel does not know about it, so the
 * tracer also informs the parent.
 */
import { signals, sys } from '../kernel/libc.ts';
import { encodeInts } from '../kernel/memory.ts';
import { ITIMER_SIGNALS, readSignalMasks, signalBit, onSignalSent } from './signals.ts';
import type { Process, Thread } from './thread.ts';
import { PROCESS_CHANGED, type Threads } from './threads.ts';

const TERMINAL_STOP_SIGNALS: readonly number[] = [signals.SIGTSTP, signals.SIGTTIN, signals.SIGTTOU];
const SI_USER = 0;
const CLD_STOPPED = 5;
const CLD_CONTINUED = 6;
const SI_KERNEL = 0x80;
/** SI_USER, SI_MESGQ and SI_TKILL, for which the kernel fills in the sender's id. */
const CODES_WITH_SENDER = [SI_USER, -3, -6];

/** A process has stopped or continued. */
export interface JobChange {
  readonly process: Process;
  readonly signal: number;
}

export class JobControl {
  /** The processes that have set SA_NOCLDSTOP. */
  readonly noChildStopProcesses = new WeakSet<Process>();
  readonly #threads: Threads;
  /** The last change of each process, until its parent has waited for it. */
  readonly #unreportedChanges = new WeakMap<Process, JobChange>();
  /** The change behind the pending SIGCHLD of each parent. */
  readonly #signalledChanges = new WeakMap<Process, JobChange>();

  constructor(threads: Threads) {
    this.#threads = threads;
  }

  /** Returns whether `signal` stops the process of `thread` when it is sent now. */
  isStoppedBy(thread: Thread, signal: number): boolean {
    if (!TERMINAL_STOP_SIGNALS.includes(signal)) return signal === signals.SIGSTOP;
    const { blocked, ignored, caught } = readSignalMasks(thread);
    return ((blocked | ignored | caught) & signalBit(signal)) === 0n;
  }

  stop(process: Process, signal: number): void {
    if (process.isStopped || (signal !== signals.SIGSTOP && this.#isOrphaned(process))) return;
    process.isStopped = true;
    this.#report({ process, signal });
  }

  resume(process: Process): void {
    if (!process.isStopped) return;
    process.isStopped = false;
    for (const thread of process.threads) if (thread.wait?.failsAfterStop === true) thread.wake('signal');
    this.#report({ process, signal: signals.SIGCONT });
  }

  /** Call when the kernel is about to deliver `signal`. Returns the signal to deliver, or 0 if it was a stop signal. */
  beforeDelivery(thread: Thread, signal: number): number {
    if (this.isStoppedBy(thread, signal)) {
      this.stop(thread.process, signal);
      return 0;
    }
    const translatesIds = !this.#threads.ids.areReal && signal !== signals.SIGSEGV;
    if (translatesIds || signal === signals.SIGCHLD || ITIMER_SIGNALS.includes(signal))
      thread.editSignalInfo((info) => this.rewriteSignalInfo(thread.process, info));
    return signal;
  }

  /** Edits the `siginfo_t` of a signal that `receiver` takes, if the tracer has sent it or if it has real times. */
  rewriteSignalInfo(receiver: Process, info: Buffer): void {
    this.#rewriteCause(receiver, info);
    const signal = info.readInt32LE();
    const code = info.readInt32LE(8);
    if (CODES_WITH_SENDER.includes(code) || (signal === signals.SIGCHLD && code > 0))
      info.writeInt32LE(this.#threads.ids.shown(info.readInt32LE(16)), 16);
  }

  #rewriteCause(receiver: Process, info: Buffer): void {
    const signal = info.readInt32LE();
    const code = info.readInt32LE(8);
    const sender = info.readInt32LE(16);
    if (ITIMER_SIGNALS.includes(signal) && code === SI_USER && sender === process.pid)
      encodeInts(SI_KERNEL, 0, 0, 0).copy(info, 8);
    if (signal !== signals.SIGCHLD) return;
    const change = this.#signalledChanges.get(receiver);
    this.#signalledChanges.delete(receiver);
    // The child's CPU times are real.
    if (code > 0) info.fill(0, 32, 48);
    else if (change !== undefined) encodeSignalInfo(change).copy(info);
  }

  /** Returns the first change of a child of `parent` that `isWanted` accepts. It is returned again if `keeps`. */
  takeChange(
    parent: Process,
    isWanted: (change: JobChange) => boolean,
    keeps: boolean,
  ): JobChange | undefined {
    for (const child of this.#threads.processes.values()) {
      const change = child.parentPid === parent.pid ? this.#unreportedChanges.get(child) : undefined;
      if (change === undefined || !isWanted(change)) continue;
      if (!keeps) this.#unreportedChanges.delete(child);
      return change;
    }
    return undefined;
  }

  #report(change: JobChange): void {
    const parent = this.#threads.processes.get(change.process.parentPid);
    if (parent === undefined || parent.group.isDriver) return;
    this.#unreportedChanges.set(change.process, change);
    this.#threads.notify(PROCESS_CHANGED);
    if (this.noChildStopProcesses.has(parent)) return;
    this.#signalledChanges.set(parent, change);
    sys.kill(parent.pid, signals.SIGCHLD);
    onSignalSent(parent);
  }

  /** Signals from a terminal do not stop a process group in which no parent could continue it. */
  #isOrphaned({ pid }: Process): boolean {
    const group = sys.getpgid(pid);
    const session = sys.getsid(pid);
    return ![...this.#threads.processes.values()].some(
      (member) =>
        sys.getpgid(member.pid) === group &&
        this.#threads.processes.has(member.parentPid) &&
        sys.getpgid(member.parentPid) !== group &&
        sys.getsid(member.parentPid) === session,
    );
  }
}

/** Returns the start of the `siginfo_t` that describes a change. */
export function encodeSignalInfo({ process: { pid }, signal }: JobChange): Buffer {
  const code = signal === signals.SIGCONT ? CLD_CONTINUED : CLD_STOPPED;
  return encodeInts(signals.SIGCHLD, 0, code, 0, pid, process.getuid!(), signal);
}
