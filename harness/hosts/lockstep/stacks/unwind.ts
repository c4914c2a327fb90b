/** Adds the frames to the dumps of a run. This takes a process for each, so campaigns do it only for what they show. */
import { execFile } from 'node:child_process';
import { basename, dirname, join } from 'node:path';
import { findExecutable } from '../../executables.ts';
import { idOf } from '../binaries/binary.ts';
import { ElfFile } from '../binaries/elf.ts';
import { locate } from '../binaries/locate.ts';
import type { FolderAlias } from '../protocol.ts';
import { readDumps, writeDumps, type Dump, type Frame, type MappedCode } from './dump.ts';
import { UNWINDERS, type RawFrame, type Unwinder } from './unwinders.ts';

const TIMEOUT_MS = 120_000;
const NO_UNWINDER = 'stacks need gdb or elfutils; on Debian or Ubuntu: apt-get install gdb';

/** `alias` says where the programs saw a project that has moved. Returns the dumps. */
export async function unwindDumps(folder: string, alias?: FolderAlias): Promise<readonly Dump[]> {
  const unwinder = UNWINDERS.find(({ program }) => findExecutable(program, process.env['PATH'] ?? ''));
  const dumps: Dump[] = [];
  for (const dump of readDumps(folder).map((each) => (alias === undefined ? each : moved(each, alias)))) {
    if (dump.core === undefined || dump.threads.some(({ frames }) => frames)) dumps.push(dump);
    else dumps.push(unwinder ? await unwound(dump, folder, unwinder) : { ...dump, problem: NO_UNWINDER });
  }
  if (dumps.length > 0) writeDumps(folder, dumps);
  return dumps;
}

function moved(dump: Dump, { path, shownAs }: FolderAlias): Dump {
  const real = (file: string): string =>
    file.startsWith(`${shownAs}/`) ? path + file.slice(shownAs.length) : file;
  const libraries = dump.code.filter(
    (each) => each.path !== dump.executable && real(each.path) !== each.path,
  );
  return {
    ...dump,
    executable: real(dump.executable),
    code: dump.code.map((each) => ({ ...each, path: real(each.path) })),
    ...(libraries.length > 0 && {
      libraryPath: [...new Set(libraries.map((each) => dirname(real(each.path))))],
    }),
  };
}

async function unwound(dump: Dump, folder: string, unwinder: Unwinder): Promise<Dump> {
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
  const describe = describerOf(dump, folder, [...stacks.values()].flat());
  return {
    ...dump,
    threads: dump.threads.map((thread) => ({ ...thread, frames: stacks.get(thread.tid)?.flatMap(describe) })),
  };
}

/** Names what the unwinder could not: a stripped Go program still has a table of its functions and lines. */
function describerOf(
  { code, copies }: Dump,
  folder: string,
  frames: readonly RawFrame[],
): (frame: RawFrame) => Frame[] {
  const places = new Map<number | undefined, Frame>();
  for (const mapping of code) {
    const inside = frames.filter(({ pc = -1 }) => mapping.start <= pc && pc < mapping.end);
    const file = copies === undefined ? mapping.path : join(folder, copies, basename(mapping.path));
    if (inside.length > 0) for (const [pc, place] of placesIn(file, mapping, inside)) places.set(pc, place);
  }
  return ({ pc, ...named }) => {
    // Without unwinding tables, an unwinder goes on through words that are not return addresses.
    if (named.function === undefined) return places.has(pc) ? [places.get(pc)!] : [];
    return [{ ...named, address: places.get(pc)?.address }];
  };
}

function placesIn(
  file: string,
  { path, start, offset }: MappedCode,
  frames: readonly RawFrame[],
): Map<number, Frame> {
  const binary = ElfFile.read(file, (elf) => {
    const segment = elf.segments.find((each) => each.isExecutable && offset < each.offset + each.size);
    return segment && { id: idOf(elf), shift: segment.start - segment.offset };
  });
  const linked = (pc: number): number => pc - start + offset + (binary?.shift ?? 0);
  const unnamed = frames.filter((frame) => frame.function === undefined).map(({ pc }) => pc!);
  // A return address follows its call, and may belong to the next line.
  const found =
    binary && unnamed.length > 0
      ? locate(
          file,
          binary.id,
          unnamed.map((pc) => linked(pc) - 1),
        )
      : [];
  return new Map(
    frames.map(({ pc }) => [
      pc!,
      { ...found[unnamed.indexOf(pc!)], address: `${basename(path)}+0x${linked(pc!).toString(16)}` },
    ]),
  );
}
