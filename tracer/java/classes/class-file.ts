/** Reads a class file, as chapter 4 of the JVM specification defines it. A malformed file causes a `RangeError`. */
import { SOURCE_MAP_ATTRIBUTE, SourceMap } from './source-map.ts';

export const CLASS_MAGIC = 0xcafebabe;
export const ACCESS = { final: 0x10, synchronized: 0x20, volatile: 0x40, bridge: 0x40 } as const;
export const CONSTANT = { text: 1, integer: 3, class: 7, field: 9, method: 10, nameAndType: 12 } as const;
/** By tag. 0 marks texts and unknown tags. */
const CONSTANT_SIZES = [0, 0, 0, 4, 4, 8, 8, 2, 2, 4, 4, 4, 4, 0, 0, 3, 2, 4, 4, 2, 2];

export class Reader {
  readonly bytes: Buffer;
  offset: number;

  constructor(bytes: Buffer, offset = 0) {
    this.bytes = bytes;
    this.offset = offset;
  }

  u1(): number {
    return this.bytes.readUInt8(this.offset++);
  }

  u2(): number {
    return this.bytes.readUInt16BE((this.offset += 2) - 2);
  }

  u4(): number {
    return this.bytes.readUInt32BE((this.offset += 4) - 4);
  }

  take(length: number): Buffer {
    if (this.offset + length > this.bytes.length) throw new RangeError('the class file is truncated');
    return this.bytes.subarray(this.offset, (this.offset += length));
  }

  /** Reads a count, and then as many items. */
  list<Item>(read: () => Item): Item[] {
    const items: Item[] = [];
    for (let left = this.u2(); left > 0; left--) items.push(read());
    return items;
  }
}

export interface Attribute {
  readonly nameIndex: number;
  readonly name: string;
  /** Where the body starts, in the file or in the enclosing attribute. */
  readonly offset: number;
  readonly body: Buffer;
}

export interface Member {
  readonly access: number;
  readonly name: string;
  readonly type: string;
  readonly attributes: readonly Attribute[];
}

export interface MemberReference extends Pick<Member, 'name' | 'type'> {
  readonly owner: string;
}

export interface Code {
  readonly attribute: Attribute;
  readonly maxStack: number;
  readonly maxLocals: number;
  readonly instructions: Buffer;
  readonly handlers: readonly Readonly<Record<'start' | 'end' | 'target' | 'type', number>>[];
  readonly attributes: readonly Attribute[];
}

export class ClassFile {
  readonly bytes: Buffer;
  /** With slashes, such as `java/lang/Thread`. */
  readonly name: string;
  readonly sourceFile: string | undefined;
  readonly fields: readonly Member[];
  readonly methods: readonly Member[];
  /** The index that a further constant would get, and the offset at which it would start. */
  readonly poolCount: number;
  readonly poolEnd: number;
  readonly #sourceMap: Attribute | undefined;
  readonly #offsets: Uint32Array;
  readonly #texts = new Map<number, string>();

  constructor(bytes: Buffer) {
    this.bytes = bytes;
    if (bytes.readUInt32BE() !== CLASS_MAGIC) throw new RangeError('not a class file');
    const reader = new Reader(bytes, 8);
    this.poolCount = reader.u2();
    this.#offsets = new Uint32Array(this.poolCount);
    for (let index = 1; index < this.poolCount; index++) {
      const tag = reader.u1();
      this.#offsets[index] = reader.offset;
      const size = tag === CONSTANT.text ? 2 + bytes.readUInt16BE(reader.offset) : CONSTANT_SIZES[tag];
      if (!size) throw new RangeError(`unknown constant tag ${tag}`);
      reader.offset += size;
      // A long or a double takes two indices.
      if (CONSTANT_SIZES[tag] === 8) index++;
    }
    this.poolEnd = reader.offset;
    this.name = this.#text(this.#word(reader.take(6).readUInt16BE(2)));
    reader.take(2 * reader.u2());
    const member = (): Member => ({
      access: reader.u2(),
      name: this.#text(reader.u2()),
      type: this.#text(reader.u2()),
      attributes: this.#attributes(reader),
    });
    this.fields = reader.list(member);
    this.methods = reader.list(member);
    const attributes = this.#attributes(reader);
    const source = attributes.find(({ name }) => name === 'SourceFile');
    this.sourceFile = source && this.#text(source.body.readUInt16BE());
    this.#sourceMap = attributes.find(({ name }) => name === SOURCE_MAP_ATTRIBUTE);
  }

  readSourceMap(): SourceMap | undefined {
    return this.#sourceMap && new SourceMap(this.#sourceMap.body.toString());
  }

  reference(index: number): MemberReference {
    const nameAndType = this.#word(index, 1);
    return {
      owner: this.#text(this.#word(this.#word(index))),
      name: this.#text(this.#word(nameAndType)),
      type: this.#text(this.#word(nameAndType, 1)),
    };
  }

  /** Returns undefined for an abstract or native method. */
  codeOf(method: Member): Code | undefined {
    const attribute = method.attributes.find(({ name }) => name === 'Code');
    if (attribute === undefined) return undefined;
    const reader = new Reader(attribute.body);
    return {
      attribute,
      maxStack: reader.u2(),
      maxLocals: reader.u2(),
      instructions: reader.take(reader.u4()),
      handlers: reader.list(() => ({
        start: reader.u2(),
        end: reader.u2(),
        target: reader.u2(),
        type: reader.u2(),
      })),
      attributes: this.#attributes(reader),
    };
  }

  #attributes(reader: Reader): Attribute[] {
    return reader.list(() => {
      const nameIndex = reader.u2();
      const length = reader.u4();
      return { nameIndex, name: this.#text(nameIndex), offset: reader.offset, body: reader.take(length) };
    });
  }

  #word(index: number, position = 0): number {
    const offset = this.#offsets[index];
    if (!offset) throw new RangeError(`no constant has the index ${index}`);
    return this.bytes.readUInt16BE(offset + 2 * position);
  }

  #text(index: number): string {
    let text = this.#texts.get(index);
    if (text === undefined) {
      const length = this.#word(index);
      const start = this.#offsets[index]! + 2;
      this.#texts.set(index, (text = this.bytes.toString('utf8', start, start + length)));
    }
    return text;
  }
}

/** Returns undefined if `read` finds its input malformed. */
export function unlessMalformed<Result>(read: () => Result): Result | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}
