/** Copies the user's files into the store before they change, and makes each copy look like its original. */
import { chmodSync, linkSync, renameSync, unlinkSync, writeFileSync } from 'node:fs';
import { bytesOf, TEMPORARY_FOLDERS, type BytePath } from '../client/files/protocol.ts';
import { CallError, errno } from '../kernel/libc.ts';
import type { FileStatus, Identity } from '../world/files/file-status.ts';
import { duplicate } from './duplicate.ts';
import { joinPath, type Entry, type Folder } from './folder.ts';
import { namesIn } from './listing.ts';
import { setModificationTime, statusOf, type Status } from './native.ts';
import type { Place, Tree } from './tree.ts';

/** How much of a file a call needs: `name` to remove or replace it, and `attributes` to truncate it. */
export type Need = 'name' | 'attributes' | 'contents';

/** The inode number that a run's first new file appears to have. */
const FIRST_NEW_NUMBER = 0xf000_0000n;
const OWNER_ACCESS = 0o700;

export interface FileCopy extends Place {
  readonly original: Status;
  readonly key: string;
  readonly identity: Identity;
  /** A hard link in the store, from which the other names of the original get the same copy. */
  readonly spare: BytePath | undefined;
}

export class Copies {
  /** What was at each path before the command first claimed it. */
  readonly before = new Map<BytePath, Status | undefined>();
  /** By the key of the original, and by that of the copy. */
  readonly byOriginal = new Map<string, FileCopy>();
  readonly byCopy = new Map<string, FileCopy>();
  /** How each file in the store appears, by its key. */
  readonly identities = new Map<string, Identity>();
  /** The keys of the originals whose contents the command has had. */
  readonly read = new Set<string>();
  /** The number of files that were copied after they had been opened. */
  openedCount = 0;
  readonly #store: BytePath;
  readonly #tree: Tree;
  readonly #fileStatus: FileStatus;
  #storedCount = 0;
  #nextNumber = FIRST_NEW_NUMBER;

  constructor(store: BytePath, tree: Tree, fileStatus: FileStatus) {
    this.#store = store;
    this.#tree = tree;
    this.#fileStatus = fileStatus;
    tree.onOriginal = (status) => {
      // The inode of a removed copy may have been used again.
      this.#show(status, undefined);
      if (!TEMPORARY_FOLDERS.includes(status.source)) fileStatus.onUnchanged(status);
    };
  }

  /** Returns the copy of a folder, which starts empty. */
  ofFolder(folder: Folder): BytePath {
    if (folder.isRemoved) throw new CallError(errno.ENOENT);
    if (folder.isDirect) return folder.original!;
    if (folder.copy !== undefined) return this.#tree.shortcuts.shorten(folder.copy);
    const copy = this.#newPath();
    duplicate(folder.status, copy);
    folder.separateCopy = copy;
    const status = statusOf(copy)!;
    this.#tree.foldersByKey.set(status.key, folder);
    // One link tells programs such as `find` that the number of subfolders is unknown.
    this.#show(status, { ...identityOf(folder.status, status), links: 1 });
    return copy;
  }

  /** Like `ofFolder`, before the folder's own attributes change. */
  claimAttributes(folder: Folder): BytePath {
    const isOriginal = folder.original !== undefined && !folder.isDirect;
    if (isOriginal && !this.before.has(folder.path)) this.before.set(folder.path, folder.status);
    return this.ofFolder(folder);
  }

  /** Moves the name into the copy of its folder, and returns the entry there. A folder is copied with all below it. */
  claim(entry: Entry, need: Need): Entry {
    const { folder, name, status, subfolder } = entry;
    if (subfolder?.isDirect === true && !folder.isDirect) throw new CallError(errno.EBUSY);
    if (entry.isPrivate) return entry;
    // The file was reached through `/proc`, and has no name in the view.
    if (folder.isDirect) throw new CallError(errno.EACCES);
    const target = this.#tree.shortcuts.shorten(`${this.ofFolder(folder)}/${name}`);
    if (subfolder !== undefined) this.#absorb(subfolder, target);
    else if (status !== undefined)
      this.#unnoticedIn(folder, () => this.#copyFile(entry, status, target, need));
    folder.claimed.add(name);
    this.before.set(joinPath(folder.path, name), status);
    return this.#tree.lookUp(folder, name);
  }

