/**
 * Framing: a four-byte big-endian length, then that many bytes. Endpoints parse the content (`wire.ts`); the link proxy
 * between them only needs frame boundaries.
 */
import type { Writable } from 'node:stream';

export const HEADER_SIZE = 4;

/** Maximum frame length in bytes. A larger length is treated as garbage. */
export const MAX_FRAME_BYTES = 8 * 1024 * 1024;

const SLAB_BYTES = 64 * 1024;
/** Binary payloads of at least this size are written without copying; shorter ones are copied after the text. */
const ZERO_COPY_BYTES = 16 * 1024;
/** A received binary payload is copied, unless its underlying buffer is at most this many times its size. */
const MAX_RETAINED_FACTOR = 2;
const EMPTY_BUFFER = Buffer.alloc(0);

/** Frame content: text, or text plus binary data. The latter starts with a byte that no text frame starts with. */
export type Payload = string | { readonly text: string; readonly bytes: Uint8Array };

/** First byte of a frame with binary data. The text length (four bytes), the text and the data follow. */
const BINARY_FRAME_MARKER = 0;
const PREAMBLE_SIZE = 5;

export function fitsFrame(payload: Payload): boolean {
  // Reserve three bytes per UTF-16 code unit, the most that UTF-8 needs.
  return maxPayloadSize(payload) <= MAX_FRAME_BYTES || exactPayloadSize(payload) <= MAX_FRAME_BYTES;
}

/** Lower bound on the content size in bytes. `maxPayloadSize` gives an upper bound and `exactPayloadSize` the exact size. */
export function minPayloadSize(payload: Payload): number {
  if (typeof payload === 'string') return payload.length;
  return PREAMBLE_SIZE + payload.text.length + payload.bytes.length;
}

function maxPayloadSize(payload: Payload): number {
  if (typeof payload === 'string') return payload.length * 3;
  return PREAMBLE_SIZE + payload.text.length * 3 + payload.bytes.length;
}

function exactPayloadSize(payload: Payload): number {
  if (typeof payload === 'string') return Buffer.byteLength(payload);
  return PREAMBLE_SIZE + Buffer.byteLength(payload.text) + payload.bytes.length;
}

/** Splits frame content into text and binary data. Returns undefined if the lengths are inconsistent. */
export function splitPayload(
  content: Buffer,
): { readonly text: string; readonly bytes?: Uint8Array } | undefined {
  if (content[0] !== BINARY_FRAME_MARKER) return { text: content.toString('utf8') };
  if (content.length < PREAMBLE_SIZE) return undefined;
  const end = PREAMBLE_SIZE + content.readUInt32BE(1);
  if (end > content.length) return undefined;
  return { text: content.toString('utf8', PREAMBLE_SIZE, end), bytes: copyIfSmall(content.subarray(end)) };
}

/** Copies a small slice, so that retaining a few bytes does not retain the whole received chunk. */
function copyIfSmall(bytes: Buffer): Uint8Array {
  const isMost = bytes.length * MAX_RETAINED_FACTOR >= bytes.buffer.byteLength;
  return isMost ? new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length) : new Uint8Array(bytes);
}

/** Collects frames until they are written to a socket together. */
export class FrameWriter {
  /** Finished pieces, which precede the pending bytes in the slab. */
  #pieces: Uint8Array[] = [];
  #pieceBytes = 0;
  #slab = EMPTY_BUFFER;
  #start = 0;
  #end = 0;

  /** Number of bytes waiting for `takePieces`. */
  get size(): number {
    return this.#pieceBytes + this.#end - this.#start;
  }

