/** The tracer's end of a debugger's socket. It blocks, so the whole run waits for the debugger. */
import type { DebugRequest } from '../../client/debug-protocol.ts';
import { throwIfError, errno, libcFunction, POLLIN, sys } from '../../kernel/libc.ts';

const AF_UNIX = 1;
const SOCK_STREAM = 1;
const SOCK_CLOEXEC = 0x80000;
const MSG_NOSIGNAL = 0x4000;
const socket = libcFunction('int socket(int, int, int)');

export class Channel {
  readonly #fd = throwIfError('socket', socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  readonly #chunk = Buffer.alloc(65_536);
  #unreadBytes = Buffer.alloc(0);

  constructor(path: string) {
    const address = Buffer.from(`${String.fromCharCode(AF_UNIX)}\0${path}\0`);
    throwIfError(`connecting to ${path}`, sys.connect(this.#fd, address, address.length));
  }

  /** Whether a request has arrived, or the debugger has closed the socket. */
  get isReady(): boolean {
    return this.#unreadBytes.length > 0 || sys.poll(Int32Array.of(this.#fd, POLLIN), 1, 0) > 0;
  }

  /** Returns undefined if the debugger has closed the socket. */
  receive(): DebugRequest | undefined {
    while (!this.#unreadBytes.includes('\n')) {
      const length = sys.read(this.#fd, this.#chunk, this.#chunk.length);
      if (length > 0) this.#unreadBytes = Buffer.concat([this.#unreadBytes, this.#chunk.subarray(0, length)]);
      else if (length !== -errno.EINTR) return undefined;
    }
    const line = this.#unreadBytes.subarray(0, this.#unreadBytes.indexOf('\n'));
    this.#unreadBytes = this.#unreadBytes.subarray(line.length + 1);
    return JSON.parse(line.toString()) as DebugRequest;
  }

  send(answer: unknown): void {
    for (let rest = Buffer.from(`${JSON.stringify(answer)}\n`); rest.length > 0;) {
      const written = sys.sendto(this.#fd, rest, rest.length, MSG_NOSIGNAL, null, 0);
      if (written >= 0) rest = rest.subarray(written);
      else if (written !== -errno.EINTR) return;
    }
  }
}
