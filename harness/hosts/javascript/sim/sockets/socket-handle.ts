/** Takes the place of libuv's TCP handle below a `net.Socket`. Node.js calls these methods, and produces all events and errors itself. */
import { AsyncResource } from 'node:async_hooks';
import type { Message } from '../../../../../systems/contract.ts';
import { errorNumber, type ConnectRequest } from '../../net-internals.ts';
import type { RunningNode } from '../guard.ts';
import { Reference } from '../references.ts';
import type { Endpoint, SocketAddress } from '../tcp/endpoint.ts';
import { streams } from './layout.ts';

interface Request {
  oncomplete?(status: number): void;
}

interface Write {
  rest: Buffer;
  readonly request: Request;
  readonly messages: readonly Message[] | undefined;
}

const READ_BYTES = 64 * 1024;

/** Fills in the result of `getsockname` or `getpeername`. A server that listens on `::` sees IPv4 addresses in the form of IPv6. */
export function writeAddress(out: object, from: SocketAddress | undefined, isIPv6 = false): number {
  if (from === undefined) return errorNumber('ENOTCONN');
  const address = isIPv6 && !from.address.includes(':') ? `::ffff:${from.address}` : from.address;
  Object.assign(out, { address, family: address.includes(':') ? 'IPv6' : 'IPv4', port: from.port });
  return 0;
}

export class SocketHandle {
  /** The callback through which Node.js receives data. It may return the buffer for the next read. */
  onread!: (bytes?: ArrayBufferLike) => Uint8Array | undefined;
  bytesRead = 0;
  bytesWritten = 0;
  readonly #node: RunningNode;
  readonly #isIPv6: boolean;
  readonly #reference: Reference;
  /** Carries the stores of `AsyncLocalStorage`. */
  readonly #context = new AsyncResource('SimulatedSocket', { requireManualDestroy: true });
  #endpoint: Endpoint | undefined;
  #bound: SocketAddress | undefined;
  #connecting: ConnectRequest | undefined;
  /** A stream starts a write only when the previous one has completed. */
  #write: Write | undefined;
  #userBuffer: Uint8Array | undefined;
  #isReading = false;
  #isPollDue = false;
  #isClosed = false;

  constructor(node: RunningNode, accepted?: Endpoint, isIPv6 = false) {
    this.#node = node;
    this.#reference = new Reference(node);
    this.#isIPv6 = isIPv6;
    if (accepted === undefined) return;

    this.#attach(accepted);
    accepted.connection.announceOpening(accepted, this.#releaseBytes);
  }

  get writeQueueSize(): number {
    return this.#write?.rest.length ?? 0;
  }

  ref(): void {
    this.#reference.hasRef = true;
  }

  unref(): void {
    this.#reference.hasRef = false;
  }

  getAsyncId(): number {
    return this.#context.asyncId();
  }

  bind(address: string, port = 0): number {
    this.#bound = { node: this.#node.id, address, port };
    return 0;
  }

  connect(request: ConnectRequest, address: string, port: number): number {
    const { id, tcp } = this.#node;
    if (tcp === undefined) return 0;
    if (this.#endpoint !== undefined) return errorNumber(this.#connecting ? 'EALREADY' : 'EISCONN');

    const node = tcp.nodeAt(address, id);
    if (node === undefined) return errorNumber('ENETUNREACH');
    this.#connecting = request;
    this.#attach(tcp.connect(id, { node, address, port }, this.#bound?.port || undefined));
    return 0;
  }

  readonly bind6 = this.bind;
  readonly connect6 = this.connect;

  getsockname(out: object): number {
    return writeAddress(out, this.#endpoint?.local ?? this.#bound, this.#isIPv6);
  }

  getpeername(out: object): number {
    return writeAddress(out, this.#endpoint?.peer.local, this.#isIPv6);
  }

  /** Times are in seconds, and the defaults are libuv's. */
  setKeepAlive(isOn: boolean, delay: number, interval?: number, count?: number): number {
    const limit = 1000 * (delay + (interval || 1) * (count || 10));
    if (this.#endpoint !== undefined) this.#endpoint.keepAliveLimit = isOn && delay > 0 ? limit : undefined;
    return 0;
  }

  useUserBuffer(buffer: Uint8Array): void {
    this.#userBuffer = buffer;
  }

  readStart(): number {
    this.#isReading = true;
    this.#schedulePoll();
    return 0;
  }

  readStop(): number {
    this.#isReading = false;
    return 0;
  }

  writeBuffer(request: Request | null, bytes: Uint8Array): number | Request {
    return this.#startWrite(request, Buffer.from(bytes));
  }

  readonly writeUtf8String = this.#stringWriter('utf8');
  readonly writeLatin1String = this.#stringWriter('latin1');
  readonly writeAsciiString = this.#stringWriter('ascii');
  readonly writeUcs2String = this.#stringWriter('ucs2');

  /** Unless all chunks are buffers, each is followed by its encoding. */
  writev(
    request: Request | null,
    chunks: readonly (Uint8Array | string)[],
    areBuffers: boolean,
  ): number | Request {
    const pieces: Uint8Array[] = [];
    for (let at = 0; at < chunks.length; at += areBuffers ? 1 : 2) {
      const chunk = chunks[at]!;
      pieces.push(typeof chunk === 'string' ? Buffer.from(chunk, chunks[at + 1] as BufferEncoding) : chunk);
    }
    return this.#startWrite(request, Buffer.concat(pieces));
  }

  shutdown(request: Request): number {
    this.#later(() => {
      this.#endpoint?.end();
      request.oncomplete!(0);
    });
    return 0;
  }

  close(onClosed?: () => void): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#reference.isActive = false;

    this.#endpoint?.close();
    if (this.#write !== undefined) this.#later(() => this.#completeWrite(errorNumber('ECANCELED')));
    // libuv reports a close after the immediates of the same pass through its loop.
    if (onClosed !== undefined) this.#later(() => this.#later(onClosed));
  }

  reset(onClosed: () => void): number {
    this.#endpoint?.close(true);
    this.close(onClosed);
    return 0;
  }

  #attach(endpoint: Endpoint): void {
    this.#endpoint = endpoint;
    this.#reference.isActive = true;
    endpoint.onChange = () => this.#schedulePoll();
  }

  #stringWriter(encoding: BufferEncoding): (request: Request | null, text: string) => number | Request {
    return (request, text) => {
      const bytes = Buffer.from(text, encoding);
      const result = this.#startWrite(request, bytes);
      // Node.js counts a buffer that it could not write, but not a string.
      if (typeof result === 'number' && result < 0) this.bytesWritten -= bytes.length;
      return result;
    };
  }

  /** If Node.js passes no request, it expects one in return for a write that completes later. */
  #startWrite(given: Request | null, bytes: Buffer): number | Request {
    const request = given ?? ({ writeStatus: null } as Request);
    const endpoint = this.#endpoint;
    endpoint?.connection.announceWrite(endpoint, bytes, this.#releaseBytes);

    this.#write = { request, rest: bytes, messages: endpoint?.connection.describe(bytes) };
    const status = this.#continueWrite();
    if (status !== undefined) this.#write = undefined;

    const { streamBaseState: state, kBytesWritten, kLastWriteWasAsync, kLastWriteErr } = streams;
    this.bytesWritten += bytes.length;
    state[kBytesWritten] = bytes.length;
    state[kLastWriteWasAsync] = Number(status === undefined);
    if (kLastWriteErr !== undefined) state[kLastWriteErr] = 0;
    return status ?? (given === null ? request : 0);
  }

  /** Returns the status of the write, or undefined if some of it is left. */
  #continueWrite(): number | undefined {
    const write = this.#write!;
    const result = this.#endpoint?.write(write.rest, write.messages) ?? 'EPIPE';
    if (typeof result === 'string') return errorNumber(result);

    write.rest = write.rest.subarray(result);
    return write.rest.length === 0 ? 0 : undefined;
  }

