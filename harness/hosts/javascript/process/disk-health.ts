/**
 * Disk fault injection. Every batch of file operations passes through here first, and is counted, delayed or refused.
 *
 * A batch is refused within the same event loop turn. So by the time a fault change is handled in a later turn, all
 * failures caused by the previous fault have been reported.
 */
import type { DiskCounters, DiskFault } from '../../../../nemesis/host.ts';

export interface WriteBatch {
  /** Number of syncs and replaces in the batch. */
  readonly syncs: number;
  /** Whether the batch adds bytes, by an append or a replace. */
  readonly addsBytes: boolean;
}

/** An injected failure rather than a real disk error. Nothing was written, so the batch can be retried. */
export class InjectedDiskError extends Error {
  override readonly name = 'Refused';
}

export class DiskHealth {
  readonly #onFaultHit: (counters: DiskCounters) => void;
  #fault: DiskFault | null = null;
  #counters: DiskCounters = { syncs: 0, slowed: 0, failed: 0 };
  /** Callbacks that wake the batches delayed by a slow disk. */
  readonly #delayWaiters = new Set<() => void>();

  /** `onHit` is called whenever something was slowed or refused. */
  constructor(onHit: (counters: DiskCounters) => void) {
    this.#onFaultHit = onHit;
  }

  /** Counters since this process started. */
  get counters(): DiskCounters {
    return this.#counters;
  }

  /** Sets the disk fault. Delayed syncs continue at once if the disk is no longer slow. */
  setFault(diskFault: DiskFault | null): void {
    this.#fault = diskFault;
    if (diskFault?.kind === 'slow') return;
    for (const wake of this.#delayWaiters) wake();
  }

  /** Resolves when a batch may be done; throws `InjectedDiskError` when it fails. */
  async admitBatch(batch: WriteBatch): Promise<void> {
    const diskFault = this.#fault;
    const refusal = refusalError(diskFault, batch);
    const slowed = refusal === undefined && diskFault?.kind === 'slow' ? batch.syncs : 0;
    this.#addToCounters(batch.syncs, slowed, refusal === undefined ? 0 : batch.syncs);
    if (refusal !== undefined) throw new InjectedDiskError(refusal);
    if (diskFault?.kind === 'slow' && slowed > 0) await this.#waitOutDelay(diskFault.delay);
  }

  /** Counts syncs and replaces that failed because they were queued behind a refused batch. */
  countRefusedSyncs(syncs: number): void {
    this.#addToCounters(syncs, 0, syncs);
  }

  #addToCounters(syncs: number, slowed: number, failed: number): void {
    const { counters } = this;
    this.#counters = {
      syncs: counters.syncs + syncs,
      slowed: counters.slowed + slowed,
      failed: counters.failed + failed,
    };
    if (slowed + failed > 0) this.#onFaultHit(this.#counters);
  }

  #waitOutDelay(delay: number): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        clearTimeout(timer);
        this.#delayWaiters.delete(wake);
        resolve();
      };
      const timer = setTimeout(wake, delay);
      this.#delayWaiters.add(wake);
    });
  }
}

/** Returns the error for a refused batch, worded like the operating system's, or undefined. */
function refusalError(diskFault: DiskFault | null, { syncs, addsBytes }: WriteBatch): string | undefined {
  if ((diskFault?.kind === 'fail' || diskFault?.kind === 'broken') && (syncs > 0 || addsBytes))
    return 'EIO: i/o error, fsync';
  if (diskFault?.kind === 'full' && addsBytes) return 'ENOSPC: no space left on device, write';
  return undefined;
}
