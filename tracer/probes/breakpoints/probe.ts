/** The interface between breakpoints and their users, such as holds and failpoints. */
import type { Thread } from '../../world/thread.ts';
import type { AddressSpace } from './address-space.ts';
import type { LoadedFile } from './loaded-file.ts';

/**
 * A breakpoint takes no virtual time and does not end a step. So a probe changes the run only if it parks a thread, and
 * several probes can use the same site.
 */
export interface Probe {
  /**
   * Called whenever a thread of a program is about to run, so it must be quick. To change its breakpoints, the probe
   * calls `space.scan` and then `set` on the files, passing `owner`.
   */
  prepare(thread: Thread, space: AddressSpace, owner: number): void;
  /** Called with the thread stopped before the instruction. May park the thread. Returns whether the breakpoint stays. */
  onHit(thread: Thread, hit: BreakpointHit): boolean;
  /** Called when the thread has run the instruction under a breakpoint that stays, whichever probe owns it. */
  afterPass?(thread: Thread, hit: BreakpointHit): void;
  /** Called at the start of each step of a program. May park the thread, which ends the step. */
  beforeTurn?(thread: Thread, space: AddressSpace): void;
}

export interface BreakpointHit {
  readonly space: AddressSpace;
  readonly file: LoadedFile;
  /** An index into the sites of the file's binary. */
  readonly site: number;
}
