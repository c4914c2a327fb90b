/** Reads the classes of a jar, and of the jars in it. Whatever is damaged is left out, and is the JVM's to report. */
import { inflateRawSync } from 'node:zlib';
import { readUint64 } from '../../binaries/elf.ts';
import { unlessMalformed } from './class-file.ts';

const ENTRY = 'PK\x01\x02';
const END = 'PK\x05\x06';
const END_64 = 'PK\x06\x06';
const LOCATOR_64 = 'PK\x06\x07';
const ENTRY_BYTES = 46;
const LOCAL_HEADER_BYTES = 30;
const LOCATOR_BYTES = 20;
/** A size or an offset with this value is in the extra field of ZIP64. */
const OVERFLOW = 0xffffffff;
const ZIP64_FIELD = 1;
const STORED = 0;
const MAX_ENTRY_BYTES = 256 * 1024 * 1024;
const MAX_NESTING = 2;

interface Entry {
  readonly name: string;
  readonly isStored: boolean;
  readonly data: Buffer;
}

export function* classesInJar(jar: Buffer, depth = 0): Generator<Buffer> {
  for (const entry of unlessMalformed(() => listEntries(jar)) ?? []) {
    const isClass = entry.name.endsWith('.class');
    const contents =
      isClass || (entry.name.endsWith('.jar') && depth < MAX_NESTING) ? contentsOf(entry) : undefined;
    if (contents !== undefined) yield* isClass ? [contents] : classesInJar(contents, depth + 1);
  }
}

function contentsOf({ isStored, data }: Entry): Buffer | undefined {
  try {
    return isStored ? data : inflateRawSync(data, { maxOutputLength: MAX_ENTRY_BYTES });
  } catch {
    return undefined;
  }
}

function listEntries(jar: Buffer): Entry[] {
  const has = (signature: string, at: number): boolean => jar.toString('latin1', at, at + 4) === signature;
  const last = jar.lastIndexOf(END);
  if (last < 0) return [];
  const isZip64 = has(LOCATOR_64, last - LOCATOR_BYTES);
  const end = isZip64 ? jar.lastIndexOf(END_64, last) : last;
  const start = end - (isZip64 ? readUint64(jar, end + 40) : jar.readUInt32LE(end + 12));
  // An executable jar starts with a script, which its offsets may not include.
  const prefix = start - (isZip64 ? readUint64(jar, end + 48) : jar.readUInt32LE(end + 16));
  const entries: Entry[] = [];
  for (let at = start; has(ENTRY, at);) {
    const nameEnd = at + ENTRY_BYTES + jar.readUInt16LE(at + 28);
    const extra = jar.subarray(nameEnd, nameEnd + jar.readUInt16LE(at + 30));
    const [, size, offset] = widen(
      [24, 20, 42].map((field) => jar.readUInt32LE(at + field)),
      extra,
    );
    const header = prefix + offset!;
    const data = header + LOCAL_HEADER_BYTES + jar.readUInt16LE(header + 26) + jar.readUInt16LE(header + 28);
    entries.push({
      name: jar.toString('utf8', at + ENTRY_BYTES, nameEnd),
      isStored: jar.readUInt16LE(at + 10) === STORED,
      data: jar.subarray(data, data + size!),
    });
    at = nameEnd + extra.length + jar.readUInt16LE(at + 32);
  }
  return entries;
}

function widen(values: readonly number[], extra: Buffer): readonly number[] {
  if (!values.includes(OVERFLOW)) return values;
  let field = 0;
  let index = 0;
  while (extra.readUInt16LE(field) !== ZIP64_FIELD) field += 4 + extra.readUInt16LE(field + 2);
  return values.map((value) => (value === OVERFLOW ? readUint64(extra, field + 4 + 8 * index++) : value));
}
