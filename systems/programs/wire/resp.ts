/** The Redis protocol (RESP2) on one connection. Commands are never queued while disconnected, and never retried. */
import type { Socket } from 'node:net';
import type { Address } from '../../program.ts';
import { openSocket } from './socket.ts';

/** An error reply. Only some errors guarantee that the command had no effect. */
export class ErrorReply {
  readonly message: string;

  constructor(message: string) {
    this.message = message;
  }
}

export type RespValue = string | number | null | ErrorReply | readonly RespValue[];

interface PendingReply {
  readonly resolve: (reply: RespValue) => void;
  readonly reject: (error: Error) => void;
}

export class RespConnection {
  readonly #socket: Socket;
  readonly #pendingReplies: PendingReply[] = [];
  #receivedBytes: Buffer = Buffer.alloc(0);

  private constructor(socket: Socket, onClose: (() => void) | undefined) {
    this.#socket = socket;
    let reason = new Error('closed');
    socket.on('data', (piece: Buffer) => this.#read(piece));
    socket.on('error', (error) => (reason = error)); // `close` follows
    socket.on('close', () => {
      onClose?.();
      for (const { reject } of this.#pendingReplies.splice(0)) reject(reason);
    });
  }

  /** Rejects if there is no connection after `timeout` ms, or if the server refuses the login. */
  static open(address: Address, timeout: number, onClose?: () => void): Promise<RespConnection> {
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => socket.destroy(new Error('timeout while connecting')), timeout);
      const fail = (error: Error): void => {
        clearTimeout(timer);
        socket.destroy();
        reject(error);
      };
      const socket = openSocket(address, () => {
        const connection = new RespConnection(socket, onClose);
        const done = (reply?: RespValue): void => {
          if (reply instanceof ErrorReply) return fail(new Error(`login failed: ${reply.message}`));
          clearTimeout(timer);
          socket.off('error', fail);
          resolve(connection);
        };
        const { user, password } = address.login ?? {};
        if (password === undefined) done();
        else connection.request(['auth', ...(user === undefined ? [] : [user]), password]).then(done, fail);
      });
      socket.once('error', fail);
    });
  }

  /** Sends one command. Rejects if the connection closes before the reply. */
  request(command: readonly (string | number)[]): Promise<RespValue> {
    if (this.#socket.destroyed) return Promise.reject(new Error('closed'));
    return new Promise((resolve, reject) => {
      this.#pendingReplies.push({ resolve, reject });
      this.#socket.write(encodeCommand(command));
    });
  }

  close(): void {
    this.#socket.destroy();
  }

  #read(piece: Buffer): void {
    this.#receivedBytes =
      this.#receivedBytes.length > 0 ? Buffer.concat([this.#receivedBytes, piece]) : piece;
    while (this.#pendingReplies.length > 0) {
      const found = decodeReply(this.#receivedBytes, 0);
      if (found === undefined) return;
      if (found === 'garbage') return void this.#socket.destroy(new Error('the reply is not RESP'));
      this.#receivedBytes = this.#receivedBytes.subarray(found.end);
      this.#pendingReplies.shift()!.resolve(found.value);
    }
  }
}

function encodeCommand(command: readonly (string | number)[]): string {
  const parts = command.map((part) => `$${Buffer.byteLength(String(part))}\r\n${part}\r\n`);
  return `*${command.length}\r\n${parts.join('')}`;
}

interface DecodedReply {
  readonly value: RespValue;
  /** Offset of the next reply. */
  readonly end: number;
}

/** Returns undefined if the reply is incomplete, and `garbage` if the bytes are not RESP. */
function decodeReply(bytes: Buffer, start: number): DecodedReply | 'garbage' | undefined {
  const lineEnd = bytes.indexOf('\r\n', start);
  if (lineEnd < 0) return undefined;
  const line = bytes.toString('utf8', start + 1, lineEnd);
  const end = lineEnd + 2;
  switch (String.fromCharCode(bytes[start]!)) {
    case '+':
      return { value: line, end };
    case '-':
      return { value: new ErrorReply(line), end };
    case ':':
      return { value: Number(line), end };
    case '$': {
      const length = Number(line);
      if (length < 0) return { value: null, end };
      if (bytes.length < end + length + 2) return undefined;
      return { value: bytes.toString('utf8', end, end + length), end: end + length + 2 };
    }
    case '*':
      return decodedList(bytes, end, Number(line));
    default:
      return 'garbage';
  }
}

function decodedList(bytes: Buffer, start: number, length: number): DecodedReply | 'garbage' | undefined {
  if (length < 0) return { value: null, end: start };
  const values: RespValue[] = [];
  let end = start;
  while (values.length < length) {
    const found = decodeReply(bytes, end);
    if (found === undefined || found === 'garbage') return found;
    values.push(found.value);
    end = found.end;
  }
  return { value: values, end };
}
