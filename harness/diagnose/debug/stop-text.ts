/** Describes where a session stands. */
import { END_POSITION, type StopReport, type TracerEnd } from '../../../tracer/index.ts';
import { formatWithCommas } from '../../../platform/text/text.ts';

/** Returns `1.500031 s, step 4,211`. */
export function formatStopPosition({ time, position, steps }: StopReport): string {
  const step =
    position.step === END_POSITION.step
      ? `after the last step, ${formatWithCommas(steps)}`
      : `step ${formatWithCommas(position.step)}`;
  return `${(time / 1000).toFixed(6)} s, ${step}`;
}

/** Describes an end that leaves the threads in place. */
export function endText(end: TracerEnd): string {
  if (end.kind === 'deadlock') return 'The run ends here in a deadlock: every thread waits.';
  return `The run ends here: ${end.kind === 'unsupported' ? end.reason : 'it has reached its time limit'}.`;
}
