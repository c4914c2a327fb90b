/**
 * Names the JavaScript functions in the heap of Node.js 20 to 26, whose V8 does not compress pointers. The fields that differ
 * between versions are recognized by what they point to.
 */
import { basename } from 'node:path';
import { crc32 } from 'node:zlib';
import { follow, isPointer, WORD_BYTES, type Memory } from './interpreter-memory.ts';

const MAP = { sizeInWords: 8, type: 12 } as const;
/** Lower types are strings. */
const FIRST_NON_STRING_TYPE = 0x80;
/** Functions and the objects of asynchronous calls have higher types than ordinary objects. */
export const FIRST_SPECIAL_TYPE = 2000;
const STRING = { length: 12, contents: 16, second: 24, isOneByte: 8, formMask: 7 } as const;
const STRING_FORMS = { sequential: 0, concatenated: 1, external: 2, slice: 3, forwarded: 5 } as const;
const SCRIPT = { source: 8, name: 16 } as const;
/** The offsets of a function's shared information, and there of its scope and its script. */
const FUNCTION_LAYOUTS = [
  { shared: 24, scope: 16, script: 32 },
  { shared: 32, scope: 24, script: 40 },
  { shared: 24, scope: 24, script: 40 },
] as const;
const SCOPE = { localCount: 24, locals: 32, maxInlineNames: 74 } as const;
/** The name, the inferred name and the position of a function are within this many words after its local variables. */
const SCOPE_TAIL_WORDS = 7;
const MAX_TEXT_LENGTH = 1000;
const MAX_STRING_DEPTH = 16;
const OWN_FILE = /^(?:file:)?\/(?!.*\/node_modules\/)/;

/** A pointer to an object has its lowest bit set. */
export const isObject = (word: number): boolean => isPointer(word - 1);
/** A small integer is in the upper half of its word. */
const smallInteger = (word: number): number | undefined =>
  word % 2 ** 32 === 0 ? word / 2 ** 32 : undefined;

export class V8Functions {
  readonly #memory: Memory;

  constructor(memory: Memory) {
    this.#memory = memory;
  }

  field(object: number, offset: number): number {
    return follow(this.#memory, object - 1, [offset]);
  }

  /** Returns undefined unless `map` describes objects. The map of a map is its own map. */
  shapeOf(map: number): { readonly type: number; readonly words: number } | undefined {
    const meta = this.field(map, 0);
    if (!isObject(meta) || this.field(this.field(meta, 0), 0) !== this.field(meta, 0)) return undefined;
    const bytes = this.#memory.readStruct(map - 1, 16);
    return { type: bytes.readUInt16LE(MAP.type), words: bytes.readUInt8(MAP.sizeInWords) };
  }

  /**
   * Returns `FILE:NAME` if `object` is a function of the program itself. An anonymous function is named by a hash of its
   * first line, which for a test has the title.
   */
  ownName(object: number): string | undefined {
    if ((this.#typeOf(object) ?? 0) < FIRST_SPECIAL_TYPE) return undefined;
    for (const layout of FUNCTION_LAYOUTS) {
      const shared = this.field(object, layout.shared);
      const script = this.field(shared, layout.script);
      const source = this.field(script, SCRIPT.source);
      const file = this.#text(this.field(script, SCRIPT.name));
      if (file === undefined || this.#text(source, 0, 0) === undefined) continue;
      if (!OWN_FILE.test(file)) return undefined;
      const scope = this.field(shared, layout.scope);
      // A function that has never run has only its name there.
      const name = this.#text(scope) ?? this.#nameInScope(scope, source);
      return `${basename(file).replace(/\.[cm]?[jt]sx?(?:\?.*)?$/, '')}:${name || 'anonymous'}`;
    }
    return undefined;
  }

  #nameInScope(scope: number, source: number): string {
    const wordsAt = (offset: number, length: number): readonly number[] =>
      Array.from({ length }, (_, index) => this.field(scope, offset + index * WORD_BYTES));
    const locals = smallInteger(this.field(scope, SCOPE.localCount)) ?? 0;
    const localWords = locals + (locals > SCOPE.maxInlineNames ? 1 : locals);
    // Newer versions have the position before the variables.
    const early = startOfRange(wordsAt(SCOPE.locals, 2));
    const tail = wordsAt(
      SCOPE.locals + (localWords + (early === undefined ? 0 : 2)) * WORD_BYTES,
      SCOPE_TAIL_WORDS,
    );
    const name = tail
      .slice(0, 2)
      .map((word) => this.#text(word))
      .find(Boolean);
    if (name !== undefined) return name;
    const start = early ?? startOfRange(tail.slice(2)) ?? 0;
    const before = this.#text(source, Math.max(0, start - MAX_TEXT_LENGTH), start) ?? '';
    const after = this.#text(source, start, start + MAX_TEXT_LENGTH) ?? '';
    const line = before.slice(before.lastIndexOf('\n') + 1) + after.split('\n', 1)[0]!;
    return `@${crc32(line.replaceAll(/\s/g, '')).toString(16).padStart(8, '0').slice(0, 6)}`;
  }

  #typeOf(object: number): number | undefined {
    return isObject(object) ? this.shapeOf(this.field(object, 0))?.type : undefined;
  }

  /** Returns a part of a string, or undefined for any other object. */
  #text(object: number, from = 0, limit = MAX_TEXT_LENGTH, depth = 0): string | undefined {
    const type = this.#typeOf(object);
    if (type === undefined || type >= FIRST_NON_STRING_TYPE || depth > MAX_STRING_DEPTH) return undefined;
    const lengthOf = (text: number): number =>
      this.#memory.readStruct(text - 1 + STRING.length, 4).readUInt32LE();
    const to = Math.min(limit, lengthOf(object));
    if (to <= from) return '';
    const first = this.field(object, STRING.contents);
    const second = this.field(object, STRING.second);
    const part = (text: number, shift: number): string =>
      this.#text(text, Math.max(0, from + shift), to + shift, depth + 1) ?? '';
    const characters = (address: number): string =>
      type & STRING.isOneByte
        ? this.#memory.read(address + from, to - from).toString('latin1')
        : this.#memory.read(address + 2 * from, 2 * (to - from)).toString('utf16le');
    switch (type & STRING.formMask) {
      case STRING_FORMS.sequential:
        return characters(object - 1 + STRING.contents);
      case STRING_FORMS.external:
        return characters(second);
      case STRING_FORMS.concatenated:
        return part(first, 0) + part(second, -lengthOf(first));
      case STRING_FORMS.slice:
        return part(first, smallInteger(second) ?? 0);
      case STRING_FORMS.forwarded:
        return part(first, 0);
      default:
        return undefined;
    }
  }
}

/** Finds two adjacent small integers that are a start and an end in the source. */
function startOfRange(words: readonly number[]): number | undefined {
  const numbers = words.map(smallInteger);
  return numbers.find(
    (start, index) => start !== undefined && start >= 0 && start < (numbers[index + 1] ?? 0),
  );
}
