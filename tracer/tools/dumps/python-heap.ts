/** Finds live objects in the heap of CPython, each of which starts with the number of its references and its type. */
import { mappingsOf } from '../../kernel/maps.ts';
import { readLong } from '../../kernel/memory.ts';
import { WORD_BYTES, type Memory } from './interpreter-memory.ts';

const ALIGNMENT = 16;
const MAX_REFERENCES = 1000;
const CHUNK_BYTES = 1 << 20;
const MAX_SEARCHED_BYTES = 2 ** 30;

/** Returns the addresses of the Python objects of a built-in type. `hasType` identifies that type from one sample object. */
export function objectsOfType(memory: Memory, hasType: (object: number) => boolean): readonly number[] {
  const writable = mappingsOf(memory.tid).filter(({ permissions }) => permissions === 'rw-p');
  const staticData = writable.filter(({ path }) => /\/(?:lib)?python[^/]*$/.test(path));
  const isWanted = new Map<number, boolean>();
  const objects: number[] = [];
  let searched = 0;
  for (const { start, end } of writable.filter(({ path }) => path === '' || path === '[heap]'))
    for (let from = start; from < end && searched < MAX_SEARCHED_BYTES; from += CHUNK_BYTES) {
      const bytes = memory.read(from, Math.min(CHUNK_BYTES, end - from));
      searched += bytes.length;
      for (let at = 0; at < bytes.length; at += ALIGNMENT) {
        const references = bytes.readUInt32LE(at);
        if (references === 0 || references > MAX_REFERENCES) continue;
        const type = readLong(bytes, at + WORD_BYTES);
        if (!staticData.some((data) => data.start <= type && type < data.end)) continue;
        if (!isWanted.has(type)) isWanted.set(type, hasType(from + at));
        if (isWanted.get(type) === true) objects.push(from + at);
      }
    }
  return objects;
}
