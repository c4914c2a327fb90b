/**
 * Admits a connection to the link proxy only after a hello with the run's secret. Until then the connection belongs to
 * no link, and its bytes are not counted, queued or forwarded.
 */
import type { Socket } from 'node:net';
import { HEADER_SIZE } from './frames.ts';
import { matchesSecret } from './secret.ts';
import { FrameReader, WireError, type Frame } from './wire.ts';

/** Maximum length of a valid hello, in bytes. */
const MAX_HELLO_BYTES = 1024;
/**
 * Maximum connections awaiting a hello; beyond this the oldest is closed. The run's own connections stay silent only
 * while a node is paused.
 */
const MAX_UNIDENTIFIED_CONNECTIONS = 64;

export class ConnectionAuthenticator {
  readonly #secret: string;
  readonly #onForeignConnection: () => void;
  readonly #unidentifiedSockets = new Set<Socket>();

  constructor(secret: string, onForeignConnection: () => void) {
    this.#secret = secret;
    this.#onForeignConnection = onForeignConnection;
  }

  /** Calls `enter` after a valid hello, with the bytes read so far pushed back onto the socket. */
  admit(socket: Socket, enter: (isTunnel: boolean) => void): void {
    let read = Buffer.alloc(0);
    const done = (): void => {
      this.#unidentifiedSockets.delete(socket);
      socket.off('data', take).off('end', leave).off('error', ignoreError).off('close', done);
    };
    const leave = (): void => void socket.destroy();
    const take = (chunk: Buffer): void => {
      read = Buffer.concat([read, chunk]);
      const hello = this.#validHello(read);
      if (hello === undefined) return;
      done();
      if (hello) {
        socket.pause();
        socket.unshift(read);
        enter(hello.port !== undefined);
        socket.resume();
        return;
      }
      socket.on('error', ignoreError).destroy();
      this.#onForeignConnection();
    };
    socket.on('data', take).on('end', leave).on('error', ignoreError).on('close', done);
    this.#unidentifiedSockets.add(socket);
    const [oldest] = this.#unidentifiedSockets;
    if (this.#unidentifiedSockets.size > MAX_UNIDENTIFIED_CONNECTIONS) oldest?.destroy();
  }

  /** Returns the first frame if it is a hello with the secret, undefined if it is incomplete, and otherwise false. */
  #validHello(bytes: Buffer): Extract<Frame, { kind: 'hello' }> | false | undefined {
    if (bytes.length < HEADER_SIZE) return undefined;
    const length = bytes.readUInt32BE(0);
    if (length > MAX_HELLO_BYTES) return false;
    if (bytes.length < HEADER_SIZE + length) return undefined;
    let first: Frame | undefined;
    try {
      new FrameReader().push(bytes.subarray(0, HEADER_SIZE + length), (frame) => {
        first = frame;
        return false;
      });
    } catch (error) {
      if (!(error instanceof WireError)) throw error;
    }
    return first?.kind === 'hello' && matchesSecret(first.secret, this.#secret) && first;
  }
}

function ignoreError(): void {
  // Socket errors need no handling, because a 'close' event always follows.
}
