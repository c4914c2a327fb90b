import type { NemesisEntry } from './faults/index.ts';
/**
 * Manual faults, which a user starts and heals during a run. They run one at a time in their own lane, `nemesis-hand`,
 * so they are recorded, observed and undone like planned faults but remain distinguishable from those.
 */

/** The name of the manual lane in schedules. Its process in the history is `nemesis-hand`. */
export const MANUAL_LANE_NAME = 'hand';

export interface ManualFaults {
  /** Starts a fault now, ignoring the timing of `entry`. Returns false and does nothing if another fault is active. */
  start(entry: NemesisEntry): boolean;
  /** Ends the active or starting fault, if any. */
  heal(): void;
}

export interface ManualFault {
  readonly entry: NemesisEntry;
  /** Aborts when the fault should be healed. */
  readonly healSignal: AbortSignal;
}

/** Passes manual faults to their lane, one at a time. */
export class ManualFaultQueue implements ManualFaults {
  #activeFault: (ManualFault & { readonly heal: AbortController }) | undefined;
  #onArrival: () => void = () => {};

  start(entry: NemesisEntry): boolean {
    if (this.#activeFault !== undefined) return false;
    const heal = new AbortController();
    this.#activeFault = { entry, heal, healSignal: heal.signal };
    this.#onArrival();
    return true;
  }

  heal(): void {
    this.#activeFault?.heal.abort();
  }

  /** Resolves with the next requested fault, or with undefined if `signal` aborts first. */
  async waitForFault(signal: AbortSignal): Promise<ManualFault | undefined> {
    if (this.#activeFault === undefined && !signal.aborted) {
      await new Promise<void>((resolve) => {
        this.#onArrival = () => {
          signal.removeEventListener('abort', this.#onArrival);
          resolve();
        };
        signal.addEventListener('abort', this.#onArrival);
      });
    }
    return signal.aborted ? undefined : this.#activeFault;
  }

  /** Marks the current fault as ended, so that another can start. */
  endActiveFault(): void {
    this.#activeFault = undefined;
  }
}
