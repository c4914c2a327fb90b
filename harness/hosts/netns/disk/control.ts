/** What the harness asks of a disk's process, over their IPC channel; each is answered once it is done. */
import type { DataLoss, DiskCounters, DiskTrouble, Losses } from '../../../../nemesis/host.ts';
import type { Flipped } from './flip.ts';

export interface DiskQuestions {
  /** Every failure before it was told to the program. */
  trouble: { ask: DiskTrouble | null; answer: null };
  counters: { ask: null; answer: DiskCounters };
  /** All that is there counts as durable: for the end of a set-up. */
  settle: { ask: null; answer: null };
  /** What was not synced is undone, and every request fails until the power is on. */
  powerOff: { ask: { loses: Losses; seed: number }; answer: DataLoss };
  failWaitingSyncs: { ask: null; answer: null };
  powerOn: { ask: null; answer: null };
  flip: { ask: number; answer: Flipped | null };
}
