/**
 * Reads the memory of a stopped JVM. HotSpot exports a table of its fields for debuggers, so no offsets are built in.
 * A missing field or an invalid pointer causes a `RangeError`.
 */
import { ElfFile } from '../../binaries/elf.ts';
import { readLong, type Memory } from '../../kernel/memory.ts';
import { unlessMalformed } from '../classes/class-file.ts';
import type { SourceMap } from '../classes/source-map.ts';

export const WORD = 8;
/** The last one is new in Java 11. */
const REQUIRED_SYMBOLS = ['gHotSpotVMStructs', 'JVM_DefineClassWithSource', 'JVM_GetNestHost'];

/** Such as `Method::_constMethod`. A list has the names that a field has had in different versions. */
type Field = string | readonly string[];

interface Tables {
  /** The offset of each field. For a static one, its address in the file. */
  readonly fields: ReadonlyMap<string, number>;
  readonly sizes: ReadonlyMap<string, number>;
}

/** By the exports of each build. Reading them takes thousands of system calls. */
const tablesByBuild = new Map<string, Tables>();

export class HotSpot {
  readonly memory: Memory;
  /** By the name of the class. HotSpot itself keeps these only for a debugger. */
  readonly sourceMaps = new Map<string, SourceMap>();
  readonly #symbols: ReadonlyMap<string | undefined, number>;
  readonly #base: number;
  #cachedTables: Tables | undefined;

  /** Takes the mapping of the code of `libjvm.so`. Returns undefined for another JVM. */
  static mappedAt(memory: Memory, path: string, start: number, offset: number): HotSpot | undefined {
    return ElfFile.read(path, (file) => {
      const symbols = new Map(file.exports().map((symbol) => [symbol.name, symbol.start]));
      const code = file.segments.find(({ isExecutable }) => isExecutable);
      if (code === undefined || !REQUIRED_SYMBOLS.every((name) => symbols.has(name))) return undefined;
      return new HotSpot(memory, symbols, start - offset + code.offset - code.start);
    });
  }

  private constructor(memory: Memory, symbols: ReadonlyMap<string | undefined, number>, base: number) {
    this.memory = memory;
    this.#symbols = symbols;
    this.#base = base;
  }

  /** Returns the address of an exported function or variable. */
  symbol(name: string): number {
    return this.#base + lookUp(this.#symbols, name);
  }

  has(field: string): boolean {
    return this.#tables.fields.has(field);
  }

  sizeOf(type: string): number {
    return lookUp(this.#tables.sizes, type);
  }

  /** Returns the address of a field of `object`. Without one, the field must be static. */
  address(field: Field, object = this.#base): number {
    return object + lookUp(this.#tables.fields, field);
  }

  pointer(field: Field, object?: number): number {
    return this.wordAt(this.address(field, object));
  }

  int(field: Field, object?: number): number {
    return this.memory.read(this.address(field, object), 4).readInt32LE();
  }

  short(field: Field, object: number): number {
    return this.memory.read(this.address(field, object), 2).readUInt16LE();
  }

  wordAt(address: number): number {
    return readLong(this.memory.read(address, WORD));
  }

  wordsAt(address: number, count: number): number[] {
    const words: number[] = [];
    while (words.length < count) words.push(this.wordAt(address + words.length * WORD));
    return words;
  }

  textOf(symbol: number): string {
    return this.memory
      .read(this.address('Symbol::_body', symbol), this.short('Symbol::_length', symbol))
      .toString();
  }

  nameOfClass(klass: number): string {
    return this.textOf(this.pointer('Klass::_name', klass)).replaceAll('/', '.');
  }

  /** Returns the JVM's options, also those from files and from the environment. */
  options(): string[] {
    const read = (): number[] =>
      this.wordsAt(this.pointer('Arguments::_jvm_args_array'), this.int('Arguments::_num_jvm_args'));
    return (unlessMalformed(read) ?? []).map((address) => this.memory.readString(address));
  }

  /** Returns the main class or jar, with its arguments. */
  command(): string {
    return unlessMalformed(() => this.memory.readString(this.pointer('Arguments::_java_command'))) ?? '';
  }

  get #tables(): Tables {
    if (this.#cachedTables !== undefined) return this.#cachedTables;
    const build = [...this.#symbols.values()].join();
    if (!tablesByBuild.has(build)) tablesByBuild.set(build, this.#readTables());
    return (this.#cachedTables = tablesByBuild.get(build)!);
  }

  #readTables(): Tables {
    const text = (address?: number): string => this.memory.readString(address!);
    const fields = this.#rows('Struct', 'TypeName', 'FieldName', 'Offset', 'Address').map(
      ([type, name, offset, address]) =>
        [`${text(type)}::${text(name)}`, address === 0 ? offset! : address! - this.#base] as const,
    );
    const sizes = this.#rows('Type', 'TypeName', 'Size').map(([type, size]) => [text(type), size!] as const);
    return { fields: new Map(fields), sizes: new Map(sizes) };
  }

  #rows(table: string, ...columns: string[]): number[][] {
    const variable = (suffix: string): number => this.wordAt(this.symbol(`gHotSpotVM${table}${suffix}`));
    const stride = variable('EntryArrayStride');
    const offsets = columns.map((column) => variable(`Entry${column}Offset`));
    const rows: number[][] = [];
    for (let at = variable('s'); ; at += stride) {
      const bytes = this.memory.read(at, stride);
      const row = offsets.map((offset) => readLong(bytes, offset));
      if (row[0] === 0) return rows;
      rows.push(row);
    }
  }
}

function lookUp(table: ReadonlyMap<string | undefined, number>, names: Field): number {
  const value = table.get(typeof names === 'string' ? names : names.find((name) => table.has(name)));
  if (value === undefined) throw new RangeError(`this JVM has no ${String(names)}`);
  return value;
}
