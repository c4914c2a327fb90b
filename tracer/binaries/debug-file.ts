/** Finds the debug information of a binary that has it in a separate file, in the places where gdb looks. */
import { readFileSync, realpathSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { crc32 } from 'node:zlib';
import { ElfFile, stringAt } from './elf.ts';

const DEBUG_ROOT = '/usr/lib/debug';

/** `path` may be a link in `/proc`. Returns undefined if the binary has its own lines, or if no file matches. */
export function separateDebugFile(file: ElfFile, path: string): string | undefined {
  if (file.section('.debug_line') !== undefined) return undefined;
  return byBuildId(file) ?? byDebugLink(file, path);
}

function byBuildId(file: ElfFile): string | undefined {
  const note = file.section('.note.gnu.build-id');
  if (note === undefined) return undefined;
  const id = file.bytesOf(note).toString('hex', 16);
  const path = `${DEBUG_ROOT}/.build-id/${id.slice(0, 2)}/${id.slice(2)}.debug`;
  return ElfFile.read(path, () => path);
}

/** The section holds a file name, and ends with the checksum of that file. */
function byDebugLink(file: ElfFile, path: string): string | undefined {
  const section = file.section('.gnu_debuglink');
  const folder = section && orUndefined(() => dirname(realpathSync(path)));
  if (section === undefined || folder === undefined) return undefined;
  const link = file.bytesOf(section);
  const name = basename(stringAt(link, 0));
  const checksum = link.readUInt32LE(link.length - 4);
  return [folder, join(folder, '.debug'), join(DEBUG_ROOT, folder)]
    .map((place) => join(place, name))
    .find((candidate) => orUndefined(() => crc32(readFileSync(candidate))) === checksum);
}

function orUndefined<Result>(read: () => Result): Result | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