  /**
   * Adds one frame. Returns false and adds nothing if the frame would exceed `MAX_FRAME_BYTES`. The payload's bytes must not
   * be modified afterwards.
   */
  push(payload: Payload): boolean {
    if (!fitsFrame(payload)) return false;
    if (typeof payload === 'string') {
      this.#reserve(HEADER_SIZE + payload.length * 3);
      this.#completeFrame(this.#slab.write(payload, this.#end + HEADER_SIZE));
      return true;
    }
    const { text, bytes } = payload;
    const isShort = bytes.length < ZERO_COPY_BYTES;
    this.#reserve(HEADER_SIZE + PREAMBLE_SIZE + text.length * 3 + (isShort ? bytes.length : 0));
    const at = this.#end + HEADER_SIZE;
    const length = this.#slab.write(text, at + PREAMBLE_SIZE);
    this.#slab[at] = BINARY_FRAME_MARKER;
    this.#slab.writeUInt32BE(length, at + 1);
    if (isShort) this.#slab.set(bytes, at + PREAMBLE_SIZE + length);
    this.#completeFrame(PREAMBLE_SIZE + length + (isShort ? bytes.length : 0), isShort ? undefined : bytes);
    return true;
  }

  /** Returns everything pushed since the last `takePieces`, in order. The writer never overwrites the returned bytes. */
  takePieces(): readonly Uint8Array[] {
    this.#endPiece();
    const takenPieces = this.#pieces;
    this.#pieces = [];
    this.#pieceBytes = 0;
    return takenPieces;
  }

  /** Completes a frame whose first `length` content bytes are already in the slab, followed by `rest`. */
  #completeFrame(length: number, rest?: Uint8Array): void {
    this.#slab.writeUInt32BE(length + (rest?.length ?? 0), this.#end);
    this.#end += HEADER_SIZE + length;
    if (rest === undefined) return;
    this.#endPiece();
    this.#pieces.push(rest);
    this.#pieceBytes += rest.length;
  }

  #endPiece(): void {
    if (this.#end === this.#start) return;
    this.#pieces.push(this.#slab.subarray(this.#start, this.#end));
    this.#pieceBytes += this.#end - this.#start;
    this.#start = this.#end;
  }

  #reserve(bytes: number): void {
    if (this.#slab.length - this.#end >= bytes) return;
    const pending = this.#slab.subarray(this.#start, this.#end);
    this.#slab = Buffer.allocUnsafeSlow(Math.max(SLAB_BYTES, (pending.length + bytes) * 2));
    pending.copy(this.#slab);
    this.#start = 0;
    this.#end = pending.length;
  }
}

/** Reassembles complete frames from a byte stream, however the stream is chunked. */
export class FrameAssembler {
  #parts: Buffer[] = [];
  #heldBytes = 0;
  #neededBytes = HEADER_SIZE;
  #isMalformed: boolean;

  /** Set `isRaw` if the stream is known to be unframed. */
  constructor(isRaw = false) {
    this.#isMalformed = isRaw;
  }

  /** True if the stream is raw or a length exceeded `MAX_FRAME_BYTES`. `push` then returns nothing; use `takeRemainder`. */
  get isMalformed(): boolean {
    return this.#isMalformed;
  }

  /** Number of buffered bytes of an incomplete frame. */
  get bufferedBytes(): number {
    return this.#heldBytes;
  }

  /** Returns the frames that `chunk` completes, headers included; empty if there are none. */
  push(chunk: Buffer): Buffer {
    return concatenateFrames(this.pushWithoutJoining(chunk));
  }