  #completeWrite(status: number | undefined): void {
    if (status === undefined) return;
    const { request } = this.#write!;
    this.#write = undefined;
    request.oncomplete!(status);
  }

  #completeConnect(): void {
    const request = this.#connecting!;
    const endpoint = this.#endpoint!;
    const error = endpoint.takeError();
    this.#connecting = undefined;

    endpoint.connection.announceOpening(endpoint, this.#releaseBytes);
    request.oncomplete(error === undefined ? 0 : errorNumber(error), this, request, true, true);
  }

  #read(): void {
    const { streamBaseState: state, kReadBytesOrError, kArrayBufferOffset } = streams;
    const result = this.#endpoint!.read(this.#userBuffer?.length ?? READ_BYTES);
    if (typeof result === 'string') {
      this.#isReading = false;
      state[kReadBytesOrError] = errorNumber(result);
      return void this.onread();
    }

    this.bytesRead += result.length;
    this.#userBuffer?.set(result);
    state[kReadBytesOrError] = result.length;
    state[kArrayBufferOffset] = 0;
    this.#userBuffer = this.onread(result.buffer) ?? this.#userBuffer;
  }

  #nextStep(): (() => void) | undefined {
    const endpoint = this.#endpoint;
    if (this.#isClosed || endpoint === undefined || endpoint.state === 'connecting') return undefined;
    if (this.#connecting !== undefined) return () => this.#completeConnect();
    if (this.#isReading && endpoint.isReadable) return () => this.#read();
    if (this.#write !== undefined && endpoint.isWritable)
      return () => this.#completeWrite(this.#continueWrite());
    return undefined;
  }

  /** Each step has a turn of its own, because Node.js runs ticks and promises after each callback of libuv. */
  #schedulePoll(): void {
    if (this.#isPollDue || this.#nextStep() === undefined) return;
    this.#isPollDue = true;
    this.#later(() => {
      try {
        this.#nextStep()?.();
      } finally {
        this.#isPollDue = false;
        this.#schedulePoll();
      }
    });
  }

  /** Sends what has waited for a fault. That takes a turn of the node, so a paused or killed one sends nothing. */
  readonly #releaseBytes = (): void => this.#later(() => this.#endpoint!.outgoing.release());

  #later(callback: () => void): void {
    this.#node.schedule(0, () => this.#context.runInAsyncScope(callback));
  }
}
