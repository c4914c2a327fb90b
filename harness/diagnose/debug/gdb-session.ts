/** Replays a recording to a moment, serves a debugger there, and then lets the run end. */
import { once } from 'node:events';
import { createServer, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { SetupError } from '../../../platform/node/setup-error.ts';
import { printableLine } from '../../../platform/text/printable.ts';
import type { Comparison } from '../../../tracer/index.ts';
import type { AnyRecording } from '../recording/open.ts';
import { createScratch, removeAtExit } from '../recording/scratch.ts';
import { gdbSettings, runGdb, symbolCommands } from './gdb/process.ts';
import { serveGdb } from './gdb/stub.ts';
import { Session } from './session.ts';
import { resolveStopPoint, type StopPoint, type StopPointOptions } from './stop-point.ts';
import { endText, formatStopPosition } from './stop-text.ts';

export interface SessionOptions extends StopPointOptions {
  /** Without them, no gdb is started, and the session waits for another debugger. */
  readonly gdbArguments: readonly string[] | undefined;
  readonly socket: string | undefined;
  readonly write: (line: string) => void;
}

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
/** The longest path of a Unix socket, in bytes. */
const MAX_SOCKET_PATH = 107;
/** Leaves room for the names of the scratch folder and of a socket in it. */
const MAX_SOCKET_PARENT = 64;

/** Resolves with the comparison of the replay with the recording, or with undefined after a signal. */
export async function debugWithGdb(
  recording: AnyRecording,
  options: SessionOptions,
): Promise<Comparison | undefined> {
  const stopPoint = resolveStopPoint(recording, options);
  const { sockets, remove } = createScratch(
    Buffer.byteLength(tmpdir()) <= MAX_SOCKET_PARENT ? tmpdir() : '/tmp',
  );
  const session = new Session(recording, stopPoint.target, sockets);
  return runSession(session, stopPoint, options.socket ?? join(sockets, 'gdb'), options).finally(remove);
}

async function runSession(
  session: Session,
  stopPoint: StopPoint,
  socket: string,
  { gdbArguments, write, at, step, op }: SessionOptions,
): Promise<Comparison | undefined> {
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
    await runToStopPoint(session, stopPoint, write);
    const commands = [`target remote ${resolve(socket)}`, ...(await symbolCommands(session))];
    if (gdbArguments === undefined)
      for (const line of ['waiting for a debugger; in gdb:', ...commands.map((command) => `  ${command}`)])
        write(line);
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
    // Whoever asks for a moment has no use for the rest of the run.
    const isAtMoment = typeof (at ?? step ?? op) === 'number';
    return (isAtMoment ? session.comparisonSoFar : undefined) ?? (await finishSession(session, write));
  } catch (error) {
    if (stop.signal.aborted) return undefined;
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
    throw new SetupError(`${path} is too long for a socket; use a shorter --listen`);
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
  { target, moment, description, hints = [], runsToCrashSignal: seeksSignal }: StopPoint,
  write: SessionOptions['write'],
): Promise<void> {
  write(printableLine(`replaying to ${description}`));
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
  write(
    printableLine(
      `${target.node === undefined ? program : `${target.node} (${program})`} is stopped at ${formatStopPosition(stop)}`,
    ),
  );
  if (stop.end !== undefined) write(printableLine(endText(stop.end)));
  for (const hint of hints) write(printableLine(hint));
  if (session.hasDiverged)
    write(
      'warning: the replay has already diverged from the recording, so it may not show the failure; "faultline replay" says why',
    );
}

async function finishSession(session: Session, write: SessionOptions['write']): Promise<Comparison> {
  if (session.end === undefined) write('replaying the rest of the run');
  const comparison = await session.finish();
  if (comparison === undefined) throw new Error('the replay has left no summary');
  return comparison;
}
