/**
 * Reads a file in chunks, decompressing gzip and zstd and converting UTF-16 to UTF-8. The first bytes identify the
 * encoding: no plain history starts with these signatures.
 */
import { closeSync, openSync, readFileSync, readSync } from 'node:fs';
import { Readable } from 'node:stream';
import { createContentReader, decompressBlocks } from './blocks.ts';
import { HistoryFormatError } from './malformed.ts';
import { isReadOnce, openInputCopy } from './read-once.ts';
import { toUtf8Chunks } from './utf16.ts';

const CHUNK_BYTES = 1024 * 1024;
const GZIP_MAGIC = '1f8b';
/** A frame of data, or a skippable frame, with which pzstd begins its files. */
const ZSTD_MAGIC = /^(?:28b52ffd|5.2a4d18)/;
/** Binary formats that are recognized but not supported. */
const UNSUPPORTED_FORMATS: readonly (readonly [magic: string, name: string, command: string])[] = [
  ['504b0304', 'a ZIP archive', 'unzip'],
  ['fd377a585a00', 'an xz file', 'xz -d'],
  ['425a68', 'a bzip2 file', 'bunzip2'],
  ['377abcaf271c', 'a 7z archive', '7z x'],
  ['04224d18', 'an LZ4 file', 'lz4 -d'],
  ['25504446', 'a PDF file', ''],
  ['53514c69746520', 'an SQLite database', ''],
];

/**
 * The next chunk overwrites the buffer, so copy any bytes you keep. If compressed data is truncated, yields the
 * readable part and then calls `onCut`. Throws `HistoryFormatError` if compressed data is corrupt.
 */
export async function* readChunks(file: string, onCut: () => void = () => {}): AsyncGenerator<Buffer> {
  const isKept = isReadOnce(file);
  const fd = isKept ? await openInputCopy(file) : openSync(file, 'r');
  try {
    yield* toUtf8Chunks(decompress(fd, file, onCut), file);
  } finally {
    if (!isKept) closeSync(fd);
  }
}

function decompress(fd: number, file: string, onCut: () => void): AsyncIterable<Buffer> | Iterable<Buffer> {
  const head = Buffer.alloc(8);
  readSync(fd, head, 0, head.length, 0);
  const magic = head.toString('hex');
  if (magic.startsWith(GZIP_MAGIC)) return unpackedChunks('gzip', fd, file, onCut);
  if (ZSTD_MAGIC.test(magic)) return unpackedChunks('zstd', fd, file, onCut);
  const packed = UNSUPPORTED_FORMATS.find(([start]) => magic.startsWith(start));
  if (packed === undefined) return readPiecesAt(fd);
  const [, name, command] = packed;
  const hint = command === '' ? '' : `: unpack it first (${command})`;
  throw new HistoryFormatError(file, 1, 1, `expected a history, but this is ${name}${hint}`);
}

/** Whether `head` starts with a gzip or zstd signature. */
export function hasCompressionMagic(head: Buffer): boolean {
  const magic = head.toString('hex', 0, 8);
  return magic.startsWith(GZIP_MAGIC) || ZSTD_MAGIC.test(magic);
}

/** Reads a file synchronously. Decompresses only the blocks that a run writes (`blocks.ts`). */
export function* readChunksSync(file: string): Generator<Buffer> {
  const fd = openSync(file, 'r');
  try {
    const content = createContentReader(fd);
    const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
    for (let at = 0, read; (read = content.read(chunk, 0, CHUNK_BYTES, at)) > 0; at += read)
      yield chunk.subarray(0, read);
  } finally {
    closeSync(fd);
  }
}

/** As `readChunksSync`, but also accepts a run's history that its owner compressed with gzip, which is read whole. */
export function* readRunChunksSync(file: string): Generator<Buffer> {
  let isFirst = true;
  for (const chunk of readChunksSync(file)) {
    if (isFirst && chunk.toString('hex', 0, 2) === GZIP_MAGIC)
      return yield decompressBlocks(readFileSync(file));
    isFirst = false;
    yield chunk;
  }
}

/** Reads at explicit positions, because the descriptor and its file offset may be shared. */
function* readPiecesAt(fd: number): Generator<Buffer> {
  const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
  for (let at = 0, read; (read = readSync(fd, chunk, 0, CHUNK_BYTES, at)) > 0; at += read)
    yield chunk.subarray(0, read);
}

type Compression = 'gzip' | 'zstd';

async function* unpackedChunks(
  format: Compression,
  fd: number,
  file: string,
  onCut: () => void,
): AsyncGenerator<Buffer> {
  if (format === 'zstd' && !readsEveryZstdFrame())
    throw new HistoryFormatError(
      file,
      1,
      1,
      'this runtime cannot read zstd whole: use Node.js 26.10 or later, or unpack it first (zstd -d)',
    );

  let yieldedBytes = 0;
  try {
    for await (const chunk of unpack(format, fd, false)) {
      yieldedBytes += chunk.length;
      yield chunk;
    }
  } catch (error) {
    if (!isZlibError(error)) throw error;
    if (error.code === 'ZSTD_error_frameParameter_windowTooLarge')
      throw new HistoryFormatError(
        file,
        1,
        1,
        'the zstd data needs a window of more than 128 MB: unpack it first (zstd -d --long=31)',
      );
    if (error.code !== 'Z_BUF_ERROR')
      throw new HistoryFormatError(file, 1, 1, `the ${format} data is damaged: ${error.message}`);
    // The file is truncated. Decompress again with a flush to get the output that the stream held back.
    for await (const chunk of unpack(format, fd, true)) {
      if (yieldedBytes < chunk.length) yield chunk.subarray(yieldedBytes);
      yieldedBytes = Math.max(0, yieldedBytes - chunk.length);
    }
    onCut();
  }
}

/** A test can call the package from a runtime that stops after the first frame, and would then judge only part of a history. */
function readsEveryZstdFrame(): boolean {
  const { zstdCompressSync, zstdDecompressSync } = process.getBuiltinModule('node:zlib');
  if (zstdDecompressSync === undefined) return false;

  const frame = zstdCompressSync('a');
  return zstdDecompressSync(Buffer.concat([frame, frame])).toString() === 'aa';
}

async function* unpack(format: Compression, fd: number, isCut: boolean): AsyncGenerator<Buffer> {
  // zlib is loaded on first use, because most histories are not compressed.
  const { constants, createGunzip, createZstdDecompress } = process.getBuiltinModule('node:zlib');
  const chunkSize = CHUNK_BYTES;
  const stream =
    format === 'gzip'
      ? createGunzip({ chunkSize, ...(isCut && { finishFlush: constants.Z_SYNC_FLUSH }) })
      : createZstdDecompress({
          chunkSize,
          rejectGarbageAfterEnd: true,
          ...(isCut && { finishFlush: constants.ZSTD_e_flush }),
        });
  const source = Readable.from(copyChunks(readPiecesAt(fd)));
  source.on('error', (error) => stream.destroy(error));
  try {
    for await (const chunk of source.pipe(stream)) yield chunk as Buffer; // a Buffer, since no encoding is set
  } finally {
    source.destroy();
  }
}

/** Copies each chunk, because a stream reads ahead while the buffer is reused. */
function* copyChunks(pieces: Iterable<Buffer>): Generator<Buffer> {
  for (const piece of pieces) yield Buffer.from(piece);
}

function isZlibError(error: unknown): error is Error & { readonly code: string } {
  return (
    error instanceof Error && 'code' in error && /^(Z_|ZSTD_|ERR_TRAILING_JUNK)/.test(String(error.code))
  );
}
