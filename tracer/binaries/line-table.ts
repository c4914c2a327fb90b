/** Reads `.debug_line`, DWARF's table of the source line of each instruction, in versions 2 to 5. */
import { posix } from 'node:path';
import { inflateSync } from 'node:zlib';
import { Cursor } from './cursor.ts';
import { stringAt, type ElfFile } from './elf.ts';

/** The instructions from `address` up to the next row belong to this line. Line 0 stands for none. */
export interface LineRow {
  readonly address: number;
  readonly file: string;
  readonly line: number;
}

/** The values of `DW_LNS_*`, `DW_LNE_*`, `DW_LNCT_*` and `DW_FORM_*` that matter here. */
const LINE_OPCODES = {
  extended: 0,
  copy: 1,
  pc: 2,
  line: 3,
  file: 4,
  statement: 6,
  constPc: 8,
  fixedPc: 9,
} as const;
const END_SEQUENCE = 1;
const SET_ADDRESS = 2;
const PATH = 1;
const DIRECTORY = 2;
const DWARF_FORMS = { string: 0x08, strp: 0x0e, udata: 0x0f, lineStrp: 0x1f } as const;
const FORM_SIZES: Readonly<Record<number, number>> = { 0x0b: 1, 0x05: 2, 0x06: 4, 0x07: 8, 0x1e: 16 };
/** The start of a section that is compressed with zlib, and the size of its header. */
const COMPRESSED = '0100000000000000';
const COMPRESSION_HEADER = 24;

/** Returns the rows by address. Stops at a unit that it cannot read. */
export function lineRows(file: ElfFile): LineRow[] {
  const rows: LineRow[] = [];
  const sections = new Map<string, Buffer>();
  const section = (name: string): Buffer =>
    sections.get(name) ?? sections.set(name, readSection(file, name)).get(name)!;
  try {
    for (const cursor = new Cursor(section('.debug_line')); cursor.offset < cursor.bytes.length;) {
      const end = cursor.integer(4) + cursor.offset;
      readUnit(new Cursor(cursor.bytes.subarray(cursor.offset, end)), section, rows);
      cursor.offset = end;
    }
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
  }
  // The end of one sequence may have the address at which another begins.
  return rows.sort(
    (one, other) => one.address - other.address || Math.sign(one.line) - Math.sign(other.line),
  );
}

function readSection(file: ElfFile, name: string): Buffer {
  const section = file.section(name);
  const bytes = section === undefined ? Buffer.alloc(0) : file.bytesOf(section);
  try {
    return bytes.toString('hex', 0, 8) === COMPRESSED
      ? inflateSync(bytes.subarray(COMPRESSION_HEADER))
      : bytes;
  } catch {
    return Buffer.alloc(0);
  }
}

