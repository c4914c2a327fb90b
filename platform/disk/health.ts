/**
 * Disk fault injection. Every sync and write passes through here and is executed, delayed or refused. Syncs and
 * failures are counted.
 */
import type { DiskCounters, DiskFault } from '../../nemesis/host.ts';
import { SystemError, throwErrno } from './errno.ts';
import { REAL_TIME, type DiskTime } from './time.ts';

export class DiskHealth {
  #fault: DiskFault | null = null;
  #counters: DiskCounters = { syncs: 0, slowed: 0, failed: 0 };
  /** Callbacks that wake delayed syncs. */
  readonly #delayedSyncs = new Set<(isLost: boolean) => void>();
  #hasPower = true;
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

  /** Sets the disk fault. Delayed syncs complete at once if the disk is no longer slow. */
  setFault(diskFault: DiskFault | null): void {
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

  /** Call before each request that needs space. Throws ENOSPC if the disk is full. */
  checkSpace(): void {
    if (!this.isFull) return;
    this.#addToCounters({ failed: 1 });
    throwErrno('ENOSPC');
  }

  /**
   * Calls `done` when the sync succeeds. Throws if it fails immediately, and calls `fail` if it is aborted while
   * delayed. On a full disk, a sync succeeds only if there is nothing to write (`isSynced`).
   */
  sync(isSynced: boolean, done: () => void, fail: (error: unknown) => void): void {
    const diskFault = this.#fault;
    if (diskFault?.kind === 'full' && isSynced) return done();
    if (diskFault?.kind === 'full') this.checkSpace();
    this.#addToCounters({
      failed: diskFault?.kind === 'fail' ? 1 : 0,
      slowed: diskFault?.kind === 'slow' ? 1 : 0,
    });
    if (diskFault?.kind === 'fail') throwErrno('EIO');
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
