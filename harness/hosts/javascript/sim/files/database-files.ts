/** The real files behind a node's SQLite databases. SQLite opens its files itself, so they are kept in a temporary folder. */
import { randomUUID } from 'node:crypto';
import { copyFileSync, mkdtempSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';
import { withRealFiles } from '../../../../../platform/node/real-files.ts';
import type { Inode } from './inode.ts';

const SAVED = '.saved';

const PREFIX_KEY = 'faultline: the prefix of SQLite folders';

const remove = (path: string): void => withRealFiles(() => rmSync(path, { recursive: true, force: true }));

/** Worker threads inherit it. They may be terminated with open databases, so the first thread removes what is left. */
const prefix = (getEnvironmentData(PREFIX_KEY) as string | undefined) ?? claimPrefix();

function claimPrefix(): string {
  const claimed = `faultline-sqlite-${randomUUID()}-`;
  setEnvironmentData(PREFIX_KEY, claimed);
  process.once('exit', () => {
    try {
      const names = withRealFiles(() => readdirSync(tmpdir()));
      for (const name of names) if (name.startsWith(claimed)) remove(join(tmpdir(), name));
    } catch {
      // The temporary folder may be missing or unreadable.
    }
  });
  return claimed;
}

export class DatabaseFiles {
  /** Whether a power loss has spared a database. */
  hasLostPower = false;
  readonly connections = new Set<{ close(): void }>();
  #folder: string | undefined;
  #count = 0;

  get isUsed(): boolean {
    return this.#count > 0;
  }

  /** Returns the real file that has the contents of `inode` from now on. `log` is its write-ahead log, if it has one. */
  realFileOf(inode: Inode, log: Inode | undefined): string {
    if (inode.isDatabase) return inode.source!;

    return withRealFiles(() => {
      this.#folder ??= mkdtempSync(join(tmpdir(), prefix));
      const file = join(this.#folder, `${++this.#count}.db`);
      writeFileSync(file, inode.bytes);
      if (log?.kind === 'file') writeFileSync(`${file}-wal`, log.bytes);
      Object.assign(inode, { source: file, isDatabase: true });
      return file;
    });
  }

  /** Closing a connection rolls its open transaction back, as the recovery after a crash would. */
  closeAll(): void {
    for (const connection of this.connections) {
      try {
        connection.close();
      } catch {
        // The node has closed it.
      }
    }
    this.connections.clear();
  }

  /** Copies the files as a crash would leave them now. */
  save(): void {
    this.#forEachFile((file) => file.endsWith('-shm') || copyFileSync(file, file + SAVED));
  }

  restore(): void {
    this.closeAll();
    this.#forEachFile(
      (file) => file.endsWith(SAVED) || (/\.db$/.test(file) ? writeFileSync(file, '') : remove(file)),
    );
    this.#forEachFile((file) => file.endsWith(SAVED) && renameSync(file, file.slice(0, -SAVED.length)));
  }

  forgetSaved(): void {
    this.#forEachFile((file) => file.endsWith(SAVED) && remove(file));
  }

  dispose(): void {
    this.closeAll();
    if (this.#folder !== undefined) remove(this.#folder);
    this.#folder = undefined;
  }

  #forEachFile(visit: (file: string) => unknown): void {
    const folder = this.#folder;
    if (folder !== undefined)
      withRealFiles(() => readdirSync(folder).forEach((name) => visit(join(folder, name))));
  }
}
