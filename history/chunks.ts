/**
 * A file as bytes, a piece at a time: what was packed is given as it was, and text in UTF-16 as UTF-8. Which it
 * is, its first bytes say: no history begins as these do.
 */
import { closeSync, openSync, readFileSync, readSync } from 'node:fs';
import { Readable } from 'node:stream';
import { constants, createGunzip } from 'node:zlib';
import { contentOf, fromBlocks } from './blocks.ts';
import { HistoryFormatError } from './malformed.ts';
import { isReadOnce, keptCopy } from './once.ts';
import { utf8Of } from './utf16.ts';
import { unpackedZstd } from './zstd.ts';

const CHUNK_BYTES = 1024 * 1024;
const GZIP = '1f8b';
const ZSTD = '28b52ffd';
/** What people pack files with, and we don't unpack. */
const PACKED: readonly (readonly [magic: string, name: string, command: string])[] = [
  ['504b0304', 'a ZIP archive', 'unzip'],
  ['fd377a585a00', 'an xz file', 'xz -d'],
  ['425a68', 'a bzip2 file', 'bunzip2'],
  ['377abcaf271c', 'a 7z archive', '7z x'],
  ['04224d18', 'an LZ4 file', 'lz4 -d'],
  ['25504446', 'a PDF file', ''],
  ['53514c69746520', 'an SQLite database', ''],
];

/**
 * Each chunk is overwritten by the next: copy bytes that you keep. Of packed data that were cut off,
 * gives what is there, then `onCut` is called. Throws `HistoryFormatError` for such as are damaged.
 */
export async function* chunksOf(file: string, onCut: () => void = () => {}): AsyncGenerator<Buffer> {
  const isKept = isReadOnce(file);
  const fd = isKept ? await keptCopy(file) : openSync(file, 'r');
  try {
    yield* utf8Of(unpacked(fd, file, onCut), file);
  } finally {
    if (!isKept) closeSync(fd);
  }
}

function unpacked(fd: number, file: string, onCut: () => void): AsyncIterable<Buffer> | Iterable<Buffer> {
  const head = Buffer.alloc(8);
  readSync(fd, head, 0, head.length, 0);
  const magic = head.toString('hex');
  if (magic.startsWith(GZIP)) return gunzipped(fd, file, onCut);
  if (magic.startsWith(ZSTD)) return unpackedZstd(piecesOf(fd), file, onCut);
  const packed = PACKED.find(([start]) => magic.startsWith(start));
  if (packed === undefined) return piecesOf(fd);
  const [, name, command] = packed;
  const hint = command === '' ? '' : `: unpack it first (${command})`;
  throw new HistoryFormatError(file, 1, 1, `expected a history, but this is ${name}${hint}`);
}

/** Whether these first bytes are no text yet. */
export function isPacked(head: Buffer): boolean {
  const magic = head.toString('hex', 0, 8);
  return magic.startsWith(GZIP) || magic.startsWith(ZSTD);
}

/** Reads a file synchronously. Decompresses only the blocks that a run writes (`blocks.ts`). */
export function* plainChunks(file: string): Generator<Buffer> {
  const fd = openSync(file, 'r');
  try {
    const content = contentOf(fd);
    const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
    for (let at = 0, read; (read = content.read(chunk, 0, CHUNK_BYTES, at)) > 0; at += read)
      yield chunk.subarray(0, read);
  } finally {
    closeSync(fd);
  }
}

/** As `plainChunks`, but also accepts a run's history that its owner compressed with gzip, which is read whole. */
export function* runChunks(file: string): Generator<Buffer> {
  let isFirst = true;
  for (const chunk of plainChunks(file)) {
    if (isFirst && chunk.toString('hex', 0, 2) === GZIP) return yield fromBlocks(readFileSync(file));
    isFirst = false;
    yield chunk;
  }
}

/** By place, as a descriptor that others read too has one of its own. */
function* piecesOf(fd: number): Generator<Buffer> {
  const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
  for (let at = 0, read; (read = readSync(fd, chunk, 0, CHUNK_BYTES, at)) > 0; at += read)
    yield chunk.subarray(0, read);
}

async function* gunzipped(fd: number, file: string, onCut: () => void): AsyncGenerator<Buffer> {
  let given = 0;
  try {
    for await (const chunk of gunzip(fd)) {
      given += chunk.length;
      yield chunk;
    }
  } catch (error) {
    if (!isZlibError(error)) throw error;
    if (error.code !== 'Z_BUF_ERROR')
      throw new HistoryFormatError(file, 1, 1, `expected gzip data, but they are damaged: ${error.message}`);
    // Only its end is missing. Once more, asking for what there is: the last of it was held back.
    for await (const chunk of gunzip(fd, constants.Z_SYNC_FLUSH)) {
      if (given < chunk.length) yield chunk.subarray(given);
      given = Math.max(0, given - chunk.length);
    }
    onCut();
  }
}

async function* gunzip(fd: number, finishFlush = constants.Z_FINISH): AsyncGenerator<Buffer> {
  const gunzip = createGunzip({ chunkSize: CHUNK_BYTES, finishFlush });
  const source = Readable.from(copiesOf(piecesOf(fd)));
  source.on('error', (error) => gunzip.destroy(error));
  try {
    for await (const chunk of source.pipe(gunzip)) yield chunk as Buffer; // no encoding is set, so no text
  } finally {
    source.destroy();
  }
}

/** As a stream reads ahead. */
function* copiesOf(pieces: Iterable<Buffer>): Generator<Buffer> {
  for (const piece of pieces) yield Buffer.from(piece);
}

function isZlibError(error: unknown): error is Error & { readonly code: string } {
  return error instanceof Error && 'code' in error && String(error.code).startsWith('Z_');
}
