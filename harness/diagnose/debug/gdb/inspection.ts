/** Answers the packets with which gdb reads a stopped program. Writing is refused, because it would change the run. */
import type { Session } from '../session.ts';
import { escapeBinary, hexNumbers, toHex } from './connection.ts';
import { threadPointerOffset, encodeRegisters, targetDescription, threadList } from './encoding.ts';
import { RemoteFiles } from './files.ts';

export const ERROR_REPLY = 'E01';
/** glibc describes here where a library's entry in the link map has the number of its block of thread-local storage. */
const TLS_MODULE_ID_SYMBOL = '_thread_db_link_map_l_tls_modid';
const MAX_AUXV = 4096;

/** Each entry has a pattern, and a function that receives its groups and returns the reply. */
export type PacketHandlers = readonly (readonly [
  RegExp,
  (...groups: string[]) => string | undefined | Promise<string | undefined>,
])[];

export class Inspection {
  /** The thread whose registers and memory are read. */
  tid: number;
  readonly #session: Session;
  /** gdb sees all debugged processes as this one. */
  readonly #pid: number;
  readonly #files: RemoteFiles;
  #moduleField: number | undefined;

  constructor(session: Session) {
    this.#session = session;
    ({ tid: this.tid, pid: this.#pid } = session.stop);
    this.#files = new RemoteFiles((...args) => session.replay.query('file', session.stop.tid, ...args));
  }

  get pidHex(): string {
    return this.#pid.toString(16);
  }

  formatThreadId(tid: number): string {
    return `p${this.pidHex}.${tid.toString(16)}`;
  }

  readonly packetHandlers: PacketHandlers = [
    [/^Hg(.*)/, (id) => this.#selectThread(tidOf(id) ?? this.#session.stop.tid)],
    [
      /^T(.*)/,
      async (id) => ((await this.#readRegisters(tidOf(id) ?? 0)) === undefined ? ERROR_REPLY : 'OK'),
    ],
    [/^qC$/, () => `QC${this.formatThreadId(this.#session.stop.tid)}`],
    [
      /^g$/,
      async () =>
        this.#readRegisters(this.tid).then((bytes) => (bytes ? toHex(encodeRegisters(bytes)) : ERROR_REPLY)),
    ],
    [
      /^m(.*)/,
      async (range) =>
        toHex(await this.#readMemory(...(hexNumbers(range) as [number, number]))) || ERROR_REPLY,
    ],
    [/^[GPMX]/, () => ERROR_REPLY],
    [/^qXfer:([\w-]+):read:[^:]*:(.*)/, (object, range) => this.#transferObject(object, range)],
    [/^vFile:(\w+):(.*)/s, (operation, args) => this.#files.handleFileRequest(operation, args)],
    [/^qSymbol:(\w*):(\w*)/, (value, name) => this.#onSymbolLookup(value, name)],
    [
      /^qGetTLSAddr:([^,]*),(.*)/,
      (id, place) => this.#resolveThreadLocalAddress(tidOf(id) ?? this.tid, place),
    ],
  ];

  async #selectThread(tid: number): Promise<string> {
    // gdb still selects a thread that has ended, to read memory that all threads share.
    this.tid = (await this.#readRegisters(tid)) === undefined ? this.#session.stop.tid : tid;
    return 'OK';
  }

  async #readRegisters(tid: number): Promise<Buffer | undefined> {
    return decodeBase64(await this.#session.replay.query('registers', tid));
  }

  async #readMemory(address: number, length: number, tid = this.tid): Promise<Buffer> {
    const isValid = Number.isSafeInteger(address + length);
    return (
      (isValid && decodeBase64(await this.#session.replay.query('memory', tid, address, length))) ||
      Buffer.alloc(0)
    );
  }

  async #transferObject(object: string, range: string): Promise<string> {
    const [offset = 0, length = 0] = hexNumbers(range);
    const bytes = await this.#readObject(object);
    if (bytes === undefined) return ERROR_REPLY;
    return (
      (offset + length < bytes.length ? 'm' : 'l') + escapeBinary(bytes.subarray(offset, offset + length))
    );
  }

  async #readObject(name: string): Promise<Buffer | undefined> {
    const { replay, stop } = this.#session;
    if (name === 'features') return Buffer.from(targetDescription());
    if (name === 'exec-file') return Buffer.from(stop.executable);
    if (name === 'threads')
      return Buffer.from(threadList(await replay.query('threads'), (tid) => this.formatThreadId(tid)));
    if (name === 'siginfo') return decodeBase64(await replay.query('signalInfo', this.tid));
    return name === 'auxv'
      ? decodeBase64((await replay.query('file', this.tid, '/proc/self/auxv', 0, MAX_AUXV))?.bytes)
      : undefined;
  }

  /** gdb offers to look up symbols whenever it has loaded a library. */
  #onSymbolLookup(value: string, name: string): string {
    if (name === '') return `qSymbol:${toHex(TLS_MODULE_ID_SYMBOL)}`;
    if (value !== '') this.#moduleField = parseInt(value, 16);
    return 'OK';
  }

  async #resolveThreadLocalAddress(tid: number, place: string): Promise<string> {
    const [offset = 0, linkMap = 0] = hexNumbers(place);
    const word = async (address: number, size = 6): Promise<number> => {
      const bytes = await this.#readMemory(address, size, tid);
      return bytes.length === size ? bytes.readUIntLE(0, size) : NaN;
    };
    // The executable's block is the first.
    const module = linkMap === 0 ? 1 : await word(linkMap + (await word((this.#moduleField ?? NaN) + 8, 4)));
    const blocks = await word(
      ((await this.#readRegisters(tid))?.readUIntLE(threadPointerOffset(), 6) ?? NaN) + 8,
    );
    const block = await word(blocks + module * 16);
    // All bits are set until the thread has used the block.
    return block > 0 && block < 2 ** 47 ? (block + offset).toString(16) : ERROR_REPLY;
  }
}

/** Returns undefined for the ids that stand for any thread or all threads. */
export function tidOf(id: string | undefined): number | undefined {
  const tid = parseInt(/^(?:p\w+\.)?([\da-f]+)$/.exec(id ?? '')?.[1] ?? '0', 16);
  return tid === 0 ? undefined : tid;
}

const decodeBase64 = (base64: string | null | undefined): Buffer | undefined =>
  base64 == null ? undefined : Buffer.from(base64, 'base64');
