/** The clock of the nemesis, real or simulated. */
export interface Clock {
  /** Milliseconds since the start of the run. */
  now(): number;
  /**
   * Resolves at `ms` since the start of the run, or as soon as `signal` aborts. Resolves immediately if that time has
   * passed. Never rejects.
   */
  sleepUntil(ms: number, signal: AbortSignal): Promise<void>;
}
