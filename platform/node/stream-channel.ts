/** Carries structured messages over a pair of byte streams, where Node's IPC channel is not available. */
import { EventEmitter } from 'node:events';
import type { Readable, Writable } from 'node:stream';
import { deserialize, serialize } from 'node:v8';

/** Each message is preceded by its length, in this many bytes. */
const HEADER_SIZE = 4;

/** Emits `message`. It can be passed to `connect` of `rpc.ts`. */
export class StreamChannel extends EventEmitter {
  readonly #output: Writable;
  #chunks: Buffer[] = [];
  #length = 0;
  #neededBytes = HEADER_SIZE;

  constructor(input: Readable, output: Writable) {
    super();
    this.#output = output;
    // The owner of the streams handles the end of the other side.
    output.on('error', () => undefined);
    input.on('data', (chunk: Buffer) => this.#receive(chunk));
  }

  postMessage(message: unknown): void {
    const body = serialize(message);
    const header = Buffer.alloc(HEADER_SIZE);
    header.writeUInt32BE(body.length);
    this.#output.write(Buffer.concat([header, body]));
  }

  #receive(chunk: Buffer): void {
    this.#chunks.push(chunk);
    this.#length += chunk.length;
    if (this.#length < this.#neededBytes) return;
    let bytes = Buffer.concat(this.#chunks);
    const messages: unknown[] = [];
    for (;;) {
      this.#neededBytes = HEADER_SIZE + (bytes.length < HEADER_SIZE ? 0 : bytes.readUInt32BE());
      if (bytes.length < this.#neededBytes) break;
      messages.push(deserialize(bytes.subarray(HEADER_SIZE, this.#neededBytes)));
      bytes = bytes.subarray(this.#neededBytes);
    }
    this.#chunks = [bytes];
    this.#length = bytes.length;
    for (const message of messages) this.emit('message', message);
  }
}
