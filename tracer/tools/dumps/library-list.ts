/** Finds the dynamic loader's list of libraries (`r_debug` and `link_map`), through which a debugger finds them. */
import { auxiliaryVector } from '../../kernel/maps.ts';
import { readLong, type Memory } from '../../kernel/memory.ts';

const AT_PHDR = 3;
const AT_PHNUM = 5;
const PT_DYNAMIC = 2;
const PT_PHDR = 6;
const DT_DEBUG = 21;
const PROGRAM_HEADER = { address: 16, length: 40, size: 56 } as const;
const DYNAMIC_ENTRY_SIZE = 16;
/** Offsets in the public parts of the two structures, and their sizes. */
const R_DEBUG = { map: 8, size: 40 } as const;
const LINK_MAP = { name: 8, next: 24, size: 40 } as const;
/** A program that has crashed may have damaged the list. */
const MAX_LIBRARIES = 2000;
const LIBRARY_NAME = /\.(?:so[.\d]*|node)$/;

/** Returns the address and length of each part of the list. `binaries` are the paths of the mapped code. */
export function libraryListRanges(
  memory: Memory,
  binaries: ReadonlySet<string>,
): (readonly [start: number, length: number])[] {
  const dynamic = findDynamicSection(memory);
  if (dynamic === undefined) return [];
  const entries = memory.read(...dynamic);
  let list = 0;
  for (let at = 0; at + DYNAMIC_ENTRY_SIZE <= entries.length; at += DYNAMIC_ENTRY_SIZE)
    if (readLong(entries, at) === DT_DEBUG) list = readLong(entries, at + 8);
  const ranges = [dynamic, [list, R_DEBUG.size] as const];
  let entry = readLong(memory.readStruct(list, R_DEBUG.size), R_DEBUG.map);
  for (let count = 0; entry > 0 && count < MAX_LIBRARIES; count++) {
    const fields = memory.readStruct(entry, LINK_MAP.size);
    const nameAddress = readLong(fields, LINK_MAP.name);
    const name = memory.readPathBytes(nameAddress);
    const isLibrary = LIBRARY_NAME.test(name.toString()) || binaries.has(name.toString());
    ranges.push([entry, LINK_MAP.size], [nameAddress, isLibrary ? name.length + 1 : 0]);
    entry = readLong(fields, LINK_MAP.next);
  }
  return ranges;
}

function findDynamicSection(memory: Memory): readonly [start: number, length: number] | undefined {
  const auxiliary = auxiliaryVector(memory.tid);
  const table = auxiliary.get(AT_PHDR) ?? 0;
  const headers = Array.from({ length: auxiliary.get(AT_PHNUM) ?? 0 }, (_, index) =>
    memory.readStruct(table + index * PROGRAM_HEADER.size, PROGRAM_HEADER.size),
  );
  const [own, dynamic] = [PT_PHDR, PT_DYNAMIC].map((type) =>
    headers.find((header) => header.readUInt32LE() === type),
  );
  if (own === undefined || dynamic === undefined) return undefined;
  const base = table - readLong(own, PROGRAM_HEADER.address);
  return [base + readLong(dynamic, PROGRAM_HEADER.address), readLong(dynamic, PROGRAM_HEADER.length)];
}
