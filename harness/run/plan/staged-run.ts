/** Records a run in a raw folder, and moves its files to its folder among the results once they are safe. */
import { chmodSync, closeSync, existsSync, openSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { createContentReader } from '../../../history/blocks.ts';
import { formatPath } from '../../../platform/text/paths.ts';
import type { Secrets } from '../../secrets/secrets.ts';
import { createRawFolder, removeRawFolder } from '../../store/raw-folders.ts';
import { RunFolder } from '../../store/run-folder.ts';
import {
  describeKeptRun,
  describeStorageFailure,
  fullDiskOf,
  isDiskFull,
  StorageError,
} from '../../store/storage-error.ts';
import { filterFolder } from '../../store/writer/folders.ts';
import { appendLines, storeFile } from '../../store/writer/files.ts';

const COPY_INTERVAL_MS = 500;
const MAX_COPIED_BYTES = 4 * 1024 * 1024;

/** A second Ctrl-C exits without waiting for the runs. */
const unfinished = new Set<StagedRun>();

function finishAll(): void {
  for (const run of unfinished)
    try {
      run.finish();
    } catch (error) {
      process.stderr.write(`faultline: ${(error as Error).message}\n`);
    }
}

export class StagedRun {
  readonly raw: RunFolder;
  readonly stored: RunFolder;
  readonly #secrets: Secrets;
  readonly #timer: NodeJS.Timeout;
  /** How much of which history the results have so far. */
  #copied = { file: '', bytes: 0 };

  constructor(stored: RunFolder, secrets: Secrets, hasOtherUsers: boolean) {
    this.raw = new RunFolder(createRawFolder({ hasOtherUsers }));
    this.stored = stored;
    this.#secrets = secrets;
    // A program that runs as another user needs permission to reach its data folder.
    chmodSync(this.raw.path, 0o755);
    this.#timer = setInterval(() => this.#copyHistory(), COPY_INTERVAL_MS).unref();
    if (unfinished.size === 0) process.on('exit', finishAll);
    unfinished.add(this);
  }

  /** Writes a file that holds no secret, and that a killed run needs too. */
  writeInput(name: 'metadata' | 'plan', text: string): void {
    storeFile(this.stored[name], text);
    storeFile(this.raw[name], text);
  }

  /** Makes the paths in a message lead to where the files will be. */
  readonly relocate = (text: string): string =>
    text.includes(basename(this.raw.path))
      ? text
          .replaceAll(formatPath(this.raw.path), () => formatPath(this.stored.path))
          .replaceAll(this.raw.path, () => this.stored.path)
      : text;

  /** Filters the files and moves them. If that fails, it keeps the raw folder complete, and throws `StorageError`. */
  finish(): void {
    if (!this.#end()) return;
    let isFiltered = false;
    try {
      // It takes room that the whole history needs, and `check` would pass it for the run if that does not fit.
      if (this.#copied.file !== '') this.#removeCopy();
      const moveInto = filterFolder(this.raw.path, this.#secrets);
      isFiltered = true;
      moveInto(this.stored.path, (name) => name !== basename(this.raw.plan));
    } catch (cause) {
      const failure = describeStorageFailure(cause, isFiltered ? 'stored' : 'raw', this.#folders);
      throw new StorageError(`${failure}; ${describeKeptRun(this.#folders, isFiltered)}`, { cause });
    }
    removeRawFolder(this.raw.path);
  }

  /** Returns an error of the run itself, or one that names the disk if that was full. Call it before `finish`, which frees space. */
  explain(error: unknown): unknown {
    if (!isDiskFull(error) || !unfinished.has(this)) return error;
    const failure = describeStorageFailure(error, fullDiskOf(this.#folders), this.#folders);
    return new StorageError(failure, { cause: error });
  }

  get #folders(): { readonly raw: string; readonly stored: string } {
    return { raw: this.raw.path, stored: this.stored.path };
  }

  discard(): void {
    this.#end();
    removeRawFolder(this.raw.path);
    rmSync(this.stored.path, { recursive: true, force: true, maxRetries: 3 });
  }

  #end(): boolean {
    clearInterval(this.#timer);
    const wasRunning = unfinished.delete(this);
    if (unfinished.size === 0) process.off('exit', finishAll);
    return wasRunning;
  }

  /** Lets `check` judge a run that is in progress or was killed. Unlike a log, a line of the history is safe as soon as it is filtered. */
  #copyHistory(): void {
    const { history } = this.raw;
    if (!existsSync(history)) return;
    let fd: number | undefined;
    try {
      // A long history is replaced by a compressed one.
      if (this.#copied.file !== basename(history)) {
        if (this.#copied.file !== '') this.#removeCopy();
        this.#copied = { file: basename(history), bytes: 0 };
      }
      const lines = readLines((fd = openSync(history, 'r')), this.#copied.bytes);
      if (lines.length === 0) return;
      appendLines(join(this.stored.path, this.#copied.file), lines, { secrets: this.#secrets });
      this.#copied.bytes += lines.length;
    } catch {
      // The whole history replaces this copy, and a failure is reported then.
    } finally {
      if (fd !== undefined) closeSync(fd);
    }
  }

  #removeCopy(): void {
    rmSync(join(this.stored.path, this.#copied.file), { force: true });
  }
}

/** Returns whole lines of a history, from `position` in its uncompressed content. */
function readLines(fd: number, position: number): Buffer {
  const content = createContentReader(fd);
  const buffer = Buffer.allocUnsafe(Math.min(content.size - position, MAX_COPIED_BYTES));
  let filled = 0;
  for (let count = 1; count > 0 && filled < buffer.length; filled += count)
    count = content.read(buffer, filled, buffer.length - filled, position + filled);
  return buffer.subarray(0, buffer.subarray(0, filled).lastIndexOf('\n') + 1);
}
