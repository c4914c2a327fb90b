/** Reads the segments, sections and symbols of an ELF file. Parts are read on demand, because files can be large. */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import type { Architecture } from '../arch/architecture.ts';
import { arch } from '../arch/index.ts';
import { readDetail } from '../client/details.ts';

const HEADER_SIZE = 64;
/** The magic number, then 64 bits and little endian. */
const ELF_IDENT = '7f454c460201';
const ET_EXEC = 2;
const PT_LOAD = 1;
const PT_GNU_EH_FRAME = 0x6474e550;
const PT_GNU_RELRO = 0x6474e552;
const PF_X = 1;
const PF_W = 2;
const SHT_NOBITS = 8;
const STT_OBJECT = 1;
const STT_FUNC = 2;
const SYMBOL_SIZE = 24;

/** A range of link-time addresses, as `objdump` and `addr2line` show them. */
export interface Range {
  readonly start: number;
  readonly end: number;
}

export interface Segment extends Range {
  readonly type: number;
  /** The position in the file. */
  readonly offset: number;
  /** The number of bytes that come from the file. */
  readonly size: number;
  readonly isExecutable: boolean;
  readonly isWritable: boolean;
}

export interface Section {
  readonly name: string;
  readonly start: number;
  readonly offset: number;
  readonly size: number;
}

export interface FunctionRange extends Range {
  /** As the linker sees it, so possibly mangled. Undefined in a stripped file. */
  readonly name?: string | undefined;
}

export class ElfFile {
  readonly arch: Architecture;
  /** Whether the file is loaded at its link-time addresses, so that its code may contain absolute addresses. */
  readonly hasFixedLoadAddress: boolean;
  /** The segments that are loaded into memory. */
  readonly segments: readonly Segment[];
  /** Empty if the section table was stripped. */
  readonly sections: readonly Section[];
  /** The address of `.eh_frame_hdr`. */
  readonly frameIndex: number | undefined;
  readonly #relocatedConstants: Range | undefined;
  readonly fd: number;
  readonly #size: number;
  readonly #contents = new Map<Segment | Section, Buffer>();

  /** Calls `use` with the open file. Returns undefined if it is missing, of another format or architecture, or malformed. */
  static read<Result>(path: string, use: (file: ElfFile) => Result, architecture = arch): Result | undefined {
    let fd: number;
    try {
      fd = openSync(path, 'r');
    } catch {
      return undefined;
    }
    try {
      const header = Buffer.alloc(HEADER_SIZE);
      if (!fstatSync(fd).isFile() || readSync(fd, header, 0, HEADER_SIZE, 0) < HEADER_SIZE) return undefined;
      if (header.toString('hex', 0, 6) !== ELF_IDENT || header.readUInt16LE(18) !== architecture.elfMachine)
        return undefined;
      return readDetail('the tables of a binary', () => use(new ElfFile(fd, header, architecture)));
    } finally {
      closeSync(fd);
    }
  }

