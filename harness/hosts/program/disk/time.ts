/** The clock and timers of a disk. Host `lockstep` supplies virtual ones. */

export interface DiskTime {
  /** Returns the current time in ms. */
  now(): number;
  /** Returns a function that cancels the timer. */
  after(ms: number, fire: () => void): () => void;
}

export const REAL_TIME: DiskTime = {
  now: () => performance.now(),
  after(ms, fire) {
    const timer = setTimeout(fire, ms);
    return () => clearTimeout(timer);
  },
};
