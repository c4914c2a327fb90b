/** Searches the code of binaries for rare instructions, without decoding all of it, and caches the results. */
import { createHash } from 'node:crypto';
import type { Instruction } from '../arch/architecture.ts';
import { fileStatFingerprint } from './binary.ts';
import { ElfFile, findRangeIndex, type Segment } from './elf.ts';
import { listFunctions } from './functions.ts';
import { GoTable } from './go-table.ts';
import { decodeFunctionInstructions } from './instructions.ts';
import { cachedBytes, siteCacheFolder } from './site-cache.ts';

/** Searching less code than this is about as fast as reading the cache. */
const MIN_CACHED_BYTES = 512 * 1024;
const MAX_KNOWN_FILES = 1024;

/** Returns a function that applies `find` to the executable segments of a file. Results must be JSON. */
export function createCodeSearch<Result>(
  name: string,
  find: (file: ElfFile, code: readonly Segment[]) => Result[],
): (path: string) => readonly Result[] {
  const resultsByVersion = new Map<string, readonly Result[]>();
  const search = (file: ElfFile, version: string): Result[] => {
    const code = file.segments.filter(({ isExecutable }) => isExecutable);
    if (code.reduce((sum, { size }) => sum + size, 0) < MIN_CACHED_BYTES) return find(file, code);
    // Hashing the code would take as long as searching it.
    const buildId = file.section('.note.gnu.build-id') ?? file.section('.note.go.buildid');
    const id = createHash('sha1')
      .update(buildId === undefined ? version : file.bytesOf(buildId))
      .update(JSON.stringify([file.segments, file.sections]))
      .digest('hex');
    const make = (): Buffer => Buffer.from(JSON.stringify(find(file, code)));
    return JSON.parse(
      cachedBytes(siteCacheFolder(), `${id.slice(0, 16)}.${name}`, make).toString(),
    ) as Result[];
  };
  return (path) => {
    const version = fileStatFingerprint(path);
    if (version === undefined) return [];
    if (!resultsByVersion.has(version)) {
      if (resultsByVersion.size === MAX_KNOWN_FILES) resultsByVersion.clear();
      resultsByVersion.set(version, ElfFile.read(path, (file) => search(file, version)) ?? []);
    }
    return resultsByVersion.get(version)!;
  };
}

/** Returns the instructions of each function that contains one of the addresses. */
export function decodeFunctionsAt(file: ElfFile, addresses: readonly number[]): Instruction[][] {
  if (addresses.length === 0) return [];
  const functions = listFunctions(file, GoTable.fromElf(file));
  return [...new Set(addresses.map((address) => functions[findRangeIndex(functions, address)]))].map(
    (func) => (func && decodeFunctionInstructions(file, func)) ?? [],
  );
}
