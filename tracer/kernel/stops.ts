/** Waits for traced threads to stop, and detects a thread that never does. */
import { existsSync, readFileSync } from 'node:fs';
import { processTable, statFields } from '../../platform/os/process-table.ts';
import { throwIfError, errno, interruptCallsWith, signals, sys } from './libc.ts';
import { encodeLongs, SECOND, onMemoryChanged } from './memory.ts';

const WAIT_ALL = 0x40000000;
const ANY_CHILD = -1;
export const PTRACE_EVENT = { fork: 1, vfork: 2, clone: 3, exec: 4, seccomp: 7, stop: 128 } as const;
/** The signal of a stop at the entry or exit of a system call. */
export const SYSCALL_STOP = signals.SIGTRAP | 0x80;
/** Interval of the watchdog, in µs. */
const WATCHDOG_INTERVAL_US = 25_000;
/** The interval and number of the checks that `checkSoon` asks for. */
const EARLY_CHECKS = { intervalUs: 300, count: 8 } as const;
/** The CPU time without a system call after which a thread first counts as busy, in ns. */
const BUSY_THRESHOLD_NS = 40e6;

/** What a check of the watchdog finds. It is `long` each time that the thread's CPU time without a system call has doubled. */
type ThreadActivity = 'asleep' | 'running' | 'long';

export const isStop = (status: number): boolean => (status & 0xff) === 0x7f;
export const stopSignal = (status: number): number => (status >> 8) & 0xff;
export const stopEvent = (status: number): number => status >> 16;

/** A thread kept its turn for too long: it computes without a system call, or it is blocked in the kernel. */
export class StalledThreadError extends Error {
  readonly isSpinning: boolean;

  constructor(isSpinning: boolean) {
    super('a thread did not give up its turn');
    this.isSpinning = isSpinning;
  }
}

/** Call once, before the first `ThreadStopWaiter`. The watchdog's signal only interrupts the wait for a thread. */
export function installWatchdog(): void {
  process.on('SIGALRM', () => undefined);
  interruptCallsWith(signals.SIGALRM);
}

export class ThreadStopWaiter {
  /** Statuses of threads other than the awaited one: new threads and those that were killed. */
  readonly earlyStatuses = new Map<number, number>();
  /** Multiplies the time for which a thread may keep its turn. */
  patience = 1;
  readonly #status = new Int32Array(1);
  readonly #stallLimitSeconds: number;
  #earlyChecksLeft = 0;

  /** `limit` is how long a thread may keep its turn, in seconds. */
  constructor(limit: number) {
    this.#stallLimitSeconds = limit;
    setWatchdog(WATCHDOG_INTERVAL_US);
  }

  /** Makes the watchdog check often until the next stop. A single check would be lost if it came before the wait began. */
  checkSoon(): void {
    this.#earlyChecksLeft = EARLY_CHECKS.count;
    setWatchdog(EARLY_CHECKS.intervalUs);
  }

  /** Stops the watchdog. */
  close(): void {
    setWatchdog(0);
  }

  /**
   * Returns the thread's next wait status. Waiting for one thread is faster than waiting for any, but the end of a main
   * thread is reported only after its siblings were collected. Pass `mayEnd` to avoid a delay in that case.
   * `onBusy` is called at each check of the watchdog while the thread computes, and may end the wait with a status.
   */
  nextStatus(tid: number, mayEnd = false, onBusy?: (isLong: boolean) => number | undefined): number {
    onMemoryChanged();
    const earlyStatus = this.earlyStatuses.size === 0 ? undefined : this.earlyStatuses.get(tid);
    if (earlyStatus !== undefined && this.earlyStatuses.delete(tid)) return earlyStatus;
    let watchdog: (() => ThreadActivity) | undefined;
    for (let awaited = mayEnd ? ANY_CHILD : tid; ; awaited = ANY_CHILD) {
      const stopped = sys.wait4(awaited, this.#status, WAIT_ALL, null);
      if (stopped === -errno.ECHILD && awaited !== ANY_CHILD) continue;
      if (stopped === -errno.EINTR) {
        if (this.#earlyChecksLeft > 0 && --this.#earlyChecksLeft === 0) setWatchdog(WATCHDOG_INTERVAL_US);
        const activity = (watchdog ??= this.#createWatchdog(tid))();
        const status = activity === 'asleep' ? undefined : onBusy?.(activity === 'long');
        if (status !== undefined) return status;
        continue;
      }
      throwIfError('wait4', stopped);
      const status = this.#status[0]!;
      if (this.#earlyChecksLeft > 0) setWatchdog(WATCHDOG_INTERVAL_US);
      this.#earlyChecksLeft = 0;
      // A thread that calls `exec` takes over the id of its process.
      if (stopped === tid || stopEvent(status) === PTRACE_EVENT.exec) return status;
      this.earlyStatuses.set(stopped, status);
    }
  }

  /** Waits until a thread that is being killed has ended. Returns its status. */
  waitForExit(tid: number): number {
    for (;;) {
      const status = this.nextStatus(tid, true);
      if (!isStop(status)) return status;
    }
  }

  /**
   * Returns a periodic check that measures the thread's CPU time and sleep instead of wall time, so that a loaded
   * machine or a slow disk does not end a run.
   */
  #createWatchdog(tid: number): () => ThreadActivity {
    const start = readThreadActivity(tid).cpu;
    const limit = this.#stallLimitSeconds * this.patience;
    let asleep = 0;
    let busy = BUSY_THRESHOLD_NS;
    return () => {
      const { cpu, isAsleep } = readThreadActivity(tid);
      if (cpu - start > limit * SECOND) throw new StalledThreadError(true);
      if (isAsleep && this.#earlyChecksLeft === 0 && ++asleep * WATCHDOG_INTERVAL_US > limit * 1e6)
        throw new StalledThreadError(false);
      if (cpu - start < busy) return isAsleep ? 'asleep' : 'running';
      busy *= 2;
      return 'long';
    };
  }
}

function setWatchdog(intervalUs: number): void {
  throwIfError('setitimer', sys.setitimer(0, encodeLongs(0, intervalUs, 0, intervalUs), null));
}

function readThreadActivity(tid: number): { readonly cpu: number; readonly isAsleep: boolean } {
  const fields = statFields(`/proc/${tid}/task/${tid}/stat`);
  const ticks = Number(fields[11] ?? 0) + Number(fields[12] ?? 0);
  return { cpu: (ticks * SECOND) / 100, isAsleep: fields[0] === 'S' };
}

/** Returns the children of a process's main thread. */
export function childrenOf(pid: number): readonly number[] {
  const list = `/proc/${pid}/task/${pid}/children`;
  if (existsSync(list)) return readFileSync(list, 'latin1').split(' ').filter(Boolean).map(Number);
  return [...processTable()].filter(([, { parent }]) => parent === pid).map(([child]) => child);
}
