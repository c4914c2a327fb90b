/**
 * The clock and timers of an experiment, real or simulated. Clients, nemesis and runner use no other clock or timer, so
 * the same experiment runs on every host.
 */
import type { Clock } from '../../nemesis/clock.ts';

export interface Timeline extends Clock {
  /** True in a simulation, where the speed of the machine and the harness has no effect on timing. */
  readonly isVirtual: boolean;
  /** Calls `fire` once after at least `ms` milliseconds. Returns a function that cancels the call. */
  setTimer(ms: number, fire: () => void): () => void;
  /** Calls `fire` after everything else that is due has run. Returns a function that cancels the call. */
  setImmediate(fire: () => void): () => void;
  /**
   * Call this when settling a promise that other code awaits. A simulation then runs the awaiting code before advancing
   * time.
   */
  markSettled(): void;
}
