/** Reads `pclntab`, the table of functions and lines that every Go binary keeps for its stack traces. */
import { Cursor } from './cursor.ts';
import { readUint64, stringAt, type ElfFile, type FunctionRange } from './elf.ts';
import type { LineRow } from './line-table.ts';
import { noteMissingDetail, readDetail } from '../client/details.ts';

/** The first byte of the table, by the Go release that introduced the format. */
const FORMAT_BY_RELEASE = { go12: 0xfb, go116: 0xfa, go118: 0xf0, go120: 0xf1 } as const;
/** The rest of the magic number, and the padding. */
const HEADER_SIGNATURE_SUFFIX = Buffer.from('ffffff0000', 'hex');
/** Lengths of code are multiples of the alignment of instructions. */
const HEADER_OFFSETS = { alignment: 6, pointerSize: 7 } as const;
/** Offsets in `runtime.moduledata`. */
const MODULE_OFFSETS = { names: 8, lowestAddress: 160 } as const;
/** Where `moduledata.gofunc` may be: at 320 in Go 1.20 to 1.26, and at 344 in Go 1.27. What it points to decides. */
const FUNCTION_DATA_OFFSETS = Array.from({ length: 16 }, (_, index) => 304 + index * 8);
const VALIDATED_TREES = 32;
const UNKNOWN_LAYOUT = 'this release of Go has an unknown layout';
/** Offsets in `runtime._func`, after the entry address. */
const FUNC_OFFSETS = {
  name: 0,
  frames: 12,
  files: 16,
  lines: 20,
  tableCount: 24,
  unit: 28,
  dataCount: 39,
  tables: 40,
} as const;
const INLINE_INDEX_TABLE = 2;
const INLINE_TREE_DATA = 3;
const INLINED_CALL = { size: 16, name: 4, caller: 8 } as const;
const NO_OFFSET = 0xffffffff;

export interface GoFunction extends FunctionRange {
  readonly name: string;
  /** The position of the function's record in the table, after the entry address. */
  readonly record: number;
}

export interface SourcePosition {
  readonly function: string;
  readonly file: string;
  readonly line: number;
}

export class GoTable {
  readonly functions: readonly GoFunction[];
  readonly #file: ElfFile;
  readonly #bytes: Buffer;
  readonly #format: number;
  readonly #moduleData: Buffer | undefined;
  /** The address that the offsets of inline trees refer to. Null if it was not found. */
  #functionData: number | null | undefined;
  /** The positions of the table's parts. */
  readonly #partOffsets: Readonly<Record<'names' | 'units' | 'files' | 'values' | 'functions', number>>;

  /** Returns undefined if the file contains no Go code. */
  static fromElf(file: ElfFile): GoTable | undefined {
    const tableSection = file.section('.gopclntab') ?? file.section('.data.rel.ro.gopclntab');
    if (tableSection !== undefined)
      return isHeader(file.bytesOf(tableSection), 0)
        ? new GoTable(file, tableSection.start)
        : noteMissingDetail('the functions of a Go program', UNKNOWN_LAYOUT);
    // An external linker merges the table of a position-independent binary into another section.
    const merged = file.section('.go.buildinfo') && file.section('.data.rel.ro');
    if (merged === undefined) return undefined;
    const bytes = file.bytesOf(merged);
    for (let at = 0; (at = bytes.indexOf(HEADER_SIGNATURE_SUFFIX, at + 1)) > 0;)
      if (isHeader(bytes, at - 1)) return new GoTable(file, merged.start + at - 1);
    return undefined;
  }

