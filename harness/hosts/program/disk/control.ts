/** IPC requests from the harness to a disk process. Each is answered on completion. */
import type { DataLoss, DiskCounters, DiskTrouble, Losses } from '../../../../nemesis/host.ts';
import type { FileTrace } from '../../../../nemesis/moments/file-trace.ts';
import type { FileOperation, Moment } from '../../../../nemesis/moments/moment.ts';
import type { Flipped } from './flip.ts';

export interface DiskCalls {
  /** Sets the disk fault. All earlier failures have been returned to the program by the time of the answer. */
  trouble(trouble: DiskTrouble | null): void;
  counters(): DiskCounters;
  /** Makes all current data durable. Used at the end of setup. */
  settle(): void;
  /** Undoes unsynced changes. Every request then fails until `powerOn`. */
  powerOff(loses: Losses, seed: number): DataLoss;
  failWaitingSyncs(): void;
  powerOn(): void;
  /** Resolves when the disk is held at the moment, or with null when the watch is released before then. */
  watch(id: number, moment: Moment): Promise<FileOperation | null>;
  /** Ends one watch and its hold, or with null, all current holds. */
  release(id: number | null): void;
  trace(): FileTrace;
  flip(where: number): Flipped | undefined;
}
