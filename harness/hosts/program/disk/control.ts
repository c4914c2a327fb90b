/** IPC requests from the harness to a disk process. Each is answered on completion. */
import type { DataLoss, DiskCounters, DiskTrouble, Losses } from '../../../../nemesis/host.ts';
import type { FileTrace } from '../../../../nemesis/moments/file-trace.ts';
import type { FileOperation, Moment } from '../../../../nemesis/moments/moment.ts';
import type { Flipped } from './flip.ts';

export interface DiskQuestions {
  /** Sets the disk fault. All earlier failures have been returned to the program by the time of the answer. */
  trouble: { ask: DiskTrouble | null; answer: null };
  counters: { ask: null; answer: DiskCounters };
  /** Makes all current data durable. Used at the end of setup. */
  settle: { ask: null; answer: null };
  /** Undoes unsynced changes. Every request then fails until `powerOn`. */
  powerOff: { ask: { loses: Losses; seed: number }; answer: DataLoss };
  failWaitingSyncs: { ask: null; answer: null };
  powerOn: { ask: null; answer: null };
  /** Answered when the disk is held at the moment, or with null when the watch is released before then. */
  watch: { ask: { id: number; moment: Moment }; answer: FileOperation | null };
  /** Ends one watch and its hold, or with null, all current holds. */
  release: { ask: number | null; answer: null };
  trace: { ask: null; answer: FileTrace };
  flip: { ask: number; answer: Flipped | null };
}
