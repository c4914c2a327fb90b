/** Implements `faultline debug --core`. */
import { printableLine } from '../../../../platform/text/printable.ts';
import { coreLines } from '../../../../tracer/index.ts';
import { writeCoreFiles, type CoreRequest } from '../../../diagnose/debug/core-files.ts';
import type { Recording } from '../../../diagnose/debug/recording.ts';
import { EXIT, type ExitCode } from '../../exit-codes.ts';
import { listenForInterruption } from '../../interruption.ts';
import { stderr, stdout } from '../../output.ts';

export async function saveCores(recording: Recording, request: CoreRequest): Promise<ExitCode> {
  const { signal, dispose } = listenForInterruption((line) => stderr.line(line));
  try {
    const { dumps, isExact } = await writeCoreFiles(recording, request, signal);
    stdout.lines(dumps.flatMap(coreLines).map(printableLine));
    if (dumps.length > 0) stderr.line('A core file holds all memory of the process, including its secrets.');
    if (isExact && dumps.length > 0) return EXIT.met;
    stderr.line(
      `the replay diverged from the recording${dumps.length === 0 ? ', so no core file was written' : ''}; "faultline replay" says why`,
    );
    return EXIT.unknown;
  } catch (error) {
    if (signal.aborted) return EXIT.interrupted;
    throw error;
  } finally {
    dispose();
  }
}
