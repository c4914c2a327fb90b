/**
 * Writes a symbol file for a stripped Go executable, such as Debian's etcd. Every Go program has a table of its
 * functions, lines and frame sizes, but gdb cannot read it. The table has no variables.
 */
import { existsSync, writeFileSync } from 'node:fs';
import { arch } from '../../arch/index.ts';
import { ElfFile } from '../elf.ts';
import { GoTable } from '../go-table.ts';
import { ByteWriter } from './bytes.ts';
import { buildDwarfSections } from './dwarf.ts';

/** The identity of a 64-bit ELF file. */
const ELF_IDENT = Buffer.from('7f454c46020101000000000000000000', 'hex');
const ET_EXEC = 2;
const ET_DYN = 3;
const HEADER_SIZE = 64;
const SECTION_TYPES = { data: 1, symbols: 2, strings: 3, absent: 8 } as const;
const SECTION_FLAGS = { loaded: 2, code: 6 } as const;
const GLOBAL_FUNCTION = 0x12;
const SYMBOL_SIZE = 24;
/** The indices of the sections that others refer to. */
const TEXT = 1;
const STRINGS = 2;

interface Section {
  readonly name: string;
  readonly type: number;
  readonly bytes: Buffer;
  readonly flags?: number;
  readonly start?: number;
  readonly size?: number;
}

/** Returns false, and writes nothing, unless `executable` is a Go program without debug information. */
export function writeGoSymbols(executable: string, output: string): boolean {
  const bytes = ElfFile.read(executable, (file) => {
    const goTable = hasDebugInformation(file) ? undefined : GoTable.fromElf(file);
    return goTable === undefined || goTable.functions.length === 0 ? undefined : symbolFile(file, goTable);
  });
  if (bytes !== undefined) writeFileSync(output, bytes);
  return bytes !== undefined;
}

function hasDebugInformation(file: ElfFile): boolean {
  const note = file.section('.note.gnu.build-id');
  const id = note && file.bytesOf(note).toString('hex', 16);
  const isInstalled =
    id !== undefined && existsSync(`/usr/lib/debug/.build-id/${id.slice(0, 2)}/${id.slice(2)}.debug`);
  return isInstalled || (file.section('.debug_info') ?? file.section('.zdebug_info')) !== undefined;
}

function symbolFile(file: ElfFile, goTable: GoTable): Buffer | undefined {
  const text = file.section('.text');
  const frames = file.section('.eh_frame');
  if (text === undefined) return undefined;
  const strings = new ByteWriter().string('');
  const symbols = new ByteWriter().bytes(Buffer.alloc(SYMBOL_SIZE));
  for (const { name = '', start, end } of [...goTable.functions, ...file.symbols()]) {
    symbols
      .int(strings.length, 4)
      .int(GLOBAL_FUNCTION, 2)
      .int(TEXT, 2)
      .int(start, 8)
      .int(end - start, 8);
    strings.string(name);
  }
  return buildElfFile(file.hasFixedLoadAddress ? ET_EXEC : ET_DYN, [
    { ...text, type: SECTION_TYPES.absent, flags: SECTION_FLAGS.code, bytes: Buffer.alloc(0) },
    { name: '.strtab', type: SECTION_TYPES.strings, bytes: strings.buffer },
    { name: '.symtab', type: SECTION_TYPES.symbols, bytes: symbols.buffer },
    // This file replaces the executable's symbols, so it must also describe the frames of its C functions.
    ...(frames === undefined
      ? []
      : [{ ...frames, type: SECTION_TYPES.data, flags: SECTION_FLAGS.loaded, bytes: file.bytesOf(frames) }]),
    ...Object.entries(buildDwarfSections(goTable)).map(([name, bytes]) => ({
      name,
      type: SECTION_TYPES.data,
      bytes,
    })),
  ]);
}

function buildElfFile(type: number, givenSections: readonly Section[]): Buffer {
  const names = ['', ...givenSections.map(({ name }) => name), '.shstrtab', ''].join('\0');
  const sections: Section[] = [
    ...givenSections,
    { name: '.shstrtab', type: SECTION_TYPES.strings, bytes: Buffer.from(names) },
  ];
  const body = new ByteWriter();
  const table = new ByteWriter().bytes(Buffer.alloc(HEADER_SIZE));
  for (const { name, type, bytes, flags = 0, start = 0, size = bytes.length } of sections) {
    const hasSymbols = type === SECTION_TYPES.symbols;
    table
      .int(names.indexOf(`\0${name}\0`) + 1, 4)
      .int(type, 4)
      .int(flags, 8)
      .int(start, 8);
    table.int(HEADER_SIZE + body.length, 8).int(size, 8);
    table
      .int(hasSymbols ? STRINGS : 0, 4)
      .int(Number(hasSymbols), 4)
      .int(1, 8)
      .int(hasSymbols ? SYMBOL_SIZE : 0, 8);
    body.bytes(bytes).align();
  }
  const header = new ByteWriter()
    .bytes(ELF_IDENT)
    .int(type, 2)
    .int(arch.elfMachine, 2)
    .int(1, 4)
    .int(0, 8)
    .int(0, 8);
  header.int(HEADER_SIZE + body.length, 8).int(0, 4);
  for (const value of [HEADER_SIZE, 0, 0, HEADER_SIZE, sections.length + 1, sections.length])
    header.int(value, 2);
  return Buffer.concat([header.buffer, body.buffer, table.buffer]);
}
