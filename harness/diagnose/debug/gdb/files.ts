/** Serves `vFile` packets, with which gdb reads the executable and the libraries as the program sees them. */
import type { DebugQueries } from '../../../../tracer/index.ts';
import { escapeBinary, fromHex, hexNumbers } from './connection.ts';

const NO_FILE = 'F-1,2';
const BAD_DESCRIPTOR = 'F-1,9';
const READ_ONLY = 'F-1,1e';
/** Offsets in the protocol's `struct stat`, and its size. */
const STAT_LAYOUT = { inode: 4, mode: 8, size: 28, length: 64 } as const;
const READABLE_FILE = 0o100444;

type ReadFile = (path: string, offset: number, length: number) => Promise<ReturnType<DebugQueries['file']>>;

/** A descriptor stands for a path, so that it stays valid in the next replay. */
export class RemoteFiles {
  readonly #read: ReadFile;
  readonly #paths: string[] = [];

  constructor(read: ReadFile) {
    this.#read = read;
  }

  async handleFileRequest(operation: string, args: string): Promise<string> {
    if (operation === 'setfs' || operation === 'close') return 'F0';
    if (operation === 'open') return this.#openFile(args);
    if (operation !== 'pread' && operation !== 'fstat') return '';
    const [fd = 0, length = 0, offset = 0] = hexNumbers(args);
    const path = this.#paths[fd - 1];
    const file = path === undefined ? null : await this.#read(path, offset, length);
    if (file === null) return BAD_DESCRIPTOR;
    const bytes = operation === 'pread' ? Buffer.from(file.bytes, 'base64') : encodeFileStat(fd, file.size);
    return `F${bytes.length.toString(16)};${escapeBinary(bytes)}`;
  }

  async #openFile(args: string): Promise<string> {
    const [name = '', flags] = args.split(',');
    const path = fromHex(name);
    if (parseInt(flags ?? '', 16) !== 0) return READ_ONLY;
    if ((await this.#read(path, 0, 0)) === null) return NO_FILE;
    if (!this.#paths.includes(path)) this.#paths.push(path);
    return `F${(this.#paths.indexOf(path) + 1).toString(16)}`;
  }
}

function encodeFileStat(inode: number, size: number): Buffer {
  const status = Buffer.alloc(STAT_LAYOUT.length);
  status.writeUInt32BE(inode, STAT_LAYOUT.inode);
  status.writeUInt32BE(READABLE_FILE, STAT_LAYOUT.mode);
  status.writeBigUInt64BE(BigInt(size), STAT_LAYOUT.size);
  return status;
}
