/** The frame of every command that runs a recording again. */
import { chalkStderr } from 'chalk';
import { openRecording, type AnyRecording, type OpenOptions } from '../../diagnose/recording/open.ts';
import { formatProblems, InvalidPlanError } from '../../plan/index.ts';
import { BuildError } from '../../run/runners/build/build-tests.ts';
import { GoTestError } from '../../run/go/toolchain.ts';
import { EXIT, type ExitCode } from '../exit-codes.ts';
import { stderr } from '../output.ts';
import { confirmConnection } from './consent.ts';

export interface RecordingOptions extends OpenOptions {
  readonly yes?: boolean;
  /** Set by a command that decides itself which build runs. */
  readonly choosesBuild?: boolean;
}

export async function withRecording(
  path: string,
  options: RecordingOptions,
  work: (recording: AnyRecording) => Promise<ExitCode>,
): Promise<ExitCode> {
  let recording: AnyRecording | undefined;
  try {
    recording = await openRecording(path, options);
    if (recording.kind === 'plan') await confirmConnection(recording.plan, options.yes);
    else if (options.choosesBuild !== true) await recording.restoreBuild?.(stderr.line);
    return await work(recording);
  } catch (error) {
    if (error instanceof InvalidPlanError) stderr.block(formatProblems(error.problems, chalkStderr));
    else if (error instanceof BuildError || error instanceof GoTestError)
      stderr.printProgramOutput(`faultline: ${error.message}`);
    else throw error;
    return EXIT.usage;
  } finally {
    await recording?.close();
  }
}
