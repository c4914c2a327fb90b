/**
 * A recording holds no contents of the user's files, so it cannot repeat exactly where one of its inputs differs, such as
 * `~/.gitconfig` or a program with its build folder in a message. The failure often occurs all the same. That run is then
 * recorded, and the tools that need an exact run use it instead.
 */
import { inputsMissingFrom, inputsMissingOnDisk, type ChangedInput } from '../../store/inputs.ts';
import { untilExact, type Recording } from '../recording/recording.ts';

export interface LocalRecording {
  readonly folder: string;
  readonly changed: readonly ChangedInput[];
  readonly missing: readonly string[];
}

/** Returns undefined if no input is known to differ, if the recording repeats anyway, or if one of its findings does not recur. */
export async function recordHere<Case extends object>(
  recording: Recording<Case>,
  out: string,
  signal: AbortSignal,
): Promise<LocalRecording | undefined> {
  const { folder, findings, recordedCase, summary } = recording;
  if (summary === undefined || findings.length === 0) return undefined;
  if (recording.changedInputs().length === 0 && inputsMissingOnDisk(folder).length === 0) return undefined;
  const trial = await untilExact(
    recording,
    () => recording.experiment(recordedCase, { signal }),
    (run) => run.isExact(),
  );
  if (trial.isExact() || findings.some((finding) => trial.outcomeOf(finding) !== 'failed')) return undefined;
  const rerun = await recording.record(recordedCase, { out, signal, purpose: 'replay' });
  const { changed } = await rerun.compare();
  return { folder: rerun.folder, changed, missing: inputsMissingFrom(folder, rerun.folder) };
}
