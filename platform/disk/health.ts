/**
 * Disk fault injection. Every sync and write passes through here and is executed, delayed or refused. Syncs and
 * failures are counted.
 */
import type { DiskCounters, DiskFault } from '../../nemesis/host.ts';
import { SystemError, throwErrno } from './errno.ts';
import { PAGE_BYTES, type Range } from './pages.ts';
import { REAL_TIME, type DiskTime } from './time.ts';

export class DiskHealth {
  #fault: DiskFault | null = null;
  #counters: DiskCounters = { syncs: 0, slowed: 0, failed: 0 };
  /** Callbacks that wake delayed syncs. */
  readonly #delayedSyncs = new Set<(isLost: boolean) => void>();
  #hasPower = true;
  /** What is left when the disk becomes full. It lets the first write be short, also one to a new file. */
  #room: 'a file and a page' | 'a page' | 'nothing' = 'nothing';
  readonly #latency: number;
  readonly #time: DiskTime;

  /** `latency` is the duration of a sync on a healthy disk, in ms. */
  constructor(latency = 0, time = REAL_TIME) {
    this.#time = time;
    this.#latency = latency;
  }

  get counters(): DiskCounters {
    return this.#counters;
  }

  get isFull(): boolean {
    return this.#fault?.kind === 'full';
  }

  get failsSyncs(): boolean {
    return this.#fault?.kind === 'fail' || this.#fault?.kind === 'broken';
  }

  /** Sets the disk fault. Delayed syncs complete at once if the disk is no longer slow. */
  setFault(diskFault: DiskFault | null): void {
    if (!this.isFull) this.#room = 'a file and a page';
    this.#fault = diskFault;
    if (diskFault?.kind !== 'slow') this.#wakeWaiters(false);
  }

  /** Switches the power. While it is off every request fails, including delayed syncs. */
  setPower(isOn: boolean): void {
    this.#hasPower = isOn;
    if (!isOn) this.#wakeWaiters(true);
  }

  /** Fails the syncs that wait for a slow disk. */
  failWaitingSyncs(): void {
    this.#wakeWaiters(true);
  }

  /** Call before each request. Throws EIO while the power is off. */
  checkPower(): void {
    if (!this.#hasPower) throwErrno('EIO');
  }

  /** Call before each request that changes a file or a folder. Throws EIO if the disk is broken. */
  checkChange(): void {
    if (this.#fault?.kind === 'broken') this.#refuse('EIO');
  }

  /** Call before each request that needs space, other than a write. Throws ENOSPC if the disk is full. */
  checkSpace(isNewFile = false): void {
    if (!this.isFull) return;
    if (!isNewFile || this.#room !== 'a file and a page') this.#refuse('ENOSPC');
    this.#room = 'a page';
  }

  /** Call before a write that needs space. Returns how many of its bytes fit, or throws ENOSPC. */
  takeSpace({ from, to }: Range): number {
    if (!this.isFull) return to - from;
    const fitting = PAGE_BYTES - (from % PAGE_BYTES);
    if (this.#room === 'nothing' || from + fitting >= to) this.#refuse('ENOSPC');
    this.#room = 'nothing';
    this.#addToCounters({ failed: 1 });
    return fitting;
  }

  /**
   * Calls `done` when the sync succeeds. Throws if it fails immediately, and calls `fail` if it is aborted while
   * delayed. A full disk has room for all data that it has accepted.
   */
  sync(done: () => void, fail: (error: unknown) => void): void {
    const diskFault = this.#fault;
    if (this.isFull) return done();
    if (this.failsSyncs) this.#refuse('EIO');
    this.#addToCounters({ slowed: diskFault?.kind === 'slow' ? 1 : 0 });
    const delay = this.#latency + (diskFault?.kind === 'slow' ? diskFault.delay : 0);
    if (delay === 0) return done();
    const wake = (isLost: boolean): void => {
      cancel();
      this.#delayedSyncs.delete(wake);
      if (isLost) fail(new SystemError('EIO'));
      else done();
    };
    const cancel = this.#time.setTimer(delay, () => wake(false));
    this.#delayedSyncs.add(wake);
  }

  #refuse(error: 'EIO' | 'ENOSPC'): never {
    this.#room = 'nothing';
    this.#addToCounters({ failed: 1 });
    throwErrno(error);
  }

  #addToCounters({ slowed = 0, failed = 0 }): void {
    const { counters } = this;
    this.#counters = {
      syncs: counters.syncs + 1,
      slowed: counters.slowed + slowed,
      failed: counters.failed + failed,
    };
  }

  #wakeWaiters(isLost: boolean): void {
    for (const wake of this.#delayedSyncs) wake(isLost);
  }
}
