/**
 * Returns the machine's monotonic time in ms, which is the same in all processes and continues across restarts. Reads
 * the clock on every call: a cached offset to `performance.now()` would be wrong by the time between its two readings,
 * by a different amount in each process.
 */
export function machineTime(): number {
  const [seconds, nanoseconds] = process.hrtime();
  return seconds * 1000 + nanoseconds / 1e6;
}
