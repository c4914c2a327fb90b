/** Finds functions in `.eh_frame`, the unwinding table that C, C++ and Rust binaries keep when they are stripped. */
import { Cursor } from './cursor.ts';
import type { ElfFile, Range } from './elf.ts';

/** The sizes of pointers, by the lowest three bits of their encoding (`DW_EH_PE_*`). */
const POINTER_SIZES = [8, undefined, 2, 4, 8];
const [ABSOLUTE, SIGNED, PC_RELATIVE] = [0, 8, 0x10];
/** A record with this length has a 64-bit length, which linkers do not produce. */
const EXTENDED_LENGTH = 0xffffffff;

export interface Frame extends Range {
  /** The instructions that tell where the caller's frame is, possibly after data that starts with its length. */
  readonly rules: Buffer;
  readonly hasAugmentation: boolean;
}

export function frameRanges(file: ElfFile): Frame[] {
  const table = findFrameTable(file);
  if (table === undefined) return [];
  const { bytes, address } = table;
  const encodings = new Map<number, number | undefined>();
  const ranges: Frame[] = [];
  const cursor = new Cursor(bytes);
  while (cursor.offset + 8 <= bytes.length) {
    const record = cursor.offset;
    const length = cursor.integer(4);
    if (length === 0 || length === EXTENDED_LENGTH || record + 4 + length > bytes.length) break;
    const toCommonRecord = cursor.integer(4);
    if (toCommonRecord === 0) encodings.set(record, addressEncoding(cursor));
    else {
      const encoding = encodings.get(record + 4 - toCommonRecord);
      if (encoding !== undefined) {
        const [start, size] = [
          readEncodedPointer(cursor, encoding, address),
          readEncodedPointer(cursor, encoding & 15, address),
        ];
        const rules = bytes.subarray(cursor.offset, record + 4 + length);
        // Only an augmentation can select another encoding.
        const hasAugmentation = encoding !== ABSOLUTE;
        if (start !== undefined && size !== undefined)
          ranges.push({ start, end: start + size, rules, hasAugmentation });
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

/**
 * Reads a common information entry, and returns how its functions encode addresses. Returns undefined for unknown
 * extensions and for signal trampolines, whose ranges start one byte before their code.
 */
function addressEncoding(cursor: Cursor): number | undefined {
  const version = cursor.byte();
  const augmentation = cursor.string();
  if (augmentation === '') return ABSOLUTE;
  if (!/^z[PLR]*$/.test(augmentation)) return undefined;
  cursor.varint(); // code alignment
  cursor.varint(); // data alignment
  if (version === 1) cursor.byte();
  else cursor.varint(); // return address register
  cursor.varint(); // length of the augmentation data
  for (const letter of augmentation.slice(1)) {
    const encoding = cursor.byte();
    if (letter === 'R') return encoding;
    if (letter === 'P' && readEncodedPointer(cursor, encoding & 15, 0) === undefined) return undefined;
  }
  return ABSOLUTE;
}

/** `base` is the address of the cursor's buffer. Returns undefined for an encoding that linkers do not use. */
function readEncodedPointer(cursor: Cursor, encoding: number, base: number): number | undefined {
  const [size, relation] = [POINTER_SIZES[encoding & 7], encoding & 0xf0];
  if (size === undefined || (relation !== ABSOLUTE && relation !== PC_RELATIVE)) return undefined;
  const origin = relation === PC_RELATIVE ? base + cursor.offset : 0;
  return origin + cursor.integer(size, (encoding & SIGNED) !== 0);
}