  constructor(file: ElfFile, address: number) {
    const bytes = file.bytesAt(address);
    const format = bytes[0]!;
    const isRelative = format === FORMAT_BY_RELEASE.go118 || format === FORMAT_BY_RELEASE.go120;
    const part = (index: number): number =>
      format === FORMAT_BY_RELEASE.go12 ? 0 : readUint64(bytes, (isRelative ? 32 : 24) + index * 8);
    this.#file = file;
    this.#bytes = bytes;
    this.#format = format;
    this.#partOffsets = {
      names: part(0),
      units: part(1),
      files: part(2),
      values: part(3),
      functions: part(4),
    };
    this.#moduleData = isRelative ? moduleData(file, address, address + part(0)) : undefined;
    const list = format === FORMAT_BY_RELEASE.go12 ? 16 : part(4);
    const size = isRelative ? 4 : 8;
    const word = (at: number): number => (isRelative ? bytes.readUInt32LE(at) : readUint64(bytes, at));
    const base = isRelative
      ? this.#moduleData && readUint64(this.#moduleData, MODULE_OFFSETS.lowestAddress) - word(list)
      : 0;
    const functions: GoFunction[] = [];
    for (let at = list, left = readUint64(bytes, 8); base !== undefined && left > 0; at += 2 * size, left--) {
      const record = this.#partOffsets.functions + word(at + size) + size;
      const name = stringAt(bytes, this.#partOffsets.names + bytes.readInt32LE(record + FUNC_OFFSETS.name));
      functions.push({ name, record, start: base + word(at), end: base + word(at + 2 * size) });
    }
    this.functions = functions;
  }

