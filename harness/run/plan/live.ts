/**
 * Commands that a live observer, such as the dashboard, can send to a run. Their effects are emitted as events and
 * recorded in the history, so that the judge can account for them.
 */
import type { NemesisEntry } from '../../../nemesis/faults/index.ts';
import type { SeenViolation } from '../../judge/online/online-protocol.ts';

export interface RunHandle {
  /** Stops invoking operations until `resumeWorkload`. Faults and the plan's time limit are not paused. */
  pauseWorkload(): void;
  resumeWorkload(): void;
  /** Starts a manual fault that lasts until it is healed or the run ends. Returns false if one is already active. */
  startFault(entry: NemesisEntry): boolean | Promise<boolean>;
  healFault(): void;
  /** Ends the run early and gracefully: heals faults, performs the final reads and checks the history so far. */
  end(): void;
}

export interface LiveControl {
  /** Called with the control handle once the experiment has started. */
  readonly onHandle: (handle: RunHandle) => void;
  /**
   * Called on a violation if the plan says to stop. Resolve with true to end the run, or with false to let it finish.
   * Without this callback the run ends immediately.
   */
  readonly mayEnd?: (violation: SeenViolation) => Promise<boolean>;
}
