/** Implements `faultline debug`. Its own messages go to stderr, because an editor may read gdb's stdout. */
import { SetupError } from '../../../../platform/node/setup-error.ts';
import { findExecutable } from '../../../../platform/os/executables.ts';
import { printableLine } from '../../../../platform/text/printable.ts';
import { arch, coreLines, type Comparison } from '../../../../tracer/index.ts';
import { writeCoreFiles, type CoreRequest } from '../../../diagnose/debug/core-files.ts';
import { debugWithGdb } from '../../../diagnose/debug/gdb-session.ts';
import { dumpGoroutines } from '../../../diagnose/debug/goroutines.ts';
import { debugSimulation } from '../../../diagnose/debug/simulation.ts';
import type { StopPointOptions } from '../../../diagnose/debug/stop-point.ts';
import { needsNativeRun } from '../../../diagnose/recording/locate.ts';
import { isWasm, type AnyRecording } from '../../../diagnose/recording/open.ts';
import type { PlanRecording } from '../../../diagnose/recording/plan-recording.ts';
import type { WasmRecording } from '../../../diagnose/recording/wasm-seed.ts';
import { simulatesOwnCode } from '../../../run/plan/source/own-code.ts';
import { recordedBuildLines } from '../../../views/terminal/change-lines.ts';
import { divergenceLines } from '../../../views/terminal/comparison-lines.ts';
import { EXIT, type ExitCode } from '../../exit-codes.ts';
import { stderr, stdout } from '../../output.ts';
import { withRecording, type RecordingOptions } from '../with-recording.ts';
import { ask } from './ask.ts';
import { interruptibly } from '../../interruption.ts';

export interface DebugOptions extends StopPointOptions, RecordingOptions {
  readonly listen?: string | true;
  readonly core?: string;
  readonly run?: string;
}

export function debug(path: string, gdbArguments: readonly string[], options: DebugOptions): Promise<number> {
  const { listen, core, run } = options;
  const startsGdb = (listen ?? core ?? run) === undefined;
  if (!startsGdb && gdbArguments.length > 0)
    throw new SetupError(
      `${listen ? '--listen' : core ? '--core' : '--run'} starts no gdb, so it takes no arguments for gdb`,
    );
  if (run !== undefined) return ask(path, run, options);
  return withRecording(path, options, async (recording) => {
    if (recording.kind === 'plan' && recording.summary === undefined)
      return openInspector(recording, gdbArguments, options);

    stderr.lines(recordedBuildLines(recording));
    if (isWasm(recording)) {
      if (gdbArguments.length > 0) throw needsNativeRun('gdb');
      return interruptibly((signal) => printGoroutines(recording, options, signal));
    }
    if (arch.gdb === undefined && core === undefined)
      throw new SetupError(
        `debug is not supported on ${arch.name}, except with --core; "faultline trace" and "faultline why" work here`,
      );
    if (core !== undefined)
      return interruptibly((signal) => saveCores(recording, { ...options, file: core }, signal));
    if (startsGdb && findExecutable('gdb', process.env['PATH'] ?? '') === undefined)
      throw new SetupError('gdb is not installed; on Debian or Ubuntu: apt-get install gdb');
    const comparison = await debugWithGdb(recording, {
      ...options,
      gdbArguments: startsGdb ? gdbArguments : undefined,
      socket: listen === true ? undefined : listen,
      write: stderr.line,
    });
    return comparison === undefined ? EXIT.interrupted : finish(comparison, recording);
  });
}

async function openInspector(
  recording: PlanRecording,
  gdbArguments: readonly string[],
  options: DebugOptions,
): Promise<ExitCode> {
  if (!simulatesOwnCode(recording.plan))
    throw new SetupError(
      "the run was not recorded under the tracer; a program's plan needs --host lockstep, and a JavaScript system of your own needs --host sim",
    );

  const misplaced = (['step', 'program', 'core'] as const).find((name) => options[name] !== undefined);
  if (misplaced !== undefined) throw new SetupError(`--${misplaced} does not apply to a simulation`);
  if (gdbArguments.length > 0)
    throw new SetupError('a simulation starts no gdb, so it takes no arguments for gdb');
  const port = typeof options.listen === 'string' ? Number(options.listen) : undefined;
  if (port !== undefined && !(Number.isInteger(port) && port >= 0 && port < 2 ** 16))
    throw new SetupError('for a simulation, --listen takes a port, such as 9230');

  if (
    await debugSimulation(recording, { ...options, port, write: (line) => stderr.line(printableLine(line)) })
  )
    return EXIT.met;
  stderr.line(
    'the replay diverged from the recording; if the code has changed, record it again with "faultline replay"',
  );
  return EXIT.unknown;
}

function finish(comparison: Comparison, recording: AnyRecording): ExitCode {
  stderr.lines(divergenceLines(comparison, recording));
  return comparison.isExact ? EXIT.met : EXIT.unknown;
}

async function printGoroutines(
  recording: WasmRecording,
  options: DebugOptions,
  signal: AbortSignal,
): Promise<ExitCode> {
  const { comparison, moment, stacks } = await dumpGoroutines(recording, options, signal);
  stderr.line(
    `The test ran as WebAssembly, which gdb cannot read. Its goroutines ${moment}, starting with the one that runs next:`,
  );
  stdout.printProgramOutput(stacks);
  return finish(comparison.schedule!, recording);
}

async function saveCores(
  recording: AnyRecording,
  request: CoreRequest,
  signal: AbortSignal,
): Promise<ExitCode> {
  const { dumps, isExact } = await writeCoreFiles(recording, request, signal);
  stdout.lines(dumps.flatMap(coreLines).map(printableLine));
  if (dumps.length > 0) stderr.line('A core file holds all memory of the process, including its secrets.');
  if (isExact && dumps.length > 0) return EXIT.met;
  stderr.line(
    `the replay diverged from the recording${dumps.length === 0 ? ', so no core file was written' : ''}; "faultline replay" says why`,
  );
  return EXIT.unknown;
}
