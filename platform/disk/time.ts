/** The clock and timers of a disk. Host `lockstep` supplies virtual ones. */

export interface DiskTime {
  /** Returns the current time in ms. */
  now(): number;
  /** Returns a function that cancels the timer. */
  setTimer(ms: number, fire: () => void): () => void;
}

export const REAL_TIME: DiskTime = {
  now: () => performance.now(),
  setTimer(ms, fire) {
    const timer = setTimeout(fire, ms);
    return () => clearTimeout(timer);
  },
};
