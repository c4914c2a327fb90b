/**
 * The file that a run appends its history to. It starts as plain `history.jsonl`. Once it is long, every append
 * also compresses a piece of the backlog into a draft, so the clients never wait for the whole file. When the
 * draft has caught up, it becomes `history.jsonl.gz` and the plain file is removed.
 *
 * Readers prefer the plain file, so a run that is killed at any point leaves one complete prefix of its history.
 */
import { closeSync, fsyncSync, openSync, readSync, renameSync, rmSync, writeSync } from 'node:fs';
import { decompressBlocks, compressBlock } from './blocks.ts';

const PIECE_BYTES = 256 * 1024;

/** The bytes that an append added to the file, and whether that file is the compressed one. */
export interface AppendedRange {
  readonly from: number;
  readonly to: number;
  readonly isCompressed: boolean;
}

interface OpenFile {
  readonly fd: number;
  size: number;
}

export class HistoryFile {
  readonly #path: string;
  readonly #compressionThreshold: number;
  #output: OpenFile;
  /** The compressed copy while it catches up; `copiedBytes` counts plain bytes. */
  #compressedCopy: (OpenFile & { copiedBytes: number }) | undefined;
  #isCompressed = false;

  /** Creates `path`, which must not exist. Every method throws the system's errors. */
  constructor(path: string, compressAbove: number) {
    this.#path = path;
    this.#compressionThreshold = compressAbove;
    this.#output = { fd: openSync(path, 'wx+'), size: 0 };
  }

  get isCompressed(): boolean {
    return this.#isCompressed;
  }

  append(lines: Buffer): AppendedRange {
    const isCompressed = this.#isCompressed;
    const from = this.#output.size;
    write(this.#output, isCompressed ? compressBlock(lines) : lines);
    const to = this.#output.size;
    if (!isCompressed && to > this.#compressionThreshold) this.#compressBacklog(2 * lines.length);
    return { from, to, isCompressed };
  }

  /** Finishes a compression that has begun, and makes the file durable. */
  close(): void {
    try {
      if (this.#compressedCopy !== undefined) this.#compressBacklog(Infinity);
      fsyncSync(this.#output.fd);
    } finally {
      closeSync(this.#output.fd);
      if (this.#compressedCopy !== undefined) {
        closeSync(this.#compressedCopy.fd);
        rmSync(`${this.#path}.gz.draft`, { force: true });
      }
    }
  }

  /** Compresses at least `bytes` of the backlog. */
  #compressBacklog(bytes: number): void {
    const uncompressedFile = this.#output;
    const draft = (this.#compressedCopy ??= {
      fd: openSync(`${this.#path}.gz.draft`, 'w'),
      size: 0,
      copiedBytes: 0,
    });
    const piece = Buffer.allocUnsafe(PIECE_BYTES);
    for (const end = Math.min(uncompressedFile.size, draft.copiedBytes + bytes); draft.copiedBytes < end;) {
      const read = readSync(uncompressedFile.fd, piece, 0, piece.length, draft.copiedBytes);
      if (read === 0) throw new Error('the file was truncated by another program');
      // A block ends with a whole line, unless the line is longer than a piece.
      const length = piece.lastIndexOf('\n', read - 1) + 1 || read;
      write(draft, compressBlock(piece.subarray(0, length)));
      draft.copiedBytes += length;
    }
    if (draft.copiedBytes < uncompressedFile.size) return;
    fsyncSync(draft.fd);
    renameSync(`${this.#path}.gz.draft`, `${this.#path}.gz`);
    this.#output = draft;
    this.#compressedCopy = undefined;
    this.#isCompressed = true;
    closeSync(uncompressedFile.fd);
    rmSync(this.#path);
  }
}

function write(output: OpenFile, bytes: Buffer): void {
  for (let at = 0; at < bytes.length;) at += writeSync(output.fd, bytes, at);
  output.size += bytes.length;
}

/** Reads what a `HistoryFile` appends, in another thread. Must be created before the file is compressed. */
export class AppendedLines {
  readonly #path: string;
  #fd: number;
  #isCompressed = false;

  constructor(path: string) {
    this.#path = path;
    this.#fd = openSync(path, 'r');
  }

  read({ from, to, isCompressed }: AppendedRange): readonly string[] {
    if (isCompressed && !this.#isCompressed) {
      closeSync(this.#fd);
      this.#fd = openSync(`${this.#path}.gz`, 'r');
      this.#isCompressed = true;
    }
    const buffer = Buffer.allocUnsafe(to - from);
    for (let read = 0; read < buffer.length;) {
      const bytes = readSync(this.#fd, buffer, read, buffer.length - read, from + read);
      if (bytes === 0) throw new Error(`the history ended before byte ${to}`);
      read += bytes;
    }
    return (isCompressed ? decompressBlocks(buffer) : buffer).toString().split('\n').slice(0, -1);
  }
}