function readUnit(cursor: Cursor, section: (name: string) => Buffer, rows: LineRow[]): void {
  const version = cursor.integer(2);
  if (version < 2 || version > 5) throw new RangeError('unknown version');
  if (version === 5) cursor.offset += 2; // sizes of addresses and segment selectors
  const program = cursor.integer(4) + cursor.offset;
  const instructionSize = cursor.byte();
  if (version >= 4) cursor.offset++; // operations per instruction
  const startsAsStatement = cursor.byte() !== 0;
  const lineBase = cursor.integer(1, true);
  const lineRange = cursor.byte();
  const firstSpecial = cursor.byte();
  const operandCounts = Array.from({ length: firstSpecial - 1 }, () => cursor.byte());
  const files = version === 5 ? readFileNameTable(cursor, section) : filesBeforeVersion5(cursor);
  cursor.offset = program;
  let address = 0;
  let file = 1;
  let line = 1;
  let isStatement = startsAsStatement;
  let isLinked = false;
  const add = (isCounted: boolean): void => {
    // The optimizer moves the instructions that start no statement, so they do not show that their line has run.
    if (isLinked) rows.push({ address, file: files[file] ?? '', line: isCounted && files[file] ? line : 0 });
  };
  while (cursor.offset < cursor.bytes.length) {
    const op = cursor.byte();
    if (op >= firstSpecial) {
      address += instructionSize * Math.floor((op - firstSpecial) / lineRange);
      line += lineBase + ((op - firstSpecial) % lineRange);
      add(isStatement);
    } else if (op === LINE_OPCODES.extended) {
      const next = cursor.varint() + cursor.offset;
      const kind = cursor.byte();
      // The linker gives the address 0 or -1 to code that it has left out.
      if (kind === SET_ADDRESS) isLinked = (address = cursor.integer(8, true)) > 1;
      if (kind === END_SEQUENCE) {
        add(false);
        file = 1;
        line = 1;
        isStatement = startsAsStatement;
        isLinked = false;
      }
      cursor.offset = next;
    } else if (op === LINE_OPCODES.copy) add(isStatement);
    else if (op === LINE_OPCODES.pc) address += instructionSize * cursor.varint();
    else if (op === LINE_OPCODES.line) line += signedVarint(cursor);
    else if (op === LINE_OPCODES.file) file = cursor.varint();
    else if (op === LINE_OPCODES.statement) isStatement = !isStatement;
    else if (op === LINE_OPCODES.constPc)
      address += instructionSize * Math.floor((255 - firstSpecial) / lineRange);
    else if (op === LINE_OPCODES.fixedPc) address += cursor.integer(2);
    else for (let left = operandCounts[op - 1]!; left > 0; left--) cursor.varint();
  }
}

/** The first folder is the compiler's working directory. */
function readFileNameTable(cursor: Cursor, section: (name: string) => Buffer): string[] {
  const valueOf = (form: number): string | number => {
    if (form === DWARF_FORMS.string) return cursor.string();
    if (form === DWARF_FORMS.udata) return cursor.varint();
    if (form === DWARF_FORMS.strp || form === DWARF_FORMS.lineStrp)
      return stringAt(
        section(form === DWARF_FORMS.strp ? '.debug_str' : '.debug_line_str'),
        cursor.integer(4),
      );
    const size = FORM_SIZES[form];
    if (size === undefined) throw new RangeError('unknown form');
    if (size <= 8) return cursor.integer(size);
    cursor.offset += size;
    return 0;
  };
  const entries = (): ReadonlyMap<number, string | number>[] => {
    const format = Array.from({ length: cursor.byte() }, () => [cursor.varint(), cursor.varint()] as const);
    const length = Math.min(cursor.varint(), cursor.bytes.length);
    return Array.from({ length }, () => new Map(format.map(([content, form]) => [content, valueOf(form)])));
  };
  const folders = entries().map((entry) => String(entry.get(PATH)));
  return entries().map((entry) => {
    const index = Number(entry.get(DIRECTORY) ?? 0);
    const folder = index === 0 ? folders[0] : joinIfRelative(folders[0], folders[index] ?? '');
    return joinIfRelative(folder, String(entry.get(PATH)));
  });
}

/** These versions count from 1, and leave out the working directory, so that paths may be relative. */
function filesBeforeVersion5(cursor: Cursor): string[] {
  const folders = [''];
  const files = [''];
  for (let name; (name = cursor.string()) !== '';) folders.push(name);
  for (let name; (name = cursor.string()) !== '';) {
    files.push(joinIfRelative(folders[cursor.varint()], name));
    cursor.varint(); // time
    cursor.varint(); // size
  }
  return files;
}

const joinIfRelative = (folder: string | undefined, path: string): string =>
  posix.join(path.startsWith('/') ? '' : (folder ?? ''), path);

function signedVarint(cursor: Cursor): number {
  const start = cursor.offset;
  const value = cursor.varint();
  const range = 128 ** (cursor.offset - start);
  return value < range / 2 ? value : value - range;
}
