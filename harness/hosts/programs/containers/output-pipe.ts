/**
 * Carries a container's output to a log file through a FIFO. Programs in images often open `/dev/stdout` again, which
 * would truncate a file, fail on a socket, and fail for another user than the file's owner.
 */
import { appendFileSync, closeSync, constants, openSync, readSync } from 'node:fs';
import { Socket } from 'node:net';

const CHUNK_BYTES = 65_536;

export class OutputPipe {
  /** The descriptor for the child's stdout and stderr. The caller closes it after spawning. */
  readonly writer: number;
  readonly #reader: number;
  readonly #log: number;
  readonly #socket: Socket;

  constructor(fifo: string, file: string) {
    // Opening for writing too keeps the reader from seeing the end of the input.
    this.#reader = openSync(fifo, constants.O_RDWR | constants.O_NONBLOCK);
    this.writer = openSync(fifo, constants.O_WRONLY);
    this.#log = openSync(file, 'a');
    this.#socket = new Socket({ fd: this.#reader, readable: true, writable: false });
    this.#socket.on('data', (chunk: Buffer) => this.#append(chunk)).on('error', () => undefined);
  }

  /** Copies the remaining output. Call after the writers have ended. */
  close(): void {
    const buffer = Buffer.allocUnsafe(CHUNK_BYTES);
    try {
      for (let n; (n = readSync(this.#reader, buffer)) > 0;) this.#append(buffer.subarray(0, n));
    } catch {
      // EAGAIN: the FIFO is empty.
    }
    this.#socket.destroy();
    closeSync(this.#log);
  }

  #append(chunk: Buffer): void {
    try {
      appendFileSync(this.#log, chunk);
    } catch {
      // The disk is full, which writing the history reports.
    }
  }
}
