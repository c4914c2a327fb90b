/** One call of a stand-in. Each frame on its socket has a letter, a length of four bytes, and data. */
import type { Socket } from 'node:net';
import { PassThrough } from 'node:stream';

const HEADER_BYTES = 5;
/** The exit code of `ssh` for an error of its own. */
export const SSH_ERROR = 255;

export class Call {
  /** The run of a script that the caller belongs to, unless it has cleared its environment. */
  script = '';
  /** Such as `switchover.sh:7`. Empty outside Bash. */
  line = '';
  /** The values of the caller's variables that may name a node, such as `PGHOST`. */
  hosts = '';
  tool = '';
  args: readonly string[] = [];
  readonly #socket: Socket;
  readonly #input = new PassThrough();
  readonly #exit = Promise.withResolvers<number>();
  readonly #hangUp = new AbortController();

  constructor(socket: Socket, onRequest: (call: Call) => void) {
    this.#socket = socket;
    let unread = Buffer.alloc(0);
    socket.on('data', (bytes: Buffer) => {
      unread = Buffer.concat([unread, bytes]);
      while (unread.length >= HEADER_BYTES && unread.length >= HEADER_BYTES + unread.readUInt32BE(1)) {
        const type = String.fromCharCode(unread[0]!);
        const data = unread.subarray(HEADER_BYTES, HEADER_BYTES + unread.readUInt32BE(1));
        unread = unread.subarray(HEADER_BYTES + data.length);
        if (type === 'x') this.#exit.resolve(Number(data.toString()));
        else if (type === 'i') void (data.length === 0 ? this.#input.end() : this.#input.write(data));
        else {
          [this.script = '', this.line = '', this.hosts = '', this.tool = '', ...this.args] = data
            .toString()
            .split('\0');
          onRequest(this);
        }
      }
    });
    socket.on('error', () => undefined);
    socket.on('close', () => {
      this.#input.end();
      this.#exit.resolve(SSH_ERROR);
      this.#hangUp.abort('over');
    });
  }

  /** Aborts when the caller has gone. */
  get signal(): AbortSignal {
    return this.#hangUp.signal;
  }

  readInput(): PassThrough {
    this.#send('i');
    return this.#input;
  }

  print(stream: 'stdout' | 'stderr', data: Buffer | string): void {
    this.#send(stream === 'stdout' ? 'o' : 'e', data);
  }

  /** Lets the caller run its program, and resolves with the exit code. The caller then waits for `exit`. */
  runProgram(): Promise<number> {
    this.#send('g');
    return this.#exit.promise;
  }

  /** Lets the caller become its program. */
  pass(): void {
    this.#send('p');
  }

  exit(code: number): void {
    this.#send('x', String(code));
  }

  #send(type: string, data: Buffer | string = ''): void {
    const header = Buffer.alloc(HEADER_BYTES, type);
    header.writeUInt32BE(Buffer.byteLength(data), 1);
    if (this.#socket.writable) this.#socket.write(Buffer.concat([header, Buffer.from(data)]));
  }
}
