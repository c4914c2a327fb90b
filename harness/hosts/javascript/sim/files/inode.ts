/** A simulated file, folder or symbolic link. One that mirrors a real file reads from it until it is first changed. */
import { readFileSync, statSync } from 'node:fs';
import { withRealFiles } from '../../../../../platform/node/real-files.ts';
import { MACHINE_USER } from './credentials.ts';
import { fail } from './errors.ts';

export type InodeKind = 'file' | 'folder' | 'link' | 'device';

/** Contents are in memory, so a larger file is treated as the limit of a file system. */
const MAX_FILE_BYTES = 2 ** 30;
const EMPTY = Buffer.alloc(0);

export class Inode {
  readonly kind: InodeKind;
  readonly number: number;
  /** The permission bits. */
  mode: number;
  owner = MACHINE_USER;
  linkCount = 0;
  /** In ms since 1970. */
  readonly times: { birth: number; access: number; modification: number; change: number };
  /** The real file or folder whose contents or entries this has. */
  source: string | undefined;
  /** Set for a file that SQLite writes. Its `source` is then a temporary file. */
  isDatabase = false;
  /** The text of a link. */
  target = '';
  /** The names of a folder that have been used so far. Null hides an entry of the source. */
  readonly entries = new Map<string, Inode | null>();
  #buffer: Buffer = EMPTY;
  #size = 0;

  constructor(kind: InodeKind, number: number, mode: number, time: number) {
    this.kind = kind;
    this.number = number;
    this.mode = mode;
    this.times = { birth: time, access: time, modification: time, change: time };
  }

  get size(): number {
    if (this.kind === 'link') return Buffer.byteLength(this.target);
    if (this.kind === 'folder') return 4096;

    const { source } = this;
    if (source === undefined) return this.#size;
    return withRealFiles(() => statSync(source, { throwIfNoEntry: false })?.size ?? 0);
  }

  /** The result is valid until the next change. */
  get bytes(): Buffer {
    const { source } = this;
    if (source === undefined) return this.#buffer.subarray(0, this.#size);
    try {
      return withRealFiles(() => readFileSync(source));
    } catch (error) {
      return fail((error as NodeJS.ErrnoException).code ?? 'EIO');
    }
  }

  /** Takes over `bytes`. */
  replace(bytes: Buffer): void {
    this.source = undefined;
    this.isDatabase = false;
    this.#buffer = bytes;
    this.#size = bytes.length;
  }

  write(bytes: Uint8Array, offset: number): void {
    this.resize(Math.max(this.size, offset + bytes.length));
    this.#buffer.set(bytes, offset);
  }

  resize(size: number): void {
    if (size > MAX_FILE_BYTES) fail('EFBIG');
    if (this.source !== undefined) this.replace(this.bytes);

    if (size > this.#buffer.length) {
      const larger = Buffer.alloc(Math.min(MAX_FILE_BYTES, Math.max(size, 2 * this.#buffer.length)));
      this.#buffer.copy(larger, 0, 0, this.#size);
      this.#buffer = larger;
    } else if (size > this.#size) this.#buffer.fill(0, this.#size, size);
    this.#size = size;
  }

  touch(time: number): void {
    this.times.modification = this.times.change = time;
  }
}
