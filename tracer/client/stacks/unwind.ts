/** Adds the frames to the dumps of a run. This takes a process for each, so campaigns do it only for what they show. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { crc32 } from 'node:zlib';
import { findExecutable } from '../../../platform/os/executables.ts';
import { writeGoSymbols } from '../../binaries/go-symbols/symbol-file.ts';
import type { FolderAlias } from '../protocol.ts';
import { dropStackImages, readDumps, writeDumps, type Dump, type Frame, type MappedCode } from './dump.ts';
import { dumpedExecutablePath, UNWINDERS, type RawFrame, type Unwinder } from './unwinders.ts';

const TIMEOUT_MS = 120_000;
const NO_UNWINDER_MESSAGE = 'stacks need gdb or elfutils; on Debian or Ubuntu: apt-get install gdb';

/** `alias` says where the programs saw a project that has moved. Returns the dumps. */
export async function unwindDumps(folder: string, alias?: FolderAlias): Promise<readonly Dump[]> {
  const unwinder = UNWINDERS.find(({ program }) => findExecutable(program, process.env['PATH'] ?? ''));
  const dumps: Dump[] = [];
  for (const dump of readDumps(folder).map((storedDump) =>
    alias === undefined ? storedDump : withRealPaths(storedDump, alias),
  )) {
    if ((dump.stackImage ?? dump.core) === undefined || dump.threads.some(({ frames }) => frames))
      dumps.push(dump);
    else
      dumps.push(
        unwinder
          ? await unwindDump(attachGoSymbols(dump, folder), folder, unwinder)
          : { ...dump, problem: NO_UNWINDER_MESSAGE },
      );
  }
  if (dumps.length > 0) writeDumps(folder, dumps);
  if (!dumps.some(({ stackImage }) => stackImage) || dumps.some(({ problem }) => problem)) return dumps;
  dropStackImages(folder);
  return readDumps(folder);
}

function withRealPaths(dump: Dump, { path, shownAs }: FolderAlias): Dump {
  const real = (file: string): string =>
    file.startsWith(`${shownAs}/`) ? path + file.slice(shownAs.length) : file;
  const libraries = dump.code.filter(
    (mapping) => mapping.path !== dump.executable && real(mapping.path) !== mapping.path,
  );
  return {
    ...dump,
    executable: real(dump.executable),
    code: dump.code.map((mapping) => ({ ...mapping, path: real(mapping.path) })),
    ...(libraries.length > 0 && {
      libraryPath: [...new Set(libraries.map((mapping) => dirname(real(mapping.path))))],
    }),
  };
}

async function unwindDump(dump: Dump, folder: string, unwinder: Unwinder): Promise<Dump> {
  // Without servers for debug information, which would be asked over the network.
  const options = { env: { ...process.env, DEBUGINFOD_URLS: '' }, timeout: TIMEOUT_MS, maxBuffer: Infinity };
  const [output, errors] = await new Promise<readonly [string, string]>((resolve) =>
    execFile(unwinder.program, unwinder.argumentsFor(dump, folder), options, (error, stdout, stderr) =>
      resolve([stdout, stderr.trim() || (error?.message ?? '')]),
    ),
  );
  const stacks = unwinder.parse(output);
  if (stacks.size === 0)
    return { ...dump, problem: `${unwinder.program} found no stacks: ${errors.split('\n').at(-1)}` };
  const threads = dump.threads.map((thread) => ({
    ...thread,
    frames: resolveFrames(stacks.get(thread.tid) ?? [], dump.code),
  }));
  return { ...dump, threads, problem: undefined };
}

function attachGoSymbols(dump: Dump, folder: string): Dump {
  const symbols = `${dirname(dump.stackImage ?? dump.core!)}/${basename(dump.executable)}-${crc32(dump.executable).toString(16)}.symbols`;
  const hasSymbols =
    existsSync(join(folder, symbols)) ||
    writeGoSymbols(dumpedExecutablePath(dump, folder), join(folder, symbols));
  return hasSymbols ? { ...dump, symbols } : dump;
}

/** Ends the stack at code without a file, such as a JIT's. An unwinder only guesses from there on. */
function resolveFrames(frames: readonly RawFrame[], code: readonly MappedCode[]): Frame[] {
  const locatedFrames = frames.map(({ pc = -1, ...frame }): Frame => {
    const mapping = code.find(({ start, end }) => start <= pc && pc < end);
    return {
      ...frame,
      address: mapping && `${basename(mapping.path)}+0x${(pc - mapping.start + mapping.offset).toString(16)}`,
    };
  });
  // A call through a bad pointer leaves only the innermost frame without a file.
  const end = locatedFrames.findIndex(
    (frame, index) => index > 0 && (frame.function ?? frame.address) === undefined,
  );
  return end < 0 ? locatedFrames : locatedFrames.slice(0, end);
}
