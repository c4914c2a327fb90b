/** Implements `faultline debug`. Its own messages go to stderr, because an editor may read gdb's stdout. */
import { once } from 'node:events';
import { createServer, type Server, type Socket } from 'node:net';
import { basename, join, resolve } from 'node:path';
import { serveGdb } from '../../../diagnose/debug/gdb/stub.ts';
import type { Recording } from '../../../diagnose/debug/recording.ts';
import { createScratch, removeAtExit } from '../../../diagnose/debug/scratch.ts';
import { Session } from '../../../diagnose/debug/session.ts';
import { endText, formatStopPosition } from '../../../diagnose/debug/stop-text.ts';
import { findExecutable } from '../../../../platform/os/executables.ts';
import { SetupError } from '../../../../platform/node/setup-error.ts';
import { printableLine } from '../../../../platform/text/printable.ts';
import { EXIT, type ExitCode } from '../../exit-codes.ts';
import { stderr } from '../../output.ts';
import { comparisonLines } from '../../../views/terminal/comparison-lines.ts';
import { openRecording } from '../../shared/traced-recording.ts';
import { resolveStopPoint, type StopPoint, type StopPointOptions } from './aim.ts';
import { saveCores } from './core.ts';
import { gdbSettings, runGdb, symbolCommands } from './gdb-process.ts';

export interface DebugOptions extends StopPointOptions {
  readonly listen?: string | true;
  readonly core?: string;
}

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
/** The longest path of a Unix socket, in bytes. */
const MAX_SOCKET_PATH = 107;

export async function debug(
  path: string,
  gdbArguments: readonly string[],
  options: DebugOptions,
): Promise<ExitCode> {
  const startsGdb = (options.listen ?? options.core) === undefined;
  if (!startsGdb && gdbArguments.length > 0)
    throw new SetupError(
      `${options.listen ? '--listen' : '--core'} starts no gdb, so it takes no arguments for gdb`,
    );
  if (startsGdb && findExecutable('gdb', process.env['PATH'] ?? '') === undefined)
    throw new SetupError('gdb is not installed; on Debian or Ubuntu: apt-get install gdb');
  const scratch = createScratch();
  let recording: Recording | undefined;
  try {
    recording = await openRecording(path, scratch.runs);
    if (recording === undefined) return EXIT.usage;
    if (options.core !== undefined) return await saveCores(recording, { ...options, file: options.core });
    const stopPoint = resolveStopPoint(recording, options);
    const socket = typeof options.listen === 'string' ? options.listen : join(scratch.sockets, 'gdb');
    const session = new Session(recording, stopPoint.target, scratch.sockets);
    return await runSession(
      session,
      stopPoint,
      socket,
      options.listen === undefined ? gdbArguments : undefined,
    );
  } finally {
    await recording?.close();
    scratch.remove();
  }
}

/** Without `gdbArguments`, waits for another debugger. */
async function runSession(
  session: Session,
  stopPoint: StopPoint,
  socket: string,
  gdbArguments: readonly string[] | undefined,
): Promise<ExitCode> {
  const server = await listen(socket);
  const removeSocket = removeAtExit(resolve(socket));
  const connected = once(server, 'connection').then(([client]) => client as Socket);
  const stop = new AbortController();
  let gdb: Promise<void> | undefined;
  const onSignal = (name: NodeJS.Signals): void => {
    // While gdb has the terminal, Ctrl-C is meant for it.
    if (name === 'SIGINT' && gdb !== undefined) return;
    stop.abort();
    void session.close();
  };
  for (const name of SIGNALS) process.on(name, onSignal);
  try {
    await runToStopPoint(session, stopPoint);
    const commands = [`target remote ${resolve(socket)}`, ...(await symbolCommands(session))];
    if (gdbArguments === undefined)
      stderr.lines(['waiting for a debugger; in gdb:', ...commands.map((command) => `  ${command}`)]);
    else {
      const settings = (await gdbSettings(session)).flatMap((command) => ['-iex', command]);
      gdb = runGdb(
        ['-q', ...settings, ...commands.flatMap((command) => ['-ex', command]), ...gdbArguments],
        stop.signal,
      ).finally(() => (gdb = undefined));
    }
    const aborted = once(stop.signal, 'abort').then(() => undefined);
    const client = await Promise.race([connected, gdb ?? aborted]);
    if (client === undefined) throw new SetupError('gdb ended before it connected');
    stop.signal.addEventListener('abort', () => client.destroy());
    server.close();
    await serveGdb(client, session);
    await gdb;
    return await finishSession(session);
  } catch (error) {
    if (stop.signal.aborted) return EXIT.interrupted;
    throw error;
  } finally {
    stop.abort();
    await Promise.allSettled([gdb, session.close()]);
    server.close();
    removeSocket();
    for (const name of SIGNALS) process.off(name, onSignal);
  }
}

/** Creates a socket that only this user can connect to. */
async function listen(path: string): Promise<Server> {
  if (Buffer.byteLength(path) > MAX_SOCKET_PATH)
    throw new SetupError(`${path} is too long for a socket; use a shorter --listen or TMPDIR`);
  if (/^[\w.]*:?\d+$/.test(path) && !/^[a-z_.][\w.]*$/i.test(path))
    throw new SetupError(
      '--listen takes the path of a Unix socket, not a port, which other users could reach',
    );
  const mask = process.umask(0o177);
  const server = createServer().listen({ path });
  process.umask(mask);
  await once(server, 'listening').catch((error: NodeJS.ErrnoException) => {
    throw new SetupError(
      `cannot listen on ${path}: ${error.code === 'EADDRINUSE' ? 'the file exists' : error.message}`,
    );
  });
  return server;
}

async function runToStopPoint(
  session: Session,
  { target, moment, description, runsToCrashSignal: seeksSignal }: StopPoint,
): Promise<void> {
  stderr.line(printableLine(`replaying to ${description}`));
  const failure = await session.openAt(moment).then(
    () => undefined,
    (error: unknown) => ({ error }),
  );
  const isWrong = failure === undefined ? session.hasDiverged : failure.error instanceof SetupError;
  if (isWrong && session.recording.useOwnVariables()) await session.openAt(moment);
  else if (failure !== undefined) throw failure.error;
  if (seeksSignal === true && !session.hasDiverged)
    await session.resume({ kind: 'resume', traps: { breakpoints: [], watches: [] }, passed: [] });
  const { stop } = session;
  const program = basename(stop.executable);
  stderr.line(
    printableLine(
      `${target.node === undefined ? program : `${target.node} (${program})`} is stopped at ${formatStopPosition(stop)}`,
    ),
  );
  if (stop.end !== undefined) stderr.line(printableLine(endText(stop.end)));
  if (session.hasDiverged)
    stderr.line(
      'warning: the replay has already diverged from the recording, so it may not show the failure; "faultline replay" says why',
    );
}

async function finishSession(session: Session): Promise<ExitCode> {
  if (session.end === undefined) stderr.line('replaying the rest of the run');
  const comparison = await session.finish();
  if (comparison === undefined) throw new Error('the replay has left no summary');
  stderr.lines(comparisonLines(comparison, 'the recording'));
  return comparison.isExact ? EXIT.met : EXIT.unknown;
}
