/** The functions of `node:fs` that list, create, copy and remove folders. */
import { constants, type Dirent } from 'node:fs';
import { dirname, isAbsolute, join, resolve, sep } from 'node:path';
import { encoded, flagsOf, modeOf, optionsOf, pathOf, type Options } from './arguments.ts';
import type { FileCalls } from './calls.ts';
import { codedError, systemError, unlessMissing } from './errors.ts';
import type { Inode } from './inode.ts';
import { entryOf } from './stats.ts';
import { runAsPromise, type Steps } from './steps.ts';

const NAME_CHARACTERS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789';

const find = (files: FileCalls, path: string, follows: boolean): Inode | undefined =>
  unlessMissing(() => files.inodeOf(path, follows ? 'stat' : 'lstat', follows));

export function list(files: FileCalls, path: string, given: unknown, syscall?: string): unknown[] {
  const options = optionsOf(given);
  const results: unknown[] = [];
  const folders = [''];
  for (const folder of folders) {
    const parent = folder === '' ? path : join(path, folder);
    for (const [name, inode] of files.list(parent, syscall)) {
      const below = folder === '' ? name : join(folder, name);
      results.push(
        options.withFileTypes ? entryOf(encoded(name, options), inode, parent) : encoded(below, options),
      );
      if (options.recursive === true && inode.kind === 'folder') folders.push(below);
    }
  }
  return results;
}

export const openFolder = (files: FileCalls, path: string, options: unknown): Folder =>
  new Folder(
    files,
    path,
    list(files, path, { ...optionsOf(options), withFileTypes: true }, 'opendir') as Dirent[],
  );

type Callback = (error: unknown, result?: unknown) => void;

/** Takes the place of `fs.Dir`. */
class Folder {
  readonly path: string;
  readonly #files: FileCalls;
  #entries: Dirent[] | undefined;

  constructor(files: FileCalls, path: string, entries: Dirent[]) {
    this.path = path;
    this.#files = files;
    this.#entries = entries;
  }

