/**
 * The files that one test sees. Reads fall through to the real disk. Changes stay in memory, so that tests running in
 * parallel cannot affect each other or the user's directory.
 */
import { readFileSync, readdirSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';

export class MemoryFile {
  size: number;
  #bytes: Buffer;

  constructor(bytes: Buffer = Buffer.alloc(0)) {
    this.#bytes = bytes;
    this.size = bytes.length;
  }

  get content(): Buffer {
    return this.#bytes.subarray(0, this.size);
  }

  resize(size: number): void {
    if (size > this.#bytes.length) this.#bytes = Buffer.concat([this.content], 2 * size);
    else if (size < this.size) this.#bytes.fill(0, size, this.size);
    this.size = size;
  }

  write(bytes: Uint8Array, position: number): void {
    this.resize(Math.max(this.size, position + bytes.length));
    this.#bytes.set(bytes, position);
  }
}

export type FileSystemEntry = MemoryFile | 'directory';

/** Paths are absolute and use forward slashes. */
export class FileSystem {
  /** The entries that the test has changed, by path. Undefined marks a deleted entry. */
  readonly #changedEntries = new Map<string, FileSystemEntry | undefined>([
    ['/tmp', 'directory'],
    ['/dev/null', new MemoryFile()],
  ]);
  readonly #root: string;

  /** `root` is the real directory that appears as `/`. */
  constructor(root: string) {
    this.#root = root;
  }

  get(path: string): FileSystemEntry | undefined {
    if (this.#changedEntries.has(path)) return this.#changedEntries.get(path);
    if (this.#isNewDirectory(posix.dirname(path))) return undefined;
    try {
      const stats = statSync(join(this.#root, path));
      if (stats.isDirectory()) return 'directory';
      return stats.isFile() ? new MemoryFile(readFileSync(join(this.#root, path))) : undefined;
    } catch {
      return undefined;
    }
  }

  set(path: string, entry: FileSystemEntry | undefined): void {
    this.#changedEntries.set(path, entry);
  }

  list(folder: string): readonly string[] {
    const real = this.#changedEntries.has(folder) ? [] : readdirSync(join(this.#root, folder));
    const names = new Set(real);
    for (const [path, entry] of this.#changedEntries) {
      if (posix.dirname(path) !== folder) continue;
      if (entry === undefined) names.delete(posix.basename(path));
      else names.add(posix.basename(path));
    }
    return [...names].sort();
  }

  move(from: string, to: string): void {
    const entry = this.get(from);
    if (entry === 'directory')
      for (const name of this.list(from)) this.move(`${from}/${name}`, `${to}/${name}`);
    this.set(from, undefined);
    this.set(to, entry);
  }

  /** Returns the non-empty files that were opened for writing. */
  writtenFiles(): Map<string, Uint8Array> {
    const files = new Map<string, Uint8Array>();
    for (const [path, entry] of this.#changedEntries)
      if (entry instanceof MemoryFile && entry.size > 0 && path !== '/dev/null')
        files.set(path, entry.content);
    return files;
  }

  /** `/tmp` and `/` never count as new, so that their real contents stay readable: the package may be in `/tmp`. */
  #isNewDirectory(path: string): boolean {
    return path !== '/tmp' && path !== '/' && this.#changedEntries.has(path);
  }
}
