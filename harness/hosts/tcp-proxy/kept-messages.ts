/**
 * Records the most recent messages that nodes and clients sent through the link proxy. To keep the overhead low, frames
 * are only copied during the run and are parsed afterwards.
 */
import { CLIENTS, type Link } from '../../../nemesis/host.ts';
import type { DeliveryOutcome, ObservedMessage } from '../host.ts';
import { readStrippedFrame, stripBinaryData } from './frames.ts';
import { frameBody } from './wire.ts';

/** Size of each of the two buffers, in bytes. When the newer one fills up, the older one is reused. */
const BUFFER_BYTES = 8 * 1024 * 1024;
/**
 * The size of a record's header, which holds the frame length, the link number, the delivery outcome, the send time,
 * and the time of delivery or loss.
 */
const HEADER_SIZE = 4 + 2 + 2 + 8 + 8;
const FATE_CODES: readonly DeliveryOutcome[] = ['ok', 'cut', 'lost', 'down'];

/** Recorded messages as transferred from the proxy thread to the host thread. */
export interface EncodedMessageLog {
  /** The two message buffers, the older one first. */
  readonly halves: readonly Uint8Array<ArrayBuffer>[];
  readonly links: readonly Link[];
  /** Result of `timeOrigin()` in the proxy thread. */
  readonly beginning: number;
}

/** Returns this thread's `performance.now()` origin on a clock shared by all threads, in ms. */
function timeOrigin(): number {
  // The thread may be preempted between the two clock reads, so the largest sample is the most accurate.
  return Math.max(
    ...Array.from({ length: 10 }, () => Number(process.hrtime.bigint()) / 1e6 - performance.now()),
  );
}

interface MessageBuffer {
  bytes: Buffer<ArrayBuffer>;
  end: number;
}

export class MessageRecorder {
  readonly #links: Link[] = [];
  #olderBuffer: MessageBuffer = { bytes: Buffer.alloc(0), end: 0 };
  #newerBuffer: MessageBuffer = { bytes: Buffer.alloc(0), end: 0 };

  /** Registers a link and returns its number. */
  registerLink({ from, to }: Link): number {
    return this.#links.push({ from, to }) - 1;
  }

  /**
   * Records complete frames that were sent at the time `sent`, and delivered or dropped (`fate`) at the time `at`. Both
   * times are `performance.now()` values.
   */
  record(link: number, fate: DeliveryOutcome, sent: number, at: number, frames: readonly Buffer[]): void {
    const pieces = stripBinaryData(frames);
    let length = 0;
    for (const piece of pieces) length += piece.length;
    if (length === 0 || HEADER_SIZE + length > BUFFER_BYTES) return;
    if (this.#newerBuffer.end + HEADER_SIZE + length > this.#newerBuffer.bytes.length) this.#rotateBuffers();
    const { bytes, end: start } = this.#newerBuffer;
    bytes.writeUInt32LE(length, start);
    bytes.writeUInt16LE(link, start + 4);
    bytes.writeUInt16LE(FATE_CODES.indexOf(fate), start + 6);
    bytes.writeDoubleLE(sent, start + 8);
    bytes.writeDoubleLE(at, start + 16);
    let end = start + HEADER_SIZE;
    for (const piece of pieces) {
      bytes.set(piece, end);
      end += piece.length;
    }
    this.#newerBuffer.end = end;
  }

  /** Returns all records for transfer to another thread, and resets the buffers. */
  takeLog(): EncodedMessageLog {
    const halves = [this.#olderBuffer, this.#newerBuffer].map(({ bytes, end }) => bytes.subarray(0, end));
    this.#olderBuffer = { bytes: Buffer.alloc(0), end: 0 };
    this.#newerBuffer = { bytes: Buffer.alloc(0), end: 0 };
    return { halves, links: this.#links, beginning: timeOrigin() };
  }

  #rotateBuffers(): void {
    const reused = this.#olderBuffer;
    this.#olderBuffer = this.#newerBuffer;
    this.#newerBuffer = reused;
    this.#newerBuffer.end = 0;
    if (this.#newerBuffer.bytes.length === 0) this.#newerBuffer.bytes = Buffer.allocUnsafeSlow(BUFFER_BYTES);
  }
}

/** Yields the recorded messages in order of delivery or loss. */
export function* decodeMessages({
  halves,
  links,
  beginning: proxyTimeOrigin,
}: EncodedMessageLog): Generator<ObservedMessage> {
  const shift = proxyTimeOrigin - timeOrigin();
  for (const { buffer, byteOffset, length } of halves) {
    const half = Buffer.from(buffer, byteOffset, length);
    for (let at = 0; at < half.length;) {
      const { from, to } = links[half.readUInt16LE(at + 4)]!;
      const fate = FATE_CODES[half.readUInt16LE(at + 6)]!;
      const times = { sent: half.readDoubleLE(at + 8) + shift, at: half.readDoubleLE(at + 16) + shift };
      const end = at + HEADER_SIZE + half.readUInt32LE(at);
      for (at += HEADER_SIZE; at < end;) {
        const { text, bytes, nextOffset } = readStrippedFrame(half, at);
        at = nextOffset;
        const parsedBody = frameBody(text);
        if (parsedBody === undefined) continue;
        const client = `c${parsedBody.process}`;
        const src = from === CLIENTS ? client : from;
        const dest = to === CLIENTS ? client : to;
        const body = bytes === undefined ? parsedBody.body : replaceBytesWithLength(parsedBody.body, bytes);
        yield {
          fate,
          ...times,
          process: parsedBody.process,
          message: `{"src":"${src}","dest":"${dest}","body":${body}}`,
        };
      }
    }
  }
}

/** Replaces binary data, such as file contents, with its length. */
function replaceBytesWithLength(body: string, bytes: number): string {
  return JSON.stringify({ ...(JSON.parse(body) as object), bytes });
}
