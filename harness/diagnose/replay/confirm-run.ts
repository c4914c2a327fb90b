/** Tests whether a failing run of a plan on a deterministic host really repeats. */
import { matchesAnySignature } from '../../judge/findings/finding.ts';
import { openRecording } from '../recording/open.ts';

/** Returns undefined for a run in real time, which is not expected to repeat, and if `signal` aborts. */
export async function isRunReproduced(
  folder: string,
  signature: string,
  signal: AbortSignal,
): Promise<boolean | undefined> {
  const recording = await openRecording(folder);
  try {
    const finding = recording.findings.find((one) => matchesAnySignature(one, new Set([signature])));
    if (recording.kind !== 'plan' || finding === undefined || !recording.isDeterministic) return undefined;
    recording.useOwnVariables();
    const run = await recording.experiment(recording.recordedCase, { signal });
    return signal.aborted ? undefined : run.outcomeOf(finding) === 'failed';
  } catch (error) {
    if (signal.aborted) return undefined;
    throw error;
  } finally {
    await recording.close();
  }
}