  /** Returns the position of an instruction, followed by the calls through which it was inlined into `func`. */
  positionsAt(func: GoFunction, address: number): SourcePosition[] {
    return readDetail('the lines of a Go program', () => this.#readPositions(func, address)) ?? [];
  }

  #readPositions(func: GoFunction, address: number): SourcePosition[] {
    const tree = this.#inlineTree(func);
    const positions: SourcePosition[] = [];
    for (let offset = address - func.start; positions.length < 100;) {
      const file = this.#valueAt(func, FUNC_OFFSETS.files, offset);
      const line = this.#valueAt(func, FUNC_OFFSETS.lines, offset);
      if (file < 0 || line < 0) break;
      const position = { file: this.#fileName(func, file), line };
      const call =
        tree && this.#valueAt(func, FUNC_OFFSETS.tables + INLINE_INDEX_TABLE * 4, offset) * INLINED_CALL.size;
      if (tree === undefined || call === undefined || call < 0)
        return [...positions, { function: func.name, ...position }];
      const name = stringAt(
        this.#bytes,
        this.#partOffsets.names + tree.readInt32LE(call + INLINED_CALL.name),
      );
      positions.push({ function: name, ...position });
      offset = tree.readInt32LE(call + INLINED_CALL.caller);
    }
    return positions;
  }

  /** Returns the innermost position of each of a function's instructions, by address. */
  lineRows(func: GoFunction): LineRow[] {
    const files = [...this.#readValueTable(func, FUNC_OFFSETS.files)].map(([index, end]) => ({
      file: index < 0 ? '' : this.#fileName(func, index),
      end,
    }));
    const rows: LineRow[] = [];
    let offset = 0;
    let current = 0;
    for (const [line, end] of this.#readValueTable(func, FUNC_OFFSETS.lines)) {
      while (offset < end && current < files.length) {
        const { file, end: fileEnd } = files[current]!;
        rows.push({ address: func.start + offset, file, line: file === '' ? 0 : Math.max(0, line) });
        offset = Math.min(end, fileEnd);
        if (offset === fileEnd) current++;
      }
    }
    return rows;
  }

  /** Returns the size of the function's stack frame, for each range of its instructions. */
  frameSizes(func: GoFunction): Iterable<readonly [size: number, end: number]> {
    return this.#readValueTable(func, FUNC_OFFSETS.frames);
  }

  #inlineTree(func: GoFunction): Buffer | undefined {
    const offset = this.#inlineTreeOffset(func);
    if (offset === undefined) return undefined;
    if (this.#functionData === undefined) this.#functionData = this.#findFunctionData() ?? null;
    return this.#functionData === null
      ? noteMissingDetail('the inlined calls of a Go program', UNKNOWN_LAYOUT)
      : this.#file.bytesAt(this.#functionData + offset);
  }

  /** At the right address, each tree starts with a call that has a name and lies inside its function. */
  #findFunctionData(): number | undefined {
    const samples = this.functions
      .filter((func) => this.#inlineTreeOffset(func) !== undefined)
      .slice(0, VALIDATED_TREES);
    const { names, units } = this.#partOffsets;
    const hasTree = (func: GoFunction, base: number): boolean => {
      const tree = this.#file.bytesAt(base + this.#inlineTreeOffset(func)!);
      if (tree.length < INLINED_CALL.size) return false;
      const name = names + tree.readUInt32LE(INLINED_CALL.name);
      return (
        name > names &&
        name < units &&
        this.#bytes[name - 1] === 0 &&
        tree.readUInt32LE(INLINED_CALL.caller) < func.end - func.start
      );
    };
    // A few may name the first function, whose offset of 0 proves nothing.
    return FUNCTION_DATA_OFFSETS.map((offset) => readUint64(this.#moduleData!, offset)).find(
      (base) => samples.filter((func) => hasTree(func, base)).length > samples.length * 0.75,
    );
  }

  /** Returns undefined if nothing was inlined, and for binaries before Go 1.20. */
  #inlineTreeOffset({ record }: GoFunction): number | undefined {
    if (this.#format !== FORMAT_BY_RELEASE.go120 || this.#moduleData === undefined) return undefined;
    const tables = this.#bytes.readUInt32LE(record + FUNC_OFFSETS.tableCount);
    if (tables <= INLINE_INDEX_TABLE || this.#bytes[record + FUNC_OFFSETS.dataCount]! <= INLINE_TREE_DATA)
      return undefined;
    const offset = this.#bytes.readUInt32LE(record + FUNC_OFFSETS.tables + (tables + INLINE_TREE_DATA) * 4);
    return offset === NO_OFFSET ? undefined : offset;
  }

  #valueAt(func: GoFunction, table: number, offset: number): number {
    for (const [value, end] of this.#readValueTable(func, table)) if (offset < end) return value;
    return -1;
  }

  /** Reads one of the function's tables, which hold pairs of a change in value and a length. */
  *#readValueTable({ record }: GoFunction, table: number): Generator<readonly [value: number, end: number]> {
    const start = this.#bytes.readUInt32LE(record + table);
    if (start === 0) return;
    const cursor = new Cursor(this.#bytes, this.#partOffsets.values + start);
    for (let value = -1, end = 0; ;) {
      const change = cursor.varint();
      if (change === 0 && end > 0) return;
      value += change % 2 === 0 ? change / 2 : -(change + 1) / 2;
      yield [value, (end += cursor.varint() * this.#bytes[HEADER_OFFSETS.alignment]!)];
    }
  }

  #fileName({ record }: GoFunction, index: number): string {
    const bytes = this.#bytes;
    if (this.#format === FORMAT_BY_RELEASE.go12) {
      const files = bytes.readUInt32LE(16 + (readUint64(bytes, 8) * 2 + 1) * 8);
      return stringAt(bytes, bytes.readUInt32LE(files + index * 4));
    }
    const unit = bytes.readUInt32LE(record + FUNC_OFFSETS.unit);
    return stringAt(
      bytes,
      this.#partOffsets.files + bytes.readUInt32LE(this.#partOffsets.units + (unit + index) * 4),
    );
  }
}

function isHeader(bytes: Buffer, at: number): boolean {
  const isKnown = Object.values(FORMAT_BY_RELEASE).some((format) => format === bytes[at]);
  return (
    isKnown &&
    bytes.subarray(at + 1, at + HEADER_OFFSETS.alignment).equals(HEADER_SIGNATURE_SUFFIX) &&
    [1, 4].includes(bytes[at + HEADER_OFFSETS.alignment]!) &&
    bytes[at + HEADER_OFFSETS.pointerSize] === 8
  );
}

/**
 * Finds `runtime.moduledata`, which starts with the addresses of the table and of its names. It is the only record of
 * where Go's code starts, which is not the start of `.text` if an external linker was used.
 */
function moduleData(file: ElfFile, table: number, names: number): Buffer | undefined {
  const start = Buffer.alloc(16);
  start.writeBigUInt64LE(BigInt(table));
  start.writeBigUInt64LE(BigInt(names), MODULE_OFFSETS.names);
  for (const segment of file.segments.filter(({ isWritable }) => isWritable)) {
    const bytes = file.bytesOf(segment);
    const at = bytes.indexOf(start);
    if (at >= 0) return bytes.subarray(at);
  }
  return undefined;
}
