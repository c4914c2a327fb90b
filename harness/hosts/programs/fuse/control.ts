/** IPC requests from the harness to a disk process. Each is answered on completion. */
import type { DamageOptions, DataLoss, DiskCounters, DiskFault, Losses } from '../../../../nemesis/host.ts';
import type { FileTrace } from '../../../../nemesis/moments/file-trace.ts';
import type { FileOperation, Moment } from '../../../../nemesis/moments/moment.ts';
import type { SettleScope } from '../../../../platform/disk/command-writes.ts';
import type { FlippedBit } from '../../../../platform/disk/flip.ts';

export interface DiskCalls {
  /** Sets the disk fault. Responds once all earlier failures have been returned to the program. */
  trouble(diskFault: DiskFault | null): void;
  counters(): DiskCounters;
  /** Makes data durable, and restarts the trace of file operations. */
  settle(scope: SettleScope): void;
  /** Undoes unsynced changes. Every request then fails until `powerOn`. */
  powerOff(loses: Losses, seed: number): DataLoss;
  failWaitingSyncs(): void;
  powerOn(): void;
  /**
   * Waits for a moment (a fault's trigger point, such as a given sync). Resolves when the disk has suspended that
   * operation, or with null if the wait is released first.
   */
  watch(id: number, moment: Moment): Promise<FileOperation | null>;
  /** Ends one wait and resumes its suspended operation. With null, resumes all suspended operations. */
  release(id: number | null): void;
  trace(): FileTrace;
  flip(relativePosition: number, options: DamageOptions): FlippedBit | undefined;
}
