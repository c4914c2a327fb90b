/**
 * Numbers a run's files where its data folders cannot be mounted. They then lie on a disk, whose inode numbers differ
 * in every run, and programs such as PostgreSQL write those to files.
 */
import { lstatSync, readdirSync } from 'node:fs';

/** Virtual inode numbers start high, so that they do not collide with real ones on the same disk. */
const FIRST_NUMBER = 2 ** 44 + 1;

export class InodeNumbers {
  readonly #folders: string[] = [];
  /** By inode. A file of the run gets its number when a program first examines it. */
  readonly #files = new Map<string, number | 'unnumbered' | 'outside'>();
  #device = 0;
  #next = FIRST_NUMBER;

  addFolder(folder: string): void {
    this.#folders.push(folder);
    this.#device = lstatSync(folder).dev;
  }

  onCreate(inode: string): void {
    if (this.#folders.length > 0) this.#files.set(inode, 'unnumbered');
  }

  /** Returns undefined for a file that keeps its real number. `mayBeRecent` tells whether the file may have changed during the run. */
  numberOf(inode: string, mayBeRecent: () => boolean): number | undefined {
    if (this.#folders.length === 0) return undefined;
    // `onCreate` is not called for files that the harness writes, such as restored data, so scan the data folders for them.
    if (!this.#files.has(inode) && inode.startsWith(`${this.#device}:`) && mayBeRecent()) {
      for (const folder of this.#folders) this.#search(Buffer.from(folder));
      if (!this.#files.has(inode)) this.#files.set(inode, 'outside');
    }
    if (this.#files.get(inode) === 'unnumbered') this.#files.set(inode, this.#next++);
    const number = this.#files.get(inode);
    return typeof number === 'number' ? number : undefined;
  }

  #search(path: Buffer): void {
    try {
      const status = lstatSync(path);
      const inode = `${status.dev}:${status.ino}`;
      if (!this.#files.has(inode)) this.#files.set(inode, 'unnumbered');
      if (!status.isDirectory()) return;
      for (const name of readdirSync(path, 'buffer'))
        this.#search(Buffer.concat([path, Buffer.from('/'), name]));
    } catch {
      // The files of a folder that the tracer may not read keep their real numbers.
    }
  }
}
