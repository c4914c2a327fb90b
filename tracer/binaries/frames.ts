/** Finds functions in `.eh_frame`, the unwinding table that C, C++ and Rust binaries keep when they are stripped. */
import { Cursor } from './cursor.ts';
import type { ElfFile, Range } from './elf.ts';

/** The sizes of pointers, by the lowest three bits of their encoding (`DW_EH_PE_*`). */
const POINTER_SIZES = [8, undefined, 2, 4, 8];
const ABSOLUTE = 0;
const SIGNED = 8;
const PC_RELATIVE = 0x10;
/** A record with this length has a 64-bit length, which linkers do not produce. */
const EXTENDED_LENGTH = 0xffffffff;

/** What a common information entry says about its functions. */
interface CommonRecord {
  /** How addresses are encoded. */
  readonly encoding: number;
  /** The units in which rules count code and the stack, in bytes. */
  readonly codeUnit: number;
  readonly dataUnit: number;
}

export interface Frame extends Range {
  readonly common: CommonRecord;
  /** The instructions that tell where the caller's frame is, possibly after data that starts with its length. */
  readonly rules: Buffer;
  readonly hasAugmentation: boolean;
}

export function frameRanges(file: ElfFile): Frame[] {
  const table = findFrameTable(file);
  if (table === undefined) return [];
  const { bytes, address } = table;
  const commonRecords = new Map<number, CommonRecord | undefined>();
  const ranges: Frame[] = [];
  const cursor = new Cursor(bytes);
  while (cursor.offset + 8 <= bytes.length) {
    const record = cursor.offset;
    const length = cursor.integer(4);
    if (length === 0 || length === EXTENDED_LENGTH || record + 4 + length > bytes.length) break;
    const toCommonRecord = cursor.integer(4);
    if (toCommonRecord === 0) commonRecords.set(record, readCommonRecord(cursor));
    else {
      const common = commonRecords.get(record + 4 - toCommonRecord);
      if (common !== undefined) {
        const { encoding } = common;
        const start = readEncodedPointer(cursor, encoding, address);
        const size = readEncodedPointer(cursor, encoding & 15, address);
        const rules = bytes.subarray(cursor.offset, record + 4 + length);
        // Only an augmentation can select another encoding.
        const hasAugmentation = encoding !== ABSOLUTE;
        if (start !== undefined && size !== undefined)
          ranges.push({ start, end: start + size, common, rules, hasAugmentation });
      }
    }
    cursor.offset = record + 4 + length;
  }
  return ranges;
}

function findFrameTable(file: ElfFile): { readonly bytes: Buffer; readonly address: number } | undefined {
  const section = file.section('.eh_frame');
  if (section !== undefined) return { bytes: file.bytesOf(section), address: section.start };
  if (file.frameIndex === undefined) return undefined;
  const index = file.bytesAt(file.frameIndex);
  const address = readEncodedPointer(new Cursor(index, 4), index.readUInt8(1), file.frameIndex);
  return address === undefined ? undefined : { bytes: file.bytesAt(address), address };
}

/** Returns undefined for unknown extensions and for signal trampolines, whose ranges start one byte before their code. */
function readCommonRecord(cursor: Cursor): CommonRecord | undefined {
  const version = cursor.byte();
  // `B` and `G` have no data. They name the key that signs return addresses, and mark a tagged stack.
  const augmentation = cursor.string().replaceAll(/[BG]/g, '');
  if (!/^(?:z[PLR]*)?$/.test(augmentation)) return undefined;
  const common = { encoding: ABSOLUTE, codeUnit: cursor.varint(), dataUnit: cursor.signedVarint() };
  if (augmentation === '') return common;
  if (version === 1) cursor.byte();
  else cursor.varint(); // return address register
  cursor.varint(); // length of the augmentation data
  for (const letter of augmentation.slice(1)) {
    const encoding = cursor.byte();
    if (letter === 'R') return { ...common, encoding };
    if (letter === 'P' && readEncodedPointer(cursor, encoding & 15, 0) === undefined) return undefined;
  }
  return common;
}

/** `base` is the address of the cursor's buffer. Returns undefined for an encoding that linkers do not use. */
function readEncodedPointer(cursor: Cursor, encoding: number, base: number): number | undefined {
  const size = POINTER_SIZES[encoding & 7];
  const relation = encoding & 0xf0;
  if (size === undefined || (relation !== ABSOLUTE && relation !== PC_RELATIVE)) return undefined;
  const origin = relation === PC_RELATIVE ? base + cursor.offset : 0;
  return origin + cursor.integer(size, (encoding & SIGNED) !== 0);
}
