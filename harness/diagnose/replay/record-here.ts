/**
 * A recording holds no contents of the user's files, so it cannot repeat exactly where one of its inputs differs, such as
 * `~/.gitconfig` or a program with its build folder in a message. The failure often occurs all the same. That run is then
 * recorded, and the tools that need an exact run use it instead.
 */
import { homedir } from 'node:os';
import { inputsMissingFrom, inputsMissingOnDisk, type ChangedInput } from '../../store/inputs.ts';
import { changedEntries, isWithin } from '../../store/project.ts';
import { readSurroundings } from '../../store/surroundings.ts';
import { untilExact, type Recording } from '../recording/recording.ts';
import { lacksAncestors } from '../../store/files/differences.ts';

export interface LocalRecording {
  readonly folder: string;
  readonly changed: readonly ChangedInput[];
  readonly missing: readonly string[];
}

/** Returns undefined if no input differs because of the machine, if the recording repeats anyway, or if one of its findings does not recur. */
export async function recordHere<Case extends object>(
  recording: Recording<Case>,
  out: string,
  signal: AbortSignal,
): Promise<LocalRecording | undefined> {
  const { folder, findings, recordedCase, summary } = recording;
  if (summary === undefined || findings.length === 0) return undefined;
  if (!differsByMachine(recording)) return undefined;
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

/** A program that has changed beside its own recording was edited, and whoever opens that recording asks about the old one. */
function differsByMachine(recording: Pick<Recording, 'folder' | 'changedInputs'>): boolean {
  const { folder } = recording;
  const project = readSurroundings(folder)?.project;
  if (project === undefined) return false;
  if (lacksAncestors(folder)) return true;
  const paths = [...recording.changedInputs().map(({ path }) => path), ...inputsMissingOnDisk(folder)];
  // The seed of a command has recorded its listings.
  if (paths.length === 0) return 'plan' in recording && changedEntries(project, folder).length > 0;
  const isMoved = project.runFolder !== folder;
  return paths.some((path) => isMoved || (isWithin(path, homedir()) && !isWithin(path, project.path)));
}
