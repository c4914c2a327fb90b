/** Names the data of a binary: its global variables, and the slots through which it calls libraries. */
import { readUint64, stringAt, type ElfFile, type Section } from './elf.ts';
import { plainName } from './function-names.ts';

/** The size of a symbol, and of a relocation. */
const ENTRY_BYTES = 24;
const STT_OBJECT = 1;

function sectionBytes(file: ElfFile, name: string): Buffer {
  const section = file.section(name);
  return section === undefined ? Buffer.alloc(0) : file.bytesOf(section);
}

/** Returns the global variable that contains `address`, as `name` or `name+OFFSET`. */
export function variableAt(file: ElfFile, address: number): string | undefined {
  const symbols = sectionBytes(file, '.symtab');
  for (let at = 0; at + ENTRY_BYTES <= symbols.length; at += ENTRY_BYTES) {
    const offset = address - readUint64(symbols, at + 8);
    if ((symbols[at + 4]! & 15) !== STT_OBJECT || offset < 0 || offset >= readUint64(symbols, at + 16))
      continue;
    return (
      plainName(stringAt(sectionBytes(file, '.strtab'), symbols.readUInt32LE(at))) +
      (offset === 0 ? '' : `+${offset}`)
    );
  }
  return undefined;
}

/** Returns the symbol whose address the dynamic linker stores at `slot`. */
export function importAt(file: ElfFile, slot: number): string | undefined {
  const symbols = sectionBytes(file, '.dynsym');
  const relocations = Buffer.concat([sectionBytes(file, '.rela.plt'), sectionBytes(file, '.rela.dyn')]);
  for (let at = 0; at + ENTRY_BYTES <= relocations.length; at += ENTRY_BYTES) {
    const symbol = relocations.readUInt32LE(at + 12) * ENTRY_BYTES;
    if (readUint64(relocations, at) === slot && symbol > 0 && symbol + ENTRY_BYTES <= symbols.length)
      return stringAt(sectionBytes(file, '.dynstr'), symbols.readUInt32LE(symbol));
  }
  return undefined;
}

/** Returns the sections with the stubs that jump through those slots. */
export const stubSections = ({ sections }: ElfFile): Section[] =>
  sections.filter(({ name }) => /^\.i?plt/.test(name));