  constructor(fd: number, header: Buffer, architecture = arch) {
    this.arch = architecture;
    this.fd = fd;
    this.#size = fstatSync(fd).size;
    this.hasFixedLoadAddress = header.readUInt16LE(16) === ET_EXEC;
    const segments = this.#readTable(readUint64(header, 32), header.readUInt16LE(56), 56).map(
      parseProgramHeader,
    );
    this.segments = segments.filter(({ type }) => type === PT_LOAD);
    this.frameIndex = segments.find(({ type }) => type === PT_GNU_EH_FRAME)?.start;
    this.#relocatedConstants = segments.find(({ type }) => type === PT_GNU_RELRO);
    const entries = this.#readTable(readUint64(header, 40), header.readUInt16LE(60), 64);
    const namesEntry = entries[header.readUInt16LE(62)];
    const names = namesEntry && this.#read(readUint64(namesEntry, 24), readUint64(namesEntry, 32));
    this.sections = entries.map((entry) => ({
      name: names === undefined ? '' : stringAt(names, entry.readUInt32LE(0)),
      start: readUint64(entry, 16),
      offset: readUint64(entry, 24),
      size: entry.readUInt32LE(4) === SHT_NOBITS ? 0 : readUint64(entry, 32),
    }));
  }

  section(name: string): Section | undefined {
    return this.sections.find((section) => section.name === name && section.size > 0);
  }

  bytesOf(part: Segment | Section): Buffer {
    const bytes = this.#contents.getOrInsertComputed(part, () => this.#read(part.offset, part.size));
    return bytes;
  }

  segmentAt(address: number): Segment | undefined {
    return this.segments.find(({ start, end }) => start <= address && address < end);
  }

  /** Returns the bytes from `address` to the end of its segment, or none if the address is not in the file. */
  bytesAt(address: number): Buffer {
    const segment = this.segmentAt(address);
    return segment === undefined ? Buffer.alloc(0) : this.bytesOf(segment).subarray(address - segment.start);
  }

  /** Returns whether the running program can change the memory at `address`. */
  isVariable(address: number): boolean {
    const constants = this.#relocatedConstants;
    if (constants !== undefined && constants.start <= address && address < constants.end) return false;
    return this.segmentAt(address)?.isWritable === true;
  }

  /** Returns the functions in the symbol tables. A stripped file lists only those that it exports. */
  symbols(): FunctionRange[] {
    return [...this.#readSymbols('.symtab', '.strtab'), ...this.#readSymbols('.dynsym', '.dynstr')];
  }

  /** Returns the functions and the variables that the file exports. */
  exports(): FunctionRange[] {
    return this.#readSymbols('.dynsym', '.dynstr', [STT_FUNC, STT_OBJECT]);
  }

  #readSymbols(tableName: string, stringsName: string, types = [STT_FUNC]): FunctionRange[] {
    const table = this.section(tableName);
    const strings = this.section(stringsName);
    if (table === undefined || strings === undefined) return [];
    const bytes = this.bytesOf(table);
    const names = this.bytesOf(strings);
    const functions: FunctionRange[] = [];
    for (let at = 0; at + SYMBOL_SIZE <= bytes.length; at += SYMBOL_SIZE) {
      const isDefined = bytes.readUInt16LE(at + 6) !== 0;
      if (!types.includes(bytes[at + 4]! & 15) || !isDefined) continue;
      const start = readUint64(bytes, at + 8);
      functions.push({
        name: stringAt(names, bytes.readUInt32LE(at)),
        start,
        end: start + readUint64(bytes, at + 16),
      });
    }
    return functions;
  }

  #readTable(offset: number, count: number, entrySize: number): Buffer[] {
    if (offset === 0 || offset + count * entrySize > this.#size) return [];
    const bytes = this.#read(offset, count * entrySize);
    return Array.from({ length: count }, (_, index) => bytes.subarray(index * entrySize));
  }

  #read(offset: number, size: number): Buffer {
    if (offset + size > this.#size) throw new RangeError('the file is truncated');
    const bytes = Buffer.allocUnsafe(size);
    for (let at = 0; at < size;) {
      const count = readSync(this.fd, bytes, at, size - at, offset + at);
      if (count === 0) throw new RangeError('the file is truncated');
      at += count;
    }
    return bytes;
  }
}

function parseProgramHeader(entry: Buffer): Segment {
  const flags = entry.readUInt32LE(4);
  const start = readUint64(entry, 16);
  return {
    type: entry.readUInt32LE(0),
    start,
    end: start + readUint64(entry, 40),
    offset: readUint64(entry, 8),
    size: readUint64(entry, 32),
    isExecutable: (flags & PF_X) !== 0,
    isWritable: (flags & PF_W) !== 0,
  };
}

/** Reads an unsigned 64-bit integer. */
export function readUint64(bytes: Buffer, at: number): number {
  return bytes.readUInt32LE(at) + bytes.readUInt32LE(at + 4) * 2 ** 32;
}

export function stringAt(bytes: Buffer, at: number): string {
  return bytes.toString('utf8', at, Math.max(at, bytes.indexOf(0, at)));
}

/** Returns the index of the range that contains `address`, or -1. `ranges` must be sorted and must not overlap. */
export function findRangeIndex(ranges: readonly Range[], address: number): number {
  let low = 0;
  let high = ranges.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (ranges[middle]!.end <= address) low = middle + 1;
    else high = middle;
  }
  return low < ranges.length && ranges[low]!.start <= address ? low : -1;
}
