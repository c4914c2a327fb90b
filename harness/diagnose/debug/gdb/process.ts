/** Starts gdb for a session, on the user's terminal. */
import { spawn } from 'node:child_process';
import { statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Session } from '../session.ts';
import { writeGoSymbols, type DebugQueries } from '../../../../tracer/index.ts';
import { readSurroundings } from '../../../store/surroundings.ts';
import { locateProject } from '../../../store/project.ts';

/** With these, gdb itself says that the run cannot be changed. */
const READ_ONLY_SETTINGS = [
  'may-call-functions off',
  'may-write-registers off',
  'may-write-memory off',
  'remotetimeout 600',
];

/** The largest executable that is copied out of an image, in bytes. */
const MAX_COPY_BYTES = 256 * 2 ** 20;

/** Returns the commands that must precede `target remote`. */
export async function gdbSettings({ replay, stop, recording }: Session): Promise<readonly string[]> {
  const paths = [stop.executable, ...((await replay.query('code', stop.tid)) ?? []).map(({ path }) => path)];
  let areLocal = true;
  for (const path of paths)
    areLocal &&= isSameFileOnHost(path, await replay.query('file', stop.tid, path, 0, 0));
  const project = readSurroundings(recording.folder)?.project;
  const root = project && locateProject(project, recording.folder);
  return [
    ...READ_ONLY_SETTINGS,
    // By default, gdb reads them through the socket, which is slower.
    ...(areLocal ? ['sysroot /'] : []),
    ...(project !== undefined && root !== project.shownAs
      ? [`substitute-path "${project.shownAs}" "${root}"`]
      : []),
  ].map((setting) => `set ${setting}`);
}

/** Returns the commands that must follow `target remote`. */
export async function symbolCommands({ replay, stop, folder }: Session): Promise<readonly string[]> {
  const copy = join(folder, 'executable');
  const symbols = join(folder, 'symbols');
  const read = (length: number): Promise<ReturnType<DebugQueries['file']>> =>
    replay.query('file', stop.tid, stop.executable, 0, length);
  const file = await read(0);
  const isOwn = file === null || isSameFileOnHost(stop.executable, file);
  if (!isOwn && file.size <= MAX_COPY_BYTES) writeFileSync(copy, (await read(file.size))!.bytes, 'base64');
  return writeGoSymbols(isOwn ? stop.executable : copy, symbols)
    ? [`with confirm off -- symbol-file ${symbols}`]
    : [];
}

function isSameFileOnHost(path: string, file: ReturnType<DebugQueries['file']>): boolean {
  const local = statSync(path, { throwIfNoEntry: false });
  return file?.id === `${local?.dev} ${local?.ino}`;
}

/** Resolves when gdb has ended. The kernel kills gdb if this process ends first. */
export function runGdb(args: readonly string[], signal: AbortSignal): Promise<void> {
  const gdb = spawn('setpriv', ['--pdeathsig', 'KILL', 'gdb', ...args], { stdio: 'inherit', signal });
  return new Promise((resolve, reject) =>
    gdb.on('error', (error) => signal.aborted || reject(error)).on('exit', () => resolve()),
  );
}