  /** Like `push`, but returns the pieces without concatenating them. */
  pushWithoutJoining(chunk: Buffer): readonly Buffer[] {
    if (this.#heldBytes + chunk.length < this.#neededBytes || this.#isMalformed) {
      this.#bufferPartial(chunk);
      return [];
    }
    const isInHeader = this.#heldBytes > 0 && this.#heldBytes < HEADER_SIZE;
    const bytes = isInHeader ? Buffer.concat([...this.#parts, chunk]) : chunk;
    const before = isInHeader ? [] : this.#parts;
    let end = isInHeader || this.#heldBytes === 0 ? 0 : this.#neededBytes - this.#heldBytes;
    this.#parts = [];
    this.#heldBytes = 0;
    let needed = HEADER_SIZE;
    while (bytes.length - end >= HEADER_SIZE) {
      const length = bytes.readUInt32BE(end);
      if (length > MAX_FRAME_BYTES) {
        this.#isMalformed = true;
        break;
      }
      needed = HEADER_SIZE + length;
      if (bytes.length - end < needed) break;
      end += needed;
      needed = HEADER_SIZE;
    }
    this.#neededBytes = needed;
    this.#bufferPartial(bytes.subarray(end));
    return end === 0 ? [] : [...before, bytes.subarray(0, end)];
  }

  /** Removes and returns the buffered bytes: a partial frame, or the data from a malformed length onwards. */
  takeRemainder(): Buffer {
    const rest = Buffer.concat(this.#parts);
    this.#parts = [];
    this.#heldBytes = 0;
    return rest;
  }

  #bufferPartial(bytes: Buffer): void {
    if (bytes.length === 0) return;
    this.#parts.push(bytes);
    this.#heldBytes += bytes.length;
  }
}

/** Concatenates pieces, without copying if there is only one. */
export function concatenateFrames(pieces: readonly Buffer[]): Buffer {
  const [firstPiece] = pieces;
  return pieces.length > 1 ? Buffer.concat(pieces) : (firstPiece ?? EMPTY_BUFFER);
}

/** Writes the pieces in one batch. Returns false if the caller should wait for 'drain'. */
export function writeAll(socket: Writable, pieces: readonly Uint8Array[]): boolean {
  let goesOn = true;
  socket.cork();
  for (const piece of pieces) goesOn = socket.write(piece);
  socket.uncork();
  return goesOn;
}

/** Returns the end offset of the frame that begins at `start`. */
export function frameEnd(run: Buffer, start: number): number {
  return start + HEADER_SIZE + run.readUInt32BE(start);
}

/** Returns the end offset of a frame's text, which precedes any binary data. */
function textEndOffset(run: Buffer, start: number, end: number): number {
  const content = start + HEADER_SIZE;
  if (end - content < PREAMBLE_SIZE || run[content] !== BINARY_FRAME_MARKER) return end;
  return Math.min(end, content + PREAMBLE_SIZE + run.readUInt32BE(content + 1));
}

/** Strips the binary data from complete frames given in pieces. Read the result with `readStrippedFrame`. */
export function stripBinaryData(pieces: readonly Buffer[]): readonly Buffer[] {
  const [first = EMPTY_BUFFER] = pieces;
  if (pieces.length <= 1) return frameTexts(first, 0);
  // Only the first frame spans several pieces. Avoid copying a large payload just to get its short text.
  const end = frameEnd(first, 0);
  const text = first.length < HEADER_SIZE + PREAMBLE_SIZE ? end : textEndOffset(first, 0, end);
  if (text === end || text > first.length) return frameTexts(Buffer.concat(pieces), 0);
  const last = pieces.at(-1)!;
  const before = pieces.reduce((sum, { length }) => sum + length, -last.length);
  return [first.subarray(0, text), ...frameTexts(last, end - before)];
}

function frameTexts(run: Buffer, from: number): Buffer[] {
  const texts: Buffer[] = [];
  let begin = from;
  for (let start = from; start < run.length;) {
    const end = frameEnd(run, start);
    const text = textEndOffset(run, start, end);
    if (text < end) {
      texts.push(run.subarray(begin, text));
      begin = end;
    }
    start = end;
  }
  if (begin < run.length) texts.push(run.subarray(begin));
  return texts;
}

/** Parses a frame stripped by `stripBinaryData`: its text, its original binary length and the next frame's offset. */
export function readStrippedFrame(
  run: Buffer,
  start: number,
): { readonly text: string; readonly bytes: number | undefined; readonly nextOffset: number } {
  const end = frameEnd(run, start);
  const text = textEndOffset(run, start, end);
  const isText = run[start + HEADER_SIZE] !== BINARY_FRAME_MARKER;
  const from = start + HEADER_SIZE + (isText ? 0 : PREAMBLE_SIZE);
  return { text: run.toString('utf8', from, text), bytes: isText ? undefined : end - text, nextOffset: text };
}
