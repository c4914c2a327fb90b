/** A node's disk: real files in one directory, a `StoredFile` each. */
import { mkdirSync, readdirSync, rmSync, statSync } from 'node:fs';
import type { Disk, DiskCompletion, DiskToken } from '../../../../systems/contract.ts';
import type { DiskHealth } from './disk-health.ts';
import type { EndOfTurn } from '../../../../platform/os/end-of-turn.ts';
import { StoredFile } from './stored-file.ts';

/** The valid file names: portable, without slashes, and not beginning with a dot. */
const VALID_FILE_NAME = /^[A-Za-z0-9_][A-Za-z0-9._-]{0,99}$/;

export class FileDisk implements Disk {
  readonly #directory: string;
  readonly #endOfTurn: EndOfTurn;
  readonly #diskHealth: DiskHealth;
  readonly #onCompletion: (completion: DiskCompletion) => void;
  readonly #files = new Map<string, StoredFile>();
  #lastToken: DiskToken = 0;

  /** Opens the files left by an earlier process and deletes its unfinished temporary files. */
  constructor(
    directory: string,
    endOfTurn: EndOfTurn,
    health: DiskHealth,
    complete: (completion: DiskCompletion) => void,
  ) {
    this.#directory = directory;
    this.#endOfTurn = endOfTurn;
    this.#diskHealth = health;
    this.#onCompletion = complete;
    mkdirSync(directory, { recursive: true });
    for (const name of readdirSync(directory)) {
      const path = `${directory}/${name}`;
      if (name.startsWith('.')) rmSync(path, { recursive: true });
      else if (VALID_FILE_NAME.test(name))
        this.#files.set(name, this.#createStoredFile(name, statSync(path).size));
    }
  }

  read(file: string): Uint8Array | undefined {
    return this.#files.get(file)?.read();
  }

  append(file: string, bytes: Uint8Array): void {
    this.#getOrCreateFile(file).append(bytes);
  }

  sync(file: string): DiskToken {
    this.#getOrCreateFile(file).sync(++this.#lastToken);
    return this.#lastToken;
  }

  replace(file: string, bytes: Uint8Array): DiskToken {
    this.#getOrCreateFile(file).replace(bytes, ++this.#lastToken);
    return this.#lastToken;
  }

  truncate(file: string, size: number): void {
    if (!Number.isSafeInteger(size) || size < 0) throw new Error(`cannot truncate a file to ${size} bytes`);
    this.#getOrCreateFile(file).truncate(size);
  }

  remove(file: string): void {
    if (this.#files.has(file)) this.#getOrCreateFile(file).remove();
  }

  list(): readonly string[] {
    return [...this.#files].flatMap(([name, file]) => (file.exists ? [name] : [])).sort();
  }

  #getOrCreateFile(name: string): StoredFile {
    let file = this.#files.get(name);
    if (file === undefined) {
      if (!VALID_FILE_NAME.test(name)) throw new Error(`invalid file name: ${JSON.stringify(name)}`);
      this.#files.set(name, (file = this.#createStoredFile(name, undefined)));
    }
    this.#endOfTurn.add(this.#processFiles);
    return file;
  }

  #createStoredFile(name: string, size: number | undefined): StoredFile {
    return new StoredFile(this.#directory, name, size, this.#diskHealth, this.#onCompletion);
  }

  readonly #processFiles = () => {
    for (const [name, file] of this.#files) {
      file.startDueSteps();
      if (file.isDisposable) this.#files.delete(name);
    }
  };
}