  /** Undoes a `claim` without contents, after the call has failed. */
  release({ folder, name, status, subfolder, isPrivate }: Entry): void {
    if (isPrivate || status === undefined || subfolder !== undefined) return;
    const copy = this.byOriginal.get(status.key);
    if (copy?.spare !== undefined) return;
    this.#unnoticedIn(folder, () => unlinkSync(bytesOf(`${this.ofFolder(folder)}/${name}`)));
    folder.claimed.delete(name);
    this.before.delete(joinPath(folder.path, name));
    this.byOriginal.delete(status.key);
    this.byCopy.delete(copy?.key ?? '');
  }

  /** Call when the command has created a file in `folder`. */
  onCreate(status: Status | undefined, folder: Folder): void {
    if (status === undefined || folder.isDirect) return;
    const { device } = this.identities.get(folder.status.key) ?? folder.status;
    this.byCopy.delete(status.key);
    this.#show(status, { device, number: this.#nextNumber++, addedLinks: 0 });
  }

  /** Call when the command has removed the file that `entry` had. */
  onRemove({ folder, name, subfolder }: Entry): void {
    folder.subfolders.delete(name);
    if (subfolder !== undefined) subfolder.isRemoved = true;
  }

  /** Call when the file that `entry` had is now at `place`. */
  onMove({ status, subfolder }: Entry, { folder, name }: Place): void {
    Object.assign(this.byCopy.get(status?.key ?? '') ?? {}, { folder, name });
    if (subfolder === undefined) return;
    subfolder.parent = folder;
    subfolder.name = name;
    folder.subfolders.set(name, subfolder);
  }

  #copyFile({ folder, name }: Entry, original: Status, target: BytePath, need: Need): void {
    const known = this.byOriginal.get(original.key);
    if (known?.spare !== undefined) {
      linkSync(bytesOf(known.spare), bytesOf(target));
      known.identity.addedLinks--;
      return;
    }
    if (need === 'name') return writeFileSync(bytesOf(target), '');
    const spare = original.links > 1 ? this.#newPath() : undefined;
    const withContents = need === 'contents' || spare !== undefined;
    duplicate(original, target, withContents);
    if (spare !== undefined) linkSync(bytesOf(target), bytesOf(spare));
    const status = statusOf(target)!;
    const identity = { ...identityOf(original, status), addedLinks: original.links - status.links };
    const copy = { folder, name, original, key: status.key, identity, spare };
    this.byOriginal.set(original.key, copy);
    this.byCopy.set(status.key, copy);
    this.#show(status, identity);
    if (this.read.has(original.key)) this.openedCount++;
    if (withContents) this.read.add(original.key);
  }

  #absorb(folder: Folder, target: BytePath): void {
    const tree = this.#tree;
    for (const name of namesIn(tree, folder)) this.claim(tree.lookUp(folder, name), 'contents');
    const copy = this.ofFolder(folder);
    const { mode } = statusOf(copy)!;
    chmodSync(bytesOf(copy), mode | OWNER_ACCESS);
    this.#unnoticedIn(folder.parent!, () => renameSync(bytesOf(copy), bytesOf(target)));
    chmodSync(bytesOf(target), mode);
    for (const [name, { original }] of folder.subfolders)
      if (original !== undefined) folder.subfolders.delete(name);
    folder.original = undefined;
  }

  /** Runs `work`, which changes the entries of a folder's copy, whatever its mode and without changing its time. */
  #unnoticedIn(folder: Folder, work: () => void): void {
    const copy = this.ofFolder(folder);
    const status = statusOf(copy)!;
    const isClosed = (status.mode & OWNER_ACCESS) !== OWNER_ACCESS;
    if (isClosed) chmodSync(bytesOf(copy), status.mode | OWNER_ACCESS);
    try {
      work();
    } finally {
      if (isClosed) chmodSync(bytesOf(copy), status.mode);
      setModificationTime(copy, status);
    }
  }

  #show({ key, inode }: Status, identity: Identity | undefined): void {
    if (identity !== undefined) this.identities.set(key, identity);
    else if (!this.identities.delete(key)) return;
    this.#fileStatus.showAs(inode, identity);
  }

  #newPath(): BytePath {
    return `${this.#store}/${this.#storedCount++}`;
  }
}

function identityOf({ device, number, user, group, inode }: Status, copy: Status): Identity {
  const owner = copy.user === user && copy.group === group ? undefined : ([user, group] as const);
  return { device, number, owner, addedLinks: 0, original: inode };
}
