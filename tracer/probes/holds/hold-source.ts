/** Where the holds of a run come from: the seed (`drawn-holds.ts`) or a list (`listed-holds.ts`). Times are in ns. */
import type { LoadedFile } from '../breakpoints/loaded-file.ts';
import type { Group, Thread } from '../../world/thread.ts';

export interface HoldRequest {
  /** The time from which passes were counted, and the number of this pass. */
  readonly from: number;
  readonly pass: number;
  readonly duration: number;
}

export interface GroupActivity {
  readonly processes: number;
  /** The steps that the group's threads have taken so far. */
  readonly steps: number;
}

/** The sites of one binary at which the threads of one group may be held. All processes of the group share it. */
export interface ArmedSites {
  readonly sites: ReadonlyMap<number, unknown> | ReadonlySet<number>;
  /** The time from which `advance` arms other sites. */
  readonly nextChange: number;
  /** Increases whenever `advance` arms other sites. */
  readonly version: number;
  advance(now: number, group: GroupActivity): void;
  /** Counts a pass, and calls `hold` if the thread should be held. `hold` returns whether it was. */
  onPass(site: number, hold: (request: HoldRequest) => boolean): void;
}

export interface HoldSource {
  readonly description: string;
  /** Whether the holds were chosen before. They are then not declined for being of little use. */
  readonly isFixed: boolean;
  /** For how many times its length a hold is followed by no other in its group. Undefined if holds may overlap. */
  readonly pause: number | undefined;
  includesFile(path: string): boolean;
  /** Returns whether a thread is never held at a site. */
  exemptsThread?(thread: Thread, file: LoadedFile): boolean;
  sitesOf(file: LoadedFile, group: Group, now: number): ArmedSites;
  /** Returns how long the `pass`th start of a thread or exit of a process is delayed, if at all. */
  delay(at: 'start' | 'exit', executable: LoadedFile, group: Group, pass: number): number | undefined;
}
