/** The frame of every command that runs a recording again. */
import { chalkStderr } from 'chalk';
import { formatPath } from '../../../platform/text/paths.ts';
import { printableLine } from '../../../platform/text/printable.ts';
import { HOLDS_FILE } from '../../../tracer/index.ts';
import { openRecording, type AnyRecording, type OpenOptions } from '../../diagnose/recording/open.ts';
import { recordHere, type LocalRecording } from '../../diagnose/replay/record-here.ts';
import { formatProblems, InvalidPlanError } from '../../plan/index.ts';
import { HoldSettingsError } from '../../run/command/hold-settings.ts';
import { BuildError } from '../../run/runners/build/build-tests.ts';
import { GoTestError } from '../../run/go/toolchain.ts';
import { DEFAULT_RESULTS_FOLDER } from '../../store/run-folder.ts';
import { localRecordingLines, otherProjectLines } from '../../views/terminal/change-lines.ts';
import { EXIT, type ExitCode } from '../exit-codes.ts';
import { listenForInterruption } from '../interruption.ts';
import { printError, stderr } from '../output.ts';
import { confirmConnection } from './consent.ts';

export interface RecordingOptions extends OpenOptions {
  readonly yes?: boolean;
  /** Set by a command that decides itself which build runs. */
  readonly choosesBuild?: boolean;
  /** Set if a run that no longer repeats exactly is not to be recorded again. */
  readonly runsAsItIs?: boolean;
  /** The folder of results. */
  readonly out?: string;
}

/** `work` also gets the recording's path, which differs from `path` if the run had to be recorded again on this machine. */
export async function withRecording(
  path: string,
  options: RecordingOptions,
  work: (recording: AnyRecording, path: string) => Promise<ExitCode>,
): Promise<ExitCode> {
  let recording: AnyRecording | undefined;
  try {
    recording = await openRecording(path, options);
    stderr.lines(otherProjectLines(recording.folder));
    if (recording.kind === 'plan') await confirmConnection(recording.plan, options.yes);
    else if (options.choosesBuild !== true) await recording.restoreBuild?.(stderr.line);
    const local = options.runsAsItIs === true ? undefined : await localRecordingOf(recording, options.out);
    if (local === 'interrupted') return EXIT.interrupted;
    if (local === undefined) return await work(recording, path);
    await recording.close();
    recording = undefined;
    stderr.lines(localRecordingLines(local));
    const here = { ...options, runsAsItIs: true, yes: true };
    return await withRecording(formatPath(local.folder), here, work);
  } catch (error) {
    if (error instanceof InvalidPlanError) stderr.block(formatProblems(error.problems, chalkStderr));
    else if (error instanceof BuildError || error instanceof GoTestError)
      stderr.printProgramOutput(`faultline: ${error.message}`);
    else if (error instanceof HoldSettingsError)
      printError(printableLine(`${path}: ${HOLDS_FILE} is missing or damaged`));
    else throw error;
    return EXIT.usage;
  } finally {
    await recording?.close();
  }
}

async function localRecordingOf(
  recording: AnyRecording,
  out = DEFAULT_RESULTS_FOLDER,
): Promise<LocalRecording | 'interrupted' | undefined> {
  const { signal, dispose } = listenForInterruption(stderr.line);
  try {
    const local = await recordHere<object>(recording, out, signal);
    return signal.aborted ? 'interrupted' : local;
  } catch (error) {
    if (signal.aborted) return 'interrupted';
    throw error;
  } finally {
    dispose();
  }
}
