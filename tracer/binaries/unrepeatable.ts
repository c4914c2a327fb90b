/** Finds the instructions of a binary whose results differ between runs although they cannot be made to fault. */
import { createHash } from 'node:crypto';
import { arch } from '../arch/index.ts';
import { fileStatFingerprint } from './binary.ts';
import { ElfFile, findRangeIndex, type Segment } from './elf.ts';
import { listFunctions } from './functions.ts';
import { GoTable } from './go-table.ts';
import { decodeFunctionInstructions } from './instructions.ts';
import { cachedBytes, siteCacheFolder } from './site-cache.ts';

/** Searching less code than this is about as fast as reading the cache. */
const MIN_CACHED_BYTES = 512 * 1024;
const MAX_KNOWN_FILES = 1024;
/** A FIPS module of BoringSSL or AWS-LC hashes its code in memory, and aborts if it has changed. */
const SELF_CHECK_TEXT = 'FIPS integrity test';

const offsetsByVersion = new Map<string, readonly number[]>();

/** Returns their positions in the file. Every traced program pays for this, so it decodes only functions that may have one. */
export function unrepeatableOffsets(path: string): readonly number[] {
  const version = fileStatFingerprint(path);
  if (version === undefined) return [];
  if (!offsetsByVersion.has(version)) {
    if (offsetsByVersion.size === MAX_KNOWN_FILES) offsetsByVersion.clear();
    offsetsByVersion.set(version, ElfFile.read(path, (file) => cachedOffsets(file, version)) ?? []);
  }
  return offsetsByVersion.get(version)!;
}

function cachedOffsets(file: ElfFile, version: string): readonly number[] {
  const code = file.segments.filter(({ isExecutable }) => isExecutable);
  if (code.reduce((sum, { size }) => sum + size, 0) < MIN_CACHED_BYTES) return findOffsets(file, code);
  // Hashing the code would take as long as searching it.
  const buildId = file.section('.note.gnu.build-id') ?? file.section('.note.go.buildid');
  const id = createHash('sha1')
    .update(buildId === undefined ? version : file.bytesOf(buildId))
    .update(JSON.stringify([file.segments, file.sections]))
    .digest('hex');
  const find = (): Buffer => Buffer.from(JSON.stringify(findOffsets(file, code)));
  return JSON.parse(cachedBytes(siteCacheFolder(), `${id.slice(0, 16)}.traps`, find).toString()) as number[];
}

function findOffsets(file: ElfFile, code: readonly Segment[]): number[] {
  const candidates = code.flatMap((segment) =>
    arch.code.findUnrepeatable(file.bytesOf(segment)).map((offset) => segment.start + offset),
  );
  if (candidates.length === 0) return [];
  const functions = listFunctions(file, GoTable.fromElf(file));
  const offsets = [...new Set(candidates.map((address) => functions[findRangeIndex(functions, address)]))]
    .flatMap((func) => (func && decodeFunctionInstructions(file, func)) ?? [])
    .filter(
      ({ address, isReached, isSteppable }) =>
        isReached && !isSteppable && arch.code.trapFor(file.bytesAt(address)),
    )
    .map(({ address }) => {
      const { start, offset } = file.segmentAt(address)!;
      return address - start + offset;
    });
  const checksItself =
    offsets.length > 0 && file.segments.some((segment) => file.bytesOf(segment).includes(SELF_CHECK_TEXT));
  return checksItself ? [] : offsets;
}
