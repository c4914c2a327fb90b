/**
 * Makes the changes of a run to the user's files. Everything that takes time or space happens first, under temporary
 * names, so that a failure changes nothing. Files then take their places by `rename`, and removals come last.
 */
import { randomBytes } from 'node:crypto';
import {
  chmodSync,
  closeSync,
  constants,
  ftruncateSync,
  linkSync,
  mkdirSync,
  openSync,
  renameSync,
  rmdirSync,
  rmSync,
  symlinkSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs';
import { homedir } from 'node:os';
import { dirname } from 'node:path';
import {
  bytesOf,
  isSameTime,
  toBytePath,
  type BytePath,
  type FileChange,
  type LocatedFile,
} from '../client/files/protocol.ts';
import { TRACER_FOLDER } from '../client/protocol.ts';
import { duplicate } from './duplicate.ts';
import { joinPath } from './folder.ts';
import {
  checkAccess,
  copyAttributes,
  extendedAttributesOf,
  isAccessList,
  linkTargetOf,
  statusOf,
} from './native.ts';
import { hasSameAttributes, readChunks, type PendingChange } from './pending.ts';

export const CHANGED_MEANWHILE = 'it has changed since the command started';
const OWNER_ACCESS = 0o700;

export class Application {
  /** The reason for each change that could not be made. */
  readonly failures = new Map<FileChange, string>();
  readonly #changes: readonly PendingChange[];
  readonly #newFolders: ReadonlySet<BytePath>;
  /** The temporary name of each file that is ready to take its place. */
  readonly #staged = new Map<FileChange, BytePath>();
  /** A name that already has each stored file, by its key, so that hard links stay hard links. */
  readonly #namesByKey = new Map<string, BytePath>();
  /** The changes whose file stays the user's original, and is updated where it is. */
  readonly #inPlace = new Set<FileChange>();
  readonly #updatedKeys = new Set<string>();
  readonly #done = new Set<FileChange>();
  readonly #prefix = `.faultline-${randomBytes(4).toString('hex')}-`;

  /** `changes` have each folder before its entries. */
  constructor(changes: readonly PendingChange[]) {
    this.#changes = changes;
    const folders = changes.filter(
      ({ before, after }) => after?.kind === 'folder' && before?.kind !== 'folder',
    );
    this.#newFolders = new Set(folders.map(({ path }) => path));
  }

  /** Throws if the changes cannot be prepared, and has then made none. */
  run(): void {
    const closed = this.#changes.filter(
      ({ before }) => before?.kind === 'folder' && (before.mode & OWNER_ACCESS) !== OWNER_ACCESS,
    );
    const reversed = this.#changes.toReversed();
    try {
      for (const { path, before } of closed) chmodSync(bytesOf(path), before!.mode | OWNER_ACCESS);
      for (const change of this.#changes)
        if (change.after && change.after.kind !== 'folder') this.#stage(change, change.after);
      for (const change of this.#changes) if (change.after) this.#attempt(change, () => this.#place(change));
      for (const change of reversed) if (!change.after) this.#attempt(change, () => this.#remove(change));
    } finally {
      for (const name of this.#staged.values()) rmSync(bytesOf(name), { force: true });
      for (const { path, before } of closed.toReversed())
        if (statusOf(path)?.key === before!.key) chmodSync(bytesOf(path), before!.mode);
    }
    for (const change of reversed)
      if (change.after?.kind === 'folder')
        this.#attempt(change, () => copyAttributes(change.after!, change.path, true));
  }

  #stage(change: PendingChange, after: LocatedFile): void {
    const { path, before, origin, hasOldContents } = change;
    const isSameFile = origin !== undefined && origin.key === before?.key;
    let folder = dirname(path);
    while (this.#newFolders.has(folder)) folder = dirname(folder);
    const isBound = origin !== undefined && isIrreplaceable(origin);
    const isFixed =
      checkAccess(folder, constants.W_OK) < 0 || statusOf(folder)?.device !== statusOf(path)?.device;
    if (isSameFile && (hasOldContents || isBound || isFixed)) return void this.#inPlace.add(change);
    const name = joinPath(folder, this.#prefix + this.#staged.size);
    this.#staged.set(change, name);
    if (origin !== undefined && (hasOldContents || isBound) && tryLink(origin.source, name))
      return void this.#inPlace.add(change);
    const sibling = this.#namesByKey.get(after.key);
    if (sibling === undefined || !tryLink(sibling, name)) duplicate(after, name);
    if (after.kind === 'link') leadToRealHome(name);
    this.#namesByKey.set(after.key, name);
  }

  #place(change: PendingChange): void {
    const { path, before, after, origin, hasOldContents } = change;
    if (this.#newFolders.has(dirname(path)) && statusOf(dirname(path))?.kind !== 'folder')
      throw new Error('its folder could not be created');
    if (after!.kind === 'folder') {
      if (before !== undefined && before.kind !== 'folder') this.#remove(change);
      if (before?.kind !== 'folder') mkdirSync(bytesOf(path), OWNER_ACCESS);
      return;
    }
    if (before?.kind === 'folder') {
      for (const inner of this.#changes.filter((one) => one.path.startsWith(`${path}/`)).reverse())
        this.#attempt(inner, () => this.#remove(inner));
      rmdirSync(bytesOf(path));
    } else this.#checkUnchanged(change);
    const name = this.#staged.get(change);
    if (name !== undefined) renameSync(bytesOf(name), bytesOf(path));
    if (!this.#inPlace.has(change) || this.#updatedKeys.has(origin!.key)) return;
    this.#updatedKeys.add(origin!.key);
    if (!hasOldContents) overwrite(path, after!);
    const now = statusOf(path)!;
    if (!hasSameAttributes(now, after!) && [0, now.user].includes(process.getuid!()))
      copyAttributes(after!, path, true);
  }

  #remove(change: FileChange): void {
    if (this.#done.has(change)) return;
    this.#done.add(change);
    if (change.before!.kind === 'folder') return rmdirSync(bytesOf(change.path));
    this.#checkUnchanged(change);
    unlinkSync(bytesOf(change.path));
  }

  /** Staging may have taken a while. It has also added links, so the time of the last change of status says nothing. */
  #checkUnchanged({ path, before }: FileChange): void {
    const now = statusOf(path);
    const isSame =
      now?.key === before?.key &&
      (now === undefined || this.#updatedKeys.has(now.key) || isSameTime(now.modified, before!.modified));
    if (!isSame) throw new Error(CHANGED_MEANWHILE);
  }

  #attempt(change: FileChange, work: () => void): void {
    try {
      if (!this.failures.has(change)) work();
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      this.failures.set(change, code === 'ENOTEMPTY' ? 'it has other files now' : message);
    }
  }
}

/** A command's `HOME` is a link in the tracer's folder, which does not outlive the run. */
function leadToRealHome(link: BytePath): void {
  const [target, shownHome] = [linkTargetOf(link) ?? '', `${TRACER_FOLDER}/home`];
  if (!`${target}/`.startsWith(`${shownHome}/`)) return;
  unlinkSync(bytesOf(link));
  symlinkSync(bytesOf(toBytePath(homedir()) + target.slice(shownHome.length)), bytesOf(link));
}

/** Returns whether a new file in its place would lack its other names, its owner or its access control list. */
function isIrreplaceable({ links, user, source }: LocatedFile): boolean {
  return (
    links > 1 ||
    ![0, user].includes(process.getuid!()) ||
    [...extendedAttributesOf(source).keys()].some(isAccessList)
  );
}

function tryLink(file: BytePath, name: BytePath): boolean {
  try {
    linkSync(bytesOf(file), bytesOf(name));
    return true;
  } catch {
    return false;
  }
}

function overwrite(path: BytePath, { source, size }: LocatedFile): void {
  const { mode } = statusOf(path)!;
  if (checkAccess(path, constants.W_OK) < 0) chmodSync(bytesOf(path), mode | constants.S_IWUSR);
  const fd = openSync(bytesOf(path), constants.O_WRONLY);
  try {
    for (const chunk of readChunks(source)) writeFileSync(fd, chunk);
    ftruncateSync(fd, size);
  } finally {
    closeSync(fd);
  }
}
