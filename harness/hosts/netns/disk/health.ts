/**
 * What is wrong with a disk, as the nemesis asks: every sync and every write passes here, is counted, and
 * then done, kept waiting, or refused.
 */
import type { DiskCounters, DiskTrouble } from '../../../../nemesis/host.ts';
import { SystemError, failure } from './errno.ts';

export class Health {
  #trouble: DiskTrouble | null = null;
  #counters: DiskCounters = { syncs: 0, slowed: 0, failed: 0 };
  /** Ends the wait of a slow sync. */
  readonly #waiting = new Set<(isLost: boolean) => void>();
  #hasPower = true;

  get counters(): DiskCounters {
    return this.#counters;
  }

  get isFull(): boolean {
    return this.#trouble?.kind === 'full';
  }

  /** What waits for a disk that is slow waits no longer. */
  set(trouble: DiskTrouble | null): void {
    this.#trouble = trouble;
    if (trouble?.kind !== 'slow') this.#wake(false);
  }

  /** Without power every request fails, and so does a sync that waits. */
  power(isOn: boolean): void {
    this.#hasPower = isOn;
    if (!isOn) this.#wake(true);
  }

  /** Fails the syncs that wait for a slow disk. */
  failWaiting(): void {
    this.#wake(true);
  }

  /** Call it before anything is done; throws while the power is off. */
  check(): void {
    if (!this.#hasPower) failure('EIO');
  }

  /** Call it before anything is added; throws when the disk is full. */
  grow(): void {
    if (!this.isFull) return;
    this.#count({ failed: 1 });
    failure('ENOSPC');
  }

  /**
   * Calls `done` when a sync has succeeded; throws when it fails at once, and calls `fail` when the power goes
   * while it waits. A full disk refuses what is to be written; for a file without that it has nothing to do.
   */
  sync(isSynced: boolean, done: () => void, fail: (error: unknown) => void): void {
    const trouble = this.#trouble;
    if (trouble?.kind === 'full' && isSynced) return done();
    if (trouble?.kind === 'full') this.grow();
    this.#count({ failed: trouble?.kind === 'fail' ? 1 : 0, slowed: trouble?.kind === 'slow' ? 1 : 0 });
    if (trouble?.kind === 'fail') failure('EIO');
    if (trouble?.kind !== 'slow') return done();
    const wake = (isLost: boolean): void => {
      clearTimeout(timer);
      this.#waiting.delete(wake);
      if (isLost) fail(new SystemError('EIO'));
      else done();
    };
    const timer = setTimeout(wake, trouble.delay, false);
    this.#waiting.add(wake);
  }

  #count({ slowed = 0, failed = 0 }): void {
    const { counters } = this;
    this.#counters = {
      syncs: counters.syncs + 1,
      slowed: counters.slowed + slowed,
      failed: counters.failed + failed,
    };
  }

  #wake(isLost: boolean): void {
    for (const wake of this.#waiting) wake(isLost);
  }
}