  readSync(): Dirent | null {
    if (this.#entries === undefined) throw codedError('ERR_DIR_CLOSED', 'Directory handle was closed');
    return this.#entries.shift() ?? null;
  }

  closeSync(): void {
    this.readSync();
    this.#entries = undefined;
  }

  read(callback?: Callback): unknown {
    return this.#later(() => this.readSync(), callback);
  }

  close(callback?: Callback): unknown {
    return this.#later(() => this.closeSync(), callback);
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<unknown> {
    try {
      for (let entry; (entry = await this.read()) !== null;) yield entry;
    } finally {
      this.#entries = undefined;
    }
  }

  [Symbol.dispose](): void {
    this.#entries = undefined;
  }

  #later(step: () => unknown, callback: Callback | undefined): Promise<unknown> | undefined {
    function* steps(): Steps {
      yield;
      return step();
    }
    const result = runAsPromise(this.#files, steps());
    return callback === undefined ? result : void result.then((value) => callback(null, value), callback);
  }
}

/** With `recursive`, returns the first folder that it has created. */
export function makeFolder(
  files: FileCalls,
  path: string,
  given?: Options | number | string,
): string | undefined {
  const options = typeof given === 'object' ? (given ?? {}) : { mode: given };
  const mode = modeOf(options.mode ?? 0o777);
  if (!('recursive' in options && options.recursive)) return void files.makeFolder(path, mode);

  try {
    files.makeFolder(path, mode);
    return path;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'EEXIST' && files.inodeOf(path, 'mkdir').kind === 'folder') return undefined;
    if (code !== 'ENOENT' || path === '' || dirname(path) === path) throw error;

    const first = makeFolder(files, dirname(path), given);
    if (find(files, path, true)?.kind !== 'folder') files.makeFolder(path, mode);
    return first ?? path;
  }
}

export function temporaryName(files: FileCalls, prefix: string): string {
  const draw = (): string => NAME_CHARACTERS[Math.floor(files.user.random() * NAME_CHARACTERS.length)]!;
  return prefix + Array.from({ length: 6 }, draw).join('');
}

export function makeTemporaryFolder(files: FileCalls, prefix: string, options: unknown): unknown {
  const path = temporaryName(files, prefix);
  files.makeFolder(path, 0o700, 'mkdtemp');
  return encoded(path, optionsOf(options));
}

export function* removeFolder(files: FileCalls, given: unknown, options?: Options): Steps<void> {
  const path = pathOf(given);
  yield;
  if (options?.recursive === true && find(files, path, false)?.kind === 'folder')
    yield* removeAll(files, path);
  else files.removeFolder(path);
}

export function* remove(files: FileCalls, given: unknown, { force, recursive }: Options = {}): Steps<void> {
  const path = pathOf(given);
  yield;
  const inode = force === true ? find(files, path, false) : files.inodeOf(path, 'lstat', false);
  if (inode?.kind === 'folder' && recursive !== true)
    throw codedError('ERR_FS_EISDIR', `Path is a directory: rm returned EISDIR (is a directory) ${path}`);
  yield* removeAll(files, path);
}

/** Skips what another call has removed in the meantime. */
function* removeAll(files: FileCalls, path: string): Steps<void> {
  const isFolder = find(files, path, false)?.kind === 'folder';
  for (const [name] of isFolder ? files.list(path) : []) yield* removeAll(files, path + sep + name);

  yield;
  if (find(files, path, false) === undefined) return;
  if (isFolder) files.removeFolder(path);
  else files.unlink(path);
}

export function* copyFile(files: FileCalls, givenFrom: unknown, givenTo: unknown, mode = 0): Steps<void> {
  const from = pathOf(givenFrom);
  const to = pathOf(givenTo);
  const isExclusive = Boolean(mode & constants.COPYFILE_EXCL);
  const opened: number[] = [];
  yield;
  try {
    opened.push(files.open(from, flagsOf('r')));
    const source = files.inodeOf(opened[0]!, 'fstat');
    if (!isExclusive && find(files, to, true) === source && source.kind === 'file') return;

    opened.push(files.open(to, flagsOf(isExclusive ? 'wx' : 'w')));
    files.setMode(files.inodeOf(opened[1]!, 'fstat'), source.mode);
    files.write(opened[1]!, Buffer.from(files.read(opened[0]!, Infinity)));
  } catch (error) {
    const { code, syscall } = error as NodeJS.ErrnoException;
    // libuv removes a copy that it could not complete.
    if (opened.length === 2 && !files.isOver) files.unlink(to);
    throw syscall === undefined ? error : systemError(code!, 'copyfile', [from, to]);
  } finally {
    for (const descriptor of opened) files.close(descriptor);
  }
}

interface CopyOptions extends Options {
  readonly dereference?: boolean;
  readonly errorOnExist?: boolean;
  readonly preserveTimestamps?: boolean;
  readonly verbatimSymlinks?: boolean;
  filter?(from: string, to: string): unknown;
}

export function* copy(
  files: FileCalls,
  givenFrom: unknown,
  givenTo: unknown,
  options: CopyOptions = {},
): Steps<void> {
  const from = pathOf(givenFrom);
  const to = pathOf(givenTo);
  const { dereference = false, force = true } = options;
  yield;
  const answer = options.filter === undefined || options.filter(from, to);
  if (!(answer instanceof Promise ? yield answer : answer)) return;

  const source = files.inodeOf(from, dereference ? 'stat' : 'lstat', dereference);
  const existing = find(files, to, dereference);
  checkCopy(source, existing, resolve(files.cwd, from), resolve(files.cwd, to), options);
  makeFolder(files, dirname(to), { recursive: true });

  if (source.kind === 'folder') {
    if (existing === undefined) files.makeFolder(to, source.mode);
    for (const [name] of files.list(from)) yield* copy(files, join(from, name), join(to, name), options);
    return;
  }
  if (existing !== undefined && !force) {
    if (options.errorOnExist === true) throw codedError('ERR_FS_CP_EEXIST', `Target already exists: ${to}`);
    return;
  }

  if (existing !== undefined) files.unlink(to);
  if (source.kind === 'link') {
    const keepsText = options.verbatimSymlinks === true || isAbsolute(source.target);
    return files.makeSymbolicLink(
      keepsText ? source.target : resolve(files.cwd, dirname(from), source.target),
      to,
    );
  }
  yield* copyFile(files, from, to);
  if (options.preserveTimestamps === true)
    files.inodeOf(to, 'utime').times.modification = source.times.modification;
}

function checkCopy(
  source: Inode,
  existing: Inode | undefined,
  from: string,
  to: string,
  { recursive }: Options,
): void {
  const isFolder = source.kind === 'folder';
  if (existing === source) throw codedError('ERR_FS_CP_EINVAL', `src and dest cannot be the same: ${to}`);
  if (existing !== undefined && isFolder !== (existing.kind === 'folder'))
    throw codedError(
      isFolder ? 'ERR_FS_CP_DIR_TO_NON_DIR' : 'ERR_FS_CP_NON_DIR_TO_DIR',
      `Cannot overwrite ${to} with ${from}`,
    );
  if (isFolder && to.startsWith(from + sep))
    throw codedError('ERR_FS_CP_EINVAL', `Cannot copy ${from} to a subdirectory of self ${to}`);
  if (isFolder && recursive !== true)
    throw codedError('ERR_FS_EISDIR', `Recursive option is not enabled, cannot copy a directory: ${from}`);
}
