/** One replay of a recording, which the debugger controls through a socket. */
import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import {
  compareRuns,
  type Comparison,
  type DebugCommand,
  type DebugQueries,
  type DebugReport,
  type DebugRequest,
  type Target,
} from '../../../tracer/index.ts';
import { SetupError } from '../../../platform/node/setup-error.ts';
import type { Recording } from '../recording/recording.ts';

/** The replay was closed while the debugger waited for it. */
export class ReplayClosed extends Error {
  override readonly name = 'ReplayClosed';
}

export class Replay {
  /** Resolves when the run and its processes have ended. */
  readonly comparison: Promise<Comparison | undefined>;
  readonly #socket: Socket;
  readonly #responseLines: AsyncIterator<string>;
  #isClosed = false;

  /** The run does not start before the first order. `path` is where the socket is created. */
  static async start(recording: Recording, target: Target, path: string): Promise<Replay> {
    const server = createServer().listen(path);
    try {
      await once(server, 'listening');
      const connected = once(server, 'connection') as Promise<[Socket]>;
      // Closing the socket ends the run, also in the middle of a step.
      const { signal } = new AbortController();
      const comparison = recording.examine({ debugSocket: path }, signal, (folder) =>
        compareRuns(recording.folder, folder),
      );
      const [socket] = (await Promise.race([connected, comparison.then(() => undefined)])) ?? [];
      if (socket === undefined)
        throw new SetupError('the replay did not run under the tracer of this machine');
      return new Replay(socket, target, comparison);
    } finally {
      server.close();
    }
  }

  private constructor(socket: Socket, target: Target, comparison: Promise<Comparison | undefined>) {
    this.comparison = comparison;
    this.#socket = socket.on('error', () => undefined);
    const lines = createInterface(socket).on('error', () => undefined);
    socket.on('close', () => lines.close());
    this.#responseLines = lines[Symbol.asyncIterator]();
    this.#send({ target });
  }

  sendCommand(order: DebugCommand): Promise<DebugReport> {
    return this.#sendRequest({ order }) as Promise<DebugReport>;
  }

  query<Name extends keyof DebugQueries>(
    query: Name,
    ...args: Parameters<DebugQueries[Name]>
  ): Promise<ReturnType<DebugQueries[Name]>> {
    return this.#sendRequest({ query, args }) as Promise<ReturnType<DebugQueries[Name]>>;
  }

  interrupt(): void {
    this.#send({ interrupt: true });
  }

  /** Ends the run wherever it is. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#socket.destroy();
    await this.comparison.catch(() => undefined);
  }

  #send(request: DebugRequest): void {
    this.#socket.write(`${JSON.stringify(request)}\n`);
  }

  async #sendRequest(request: DebugRequest): Promise<unknown> {
    this.#send(request);
    const line = await this.#responseLines.next().catch(() => undefined);
    if (this.#isClosed) throw new ReplayClosed('the replay was closed');
    if (line?.done === false) return JSON.parse(line.value);
    await this.comparison;
    throw new Error('the tracer ended while it was being debugged');
  }
}
