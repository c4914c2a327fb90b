/**
 * The compressed form of a run's history: a series of gzip members, called blocks, of whole lines. Any gzip tool
 * reads it. As in BGZF, each header has an extra field with the block's length, so a reader can find any
 * position without decompressing what precedes it.
 */
import { fstatSync, readSync } from 'node:fs';

/** Magic number, deflate, FEXTRA, no time, unknown system; then 8 extra bytes: the subfield `FL` of 4 bytes. */
const BLOCK_SIGNATURE = Buffer.from('1f8b08040000000000ff0800464c0400', 'hex');
const HEADER_BYTES = BLOCK_SIGNATURE.length + 4;
const PLAIN_HEADER_BYTES = 10;

/** Loaded on first use, because most histories are not compressed. */
const loadZlib = (): typeof import('node:zlib') => process.getBuiltinModule('node:zlib');

export function compressBlock(lines: Buffer): Buffer {
  const body = loadZlib().gzipSync(lines, { level: 1 }).subarray(PLAIN_HEADER_BYTES);
  const block = Buffer.concat([BLOCK_SIGNATURE, Buffer.alloc(4), body]);
  block.writeUInt32LE(block.length, BLOCK_SIGNATURE.length);
  return block;
}

export function decompressBlocks(blocks: Buffer): Buffer {
  return loadZlib().gunzipSync(blocks);
}

/** Random access to the uncompressed bytes of a file. */
export interface RandomAccessContent {
  readonly size: number;
  /** As `readSync`; may read fewer bytes than requested. */
  read(buffer: Buffer, offset: number, length: number, position: number): number;
}

/** The content of an open file, as long as the file is now. Only a file of blocks is decompressed. */
export function createContentReader(fd: number): RandomAccessContent {
  const { size } = fstatSync(fd);
  const head = Buffer.alloc(BLOCK_SIGNATURE.length);
  readSync(fd, head, 0, head.length, 0);
  if (head.equals(BLOCK_SIGNATURE)) return new CompressedBlockReader(fd, size);
  return { size, read: (buffer, offset, length, position) => readSync(fd, buffer, offset, length, position) };
}

class CompressedBlockReader implements RandomAccessContent {
  readonly size: number;
  readonly #fd: number;
  /** Where each block starts in the file and in the content. The last entries mark the end. */
  readonly #fileOffsets = [0];
  readonly #contentOffsets = [0];
  #cachedBlock: { readonly block: number; readonly bytes: Buffer } | undefined;

  /** Ignores an incomplete last block, which a killed writer may leave. */
  constructor(fd: number, fileSize: number) {
    this.#fd = fd;
    // Reads the last four bytes of a block (its uncompressed size) and the next block's header in one call.
    const edge = Buffer.alloc(4 + HEADER_BYTES);
    let offset = 0;
    let position = 0;
    readSync(fd, edge, 4, HEADER_BYTES, 0);
    while (offset + HEADER_BYTES <= fileSize) {
      const length = edge.readUInt32LE(HEADER_BYTES);
      if (BLOCK_SIGNATURE.compare(edge, 4, HEADER_BYTES) !== 0 || length < HEADER_BYTES)
        throw new Error(`the compressed history is damaged at byte ${offset}`);
      offset += length;
      if (offset > fileSize) break;
      readSync(fd, edge, 0, edge.length, offset - 4);
      position += edge.readUInt32LE(0);
      this.#fileOffsets.push(offset);
      this.#contentOffsets.push(position);
    }
    this.size = position;
  }

  read(buffer: Buffer, offset: number, length: number, position: number): number {
    if (position >= this.size) return 0;
    const block = this.#blockAt(position);
    if (this.#cachedBlock?.block !== block) {
      const compressed = Buffer.allocUnsafe(this.#fileOffsets[block + 1]! - this.#fileOffsets[block]!);
      readSync(this.#fd, compressed, 0, compressed.length, this.#fileOffsets[block]!);
      this.#cachedBlock = { block, bytes: decompressBlocks(compressed) };
    }
    const start = position - this.#contentOffsets[block]!;
    return this.#cachedBlock.bytes.subarray(start, start + length).copy(buffer, offset);
  }

  #blockAt(position: number): number {
    let low = 0;
    let high = this.#contentOffsets.length - 1;
    while (high - low > 1) {
      const middle = (low + high) >> 1;
      if (this.#contentOffsets[middle]! <= position) low = middle;
      else high = middle;
    }
    return low;
  }
}
