/** pino runs each transport in a worker thread, through thread-stream. This stand-in runs the transport in the node's own thread. */
import { EventEmitter } from 'node:events';
import type { Readable, Writable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { finishWrites } from '../files/pending-writes.ts';
import { asWorker } from '../globals/main-thread.ts';
import { filesInUse } from '../loading.ts';
import type { Modules } from './modules.ts';
import { writeLastLines, type Levels } from './last-lines.ts';

interface Options {
  readonly filename: string;
  readonly workerData?: object;
}

type Destination = Writable &
  Partial<Pick<Readable, 'readableObjectMode' | 'readableLength'>> & {
    readonly writableBuffer?: readonly unknown[];
    flushSync?(): void;
  };
type Build = (options: object) => Destination | Promise<Destination>;

export function adaptThreadStream(modules: Modules): unknown {
  return class ThreadStream extends EventEmitter {
    ready = false;
    closed = false;
    destroyed = false;
    writableEnded = false;
    #destination: Destination | undefined;
    readonly #waiting: ((destination: Destination) => void)[] = [];
    /** The latest lines, if the transport has not read them yet. */
    #unread: string[] = [];
    #levels: Levels = {};
    #isExiting = false;
    readonly #options: Options;

    constructor(options: Options) {
      super();
      this.#options = options;
      const onExit = (): void => this.#finishAtExit();
      process.on('exit', onExit);
      this.on('close', () => process.off('exit', onExit));
      this.on('message', (message) => (this.#levels = message?.config?.levels?.values ?? this.#levels));
      this.#start(options).catch((error: unknown) => this.#fail(error));
    }

    get writable(): boolean {
      return !this.destroyed && !this.writableEnded;
    }

    write(data: string | Buffer): boolean {
      if (!this.writable)
        this.#fail(new Error(this.destroyed ? 'the worker has exited' : 'the worker is ending'));
      else {
        this.#unread.push(...data.toString().split(/(?<=\n)/));
        this.#destination?.write(data.toString());
        this.#forgetReadLines();
        if (this.#isExiting) this.#finishAtExit();
      }
      return this.writable;
    }

    flush(done: () => void = () => {}): void {
      this.#whenReady(() => setImmediate(done));
    }

    /** The real worker goes on writing while the process exits. */
    flushSync(): void {
      finishWrites(filesInUse());
      if (this.writable) this.#destination?.flushSync?.();
    }

    end(): void {
      if (this.writable) this.#whenReady((destination) => destination.end(() => this.emit('finish')));
      this.writableEnded = true;
    }

    ref(): void {}
    unref(): void {}

    async #start({ filename, workerData }: Options): Promise<void> {
      const options = structuredClone({ ...workerData });
      const parentPort = this.#createPort();
      const file = filename.startsWith('file:') ? fileURLToPath(filename) : filename;

      // pino sends its configuration right after the constructor returns, and the transport may need it.
      await Promise.resolve();
      const destination = await asWorker({ parentPort, workerData: { workerData: options } }, async () => {
        let build = await modules.load(file);
        while (typeof build === 'object' && build !== null) build = Reflect.get(build, 'default');
        return (build as Build)(options);
      });

      destination.on('error', (error) => this.#fail(error));
      destination.on('close', () => {
        this.closed = this.destroyed = true;
        this.emit('close');
      });
      this.#destination = destination;
      for (const line of this.#unread) destination.write(line);
      for (const use of this.#waiting.splice(0)) use(destination);
      this.ready = true;
      this.emit('ready');
    }

    /** Each listener of the transport gets the messages so far, such as pino's levels. */
    #createPort(): EventEmitter {
      const messages: unknown[] = [];
      const port = Object.assign(new EventEmitter(), {
        postMessage: ({ code, name = '', args }: { code?: string; name?: string; args?: unknown }) =>
          void (code === 'EVENT' && this.emit(name, ...[args].flat())),
      });
      this.on('message', (message) => messages.push(message) && port.emit('message', message));
      return port.on('newListener', (event, listener) => {
        if (event === 'message') for (const message of messages) process.nextTick(listener, message);
      });
    }

    /** A transport of `pino-abstract-transport` is a stream of parsed lines, which may wait in both its buffers. */
    #forgetReadLines(): void {
      if (this.#destination === undefined) return;
      const { readableObjectMode, readableLength = 0, writableBuffer = [] } = this.#destination;
      const count = readableObjectMode ? readableLength + writableBuffer.length : 0;
      this.#unread.splice(0, Math.max(0, this.#unread.length - count));
    }

    #finishAtExit(): void {
      this.#isExiting = true;
      this.flushSync();
      this.#forgetReadLines();
      writeLastLines(this.#options, this.#levels, this.#unread.splice(0));
    }

    #whenReady(use: (destination: Destination) => void): void {
      if (this.#destination === undefined) this.#waiting.push(use);
      else use(this.#destination);
    }

    #fail(error: unknown): void {
      this.destroyed = true;
      setImmediate(() => this.emit('error', error));
    }
  };
}
