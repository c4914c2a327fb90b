/** Reads the data of a file in large pieces, and skips its holes. */
import { fstatSync, readSync } from 'node:fs';
import { dataRanges } from '../../../../platform/disk/native.ts';
import { PAGE_BYTES, WHOLE_FILE, type Range } from '../../../../platform/disk/pages.ts';

const buffer = Buffer.allocUnsafe(256 * PAGE_BYTES);

/** Each chunk consists of whole pages, and is valid only until the next. */
export function* chunksOf(
  file: number,
  { from, to } = WHOLE_FILE,
): Generator<readonly [offset: number, bytes: Buffer]> {
  let offset = from - (from % PAGE_BYTES);
  for (const [start, end] of dataRanges(file, offset, Math.min(to, fstatSync(file).size)))
    for (offset = Math.max(offset, start - (start % PAGE_BYTES)); offset < end;) {
      const length = Math.min(buffer.length, Math.ceil((end - offset) / PAGE_BYTES) * PAGE_BYTES);
      buffer.fill(0, readSync(file, buffer, 0, length, offset), length);
      yield [offset, buffer.subarray(0, length)];
      offset += length;
    }
}

export function* pagesOf(file: number, range?: Range): Generator<readonly [number: number, bytes: Buffer]> {
  for (const [offset, bytes] of chunksOf(file, range))
    for (let at = 0; at < bytes.length; at += PAGE_BYTES)
      yield [(offset + at) / PAGE_BYTES, bytes.subarray(at, at + PAGE_BYTES)];
}
