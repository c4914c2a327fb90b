/** Ends a run between two steps once it has used too much CPU time. */
import type { TracerEnd } from '../client/protocol.ts';

/** Measuring reads a file for each process, and even reading a clock at each step would slow the tracer. */
const STEPS_PER_CHECK = 128;

/** `used` returns the run's CPU time so far. Times are in ms. */
export function cpuLimitCheck(limit: number, used: () => number): () => TracerEnd | undefined {
  let steps = 0;
  return () => {
    if (++steps % STEPS_PER_CHECK !== 0) return undefined;
    const reason = `still running after ${Math.round(limit / 1000)} s of CPU time`;
    return used() < limit ? undefined : { kind: 'unsupported', reason, isCut: true };
  };
}
