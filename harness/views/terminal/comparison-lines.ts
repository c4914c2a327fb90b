/** Formats the comparison of a deterministic run (host `lockstep`) with an earlier run of the same seed. */
import type { Comparison, LoggedStep } from '../../../tracer/index.ts';
import { formatWithCommas, elideMiddle, formatRunTime, plural } from '../../../platform/text/text.ts';
import type { Recording } from '../../diagnose/recording/recording.ts';
import { otherBuildLines } from './change-lines.ts';

/** `earlier` names the other run, such as "the recording". `causes` replace the guess at why the runs differ. */
export function comparisonLines(
  comparison: Comparison,
  earlier: string,
  causes: readonly string[] = [],
): readonly string[] {
  const { isExact, until, steps, hash, variables } = comparison;
  const extent = until === undefined ? `hash ${hash}` : `compared until ${formatRunTime(until)}`;
  if (isExact) return [`the same ${plural(steps, 'step')} and the same bytes as ${earlier} (${extent})`];
  const guess =
    variables.length > 0
      ? `The cause is not known. These environment variables differ, which may not matter: ${elideMiddle(variables.join(', '))}`
      : 'Look for a program, a library or a file that differs. Those under /usr, /etc and /var are not all recorded.';
  return [...differentStepLines(comparison, earlier), ...(causes.length > 0 ? causes : [guess])];
}

/** Says where two runs part. Returns nothing for equal runs. */
export function differentStepLines({ isExact, difference }: Comparison, earlier: string): readonly string[] {
  if (isExact) return [];
  if (difference === null) return [`not exact: the schedule or the bytes written differ from ${earlier}`];
  return [
    `not exact: diverged from ${earlier} at step ${formatWithCommas(difference.step)}`,
    `  recorded:  ${stepText(difference.recorded)}`,
    `  now:       ${stepText(difference.now)}`,
  ];
}

/** For a replay. If another build of Faultline made the recording, that is the likeliest cause of a difference. */
export function divergenceLines(
  comparison: Comparison,
  recording: Pick<Recording, 'build'>,
  causes: readonly string[] = [],
): readonly string[] {
  return comparisonLines(comparison, 'the recording', [...causes, ...otherBuildLines(recording)]);
}

function stepText(step: LoggedStep | null): string {
  if (step === null) return 'the run has ended';
  return `${formatRunTime(step.ms)}  ${step.group}  ${step.syscall ?? 'starts or continues a thread'}`;
}
