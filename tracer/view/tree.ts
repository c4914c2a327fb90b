/** The folders of the view, and the lookup of one name. */
import { mkdirSync } from 'node:fs';
import { bytesOf, SCRATCH_PREFIX, type BytePath } from '../client/files/protocol.ts';
import { CallError, errno } from '../kernel/libc.ts';
import { Folder, joinPath, type Entry } from './folder.ts';
import { statusOf, tryStatus, type Status } from './native.ts';
import type { Shortcuts } from './shortcuts.ts';

/** Folders of the kernel, which hold no files of the user's. */
const KERNEL_FOLDERS = ['/proc', '/sys', '/dev/pts', '/dev/mqueue'];
/** Files of the machine's own Java and PostgreSQL processes, whose names a command would choose too. */
const HIDDEN_IN_TMP = /^(hsperfdata_|\.s\.PGSQL)/;

export interface Place {
  folder: Folder;
  name: BytePath;
}

export class Tree {
  readonly root: Folder;
  readonly shortcuts: Shortcuts;
  /** By the key of the original and of the copy. */
  readonly foldersByKey = new Map<string, Folder>();
  /** The user's folders that lookups have found, by the paths that they had then. */
  readonly originalFolders = new Map<BytePath, Folder>();
  /** Where each file of the user's was last found, by its key. */
  readonly originals = new Map<string, Place>();
  /** Called when a lookup first finds a file of the user's. */
  onOriginal: (status: Status) => void = () => undefined;
  /** Selects further real paths that hold no files of the user's. They change without the view, so they are not cached. */
  isOwn: ((path: BytePath) => boolean) | undefined;
  readonly #store: BytePath;
  readonly #directFolders: readonly BytePath[];
  readonly #unlisted = new Set<BytePath>();
  #emptyFolders = 0;

  /** The command works directly on `store` and on `privateFolder`. */
  constructor(store: BytePath, privateFolder: BytePath, shortcuts: Shortcuts) {
    this.#store = store;
    this.shortcuts = shortcuts;
    this.#directFolders = [...KERNEL_FOLDERS, store, privateFolder];
    this.root = new Folder(undefined, '', statusOf('/')!, '/');
    this.foldersByKey.set(this.root.status.key, this.root);
    this.originalFolders.set('/', this.root);
  }

  /** Throws `CallError` if the folder cannot be searched. */
  lookUp(folder: Folder, name: BytePath): Entry {
    if (folder.isRemoved) throw new CallError(errno.ENOENT);
    const isOwn =
      this.isOwn !== undefined && !folder.isInCopy(name) && this.isOwn(joinPath(folder.original!, name));
    const known = isOwn ? undefined : folder.subfolders.get(name);
    if (known !== undefined) return this.entryOf(known);
    const isInCopy = folder.isInCopy(name);
    const isSubstituted = folder.substitutes.has(name);
    const substitute = isInCopy ? undefined : folder.substitutes.get(name);
    const fullPath = substitute ?? joinPath(isInCopy ? folder.copy! : folder.original!, name);
    const source = this.shortcuts.shorten(fullPath);
    const isPrivate = isInCopy || isOwn || folder.isDirect;
    const isHidden =
      !isInCopy &&
      !isOwn &&
      (isSubstituted ? substitute === undefined : folder.original === '/tmp' && HIDDEN_IN_TMP.test(name));
    const status = isHidden
      ? undefined
      : isPrivate
        ? examine(source)
        : this.#examineOriginal(folder, name, source);
    const isMoved = folder.isMoved || isSubstituted;
    if (status?.kind !== 'folder')
      return { folder, name, source, status, isPrivate, isRedirected: isInCopy || isMoved || isHidden };
    // A program can learn the real path of a copy, for example from `/proc/self/maps`.
    const owner = folder.original === this.#store ? this.foldersByKey.get(status.key) : undefined;
    if (owner?.separateCopy === fullPath) return this.entryOf(owner);
    const subfolder = new Folder(folder, name, status, isInCopy ? undefined : fullPath);
    subfolder.isMoved = isMoved;
    subfolder.isDirect = isOwn || folder.isDirect || this.#directFolders.includes(fullPath);
    folder.subfolders.set(name, subfolder);
    if (!subfolder.isDirect && !isInCopy) this.originalFolders.set(subfolder.path, subfolder);
    if (!subfolder.isDirect || isMoved) this.foldersByKey.set(status.key, subfolder);
    return this.entryOf(subfolder);
  }

  entryOf(subfolder: Folder): Entry {
    const { parent = subfolder, name, status, copy, original, isDirect, isRedirected } = subfolder;
    const source = this.shortcuts.shorten(copy ?? original!);
    const isPrivate = isDirect || original === undefined;
    return { folder: parent, name, source, status, isPrivate, isRedirected, subfolder };
  }

  /** Returns whether a real path lies in a folder that holds no files of the user's. */
  isDirect(path: BytePath): boolean {
    return (
      this.isOwn?.(path) === true ||
      this.#directFolders.some((folder) => path === folder || path.startsWith(`${folder}/`))
    );
  }

  /** Shows `real`, or nothing, at `path`, which has no symbolic links. Missing folders above it appear empty. */
  substitute(path: BytePath, real: BytePath | undefined): void {
    const names = path.split('/').filter(Boolean);
    const last = names.pop()!;
    let folder = this.root;
    for (const name of names) {
      if (this.#subfolderOf(folder, name) === undefined) {
        if (real === undefined) return;
        substituteIn(folder, name, this.createEmptyFolder());
      }
      folder = this.#subfolderOf(folder, name)!;
    }
    substituteIn(folder, last, real);
  }

  createEmptyFolder(): BytePath {
    const path = `${this.#store}/empty-${this.#emptyFolders++}`;
    mkdirSync(bytesOf(path));
    return path;
  }

  unlist(path: BytePath): void {
    this.#unlisted.add(path);
  }

  /** Returns whether a name appears when the folder at `path` is listed. */
  isListed(path: BytePath, name: BytePath): boolean {
    if (path === '/tmp' && (HIDDEN_IN_TMP.test(name) || name.startsWith('.faultline'))) return false;
    return !name.startsWith(SCRATCH_PREFIX) && !this.#unlisted.has(joinPath(path, name));
  }

  #subfolderOf(folder: Folder, name: BytePath): Folder | undefined {
    const entry = this.lookUp(folder, name);
    // Another user's home, for example, cannot be searched.
    return entry.subfolder && statusOf(`${entry.source}/.`) && entry.subfolder;
  }

  #examineOriginal(folder: Folder, name: BytePath, source: BytePath): Status | undefined {
    const status = folder.seen.has(name) ? folder.seen.get(name) : examine(source);
    if (status !== undefined && !folder.seen.has(name)) this.onOriginal(status);
    if (status !== undefined && status.kind !== 'folder') this.originals.set(status.key, { folder, name });
    folder.seen.set(name, status);
    return status;
  }
}

function substituteIn(folder: Folder, name: BytePath, real: BytePath | undefined): void {
  folder.substitutes.set(name, real);
  folder.subfolders.delete(name);
  folder.seen.delete(name);
  if (real === undefined) folder.seen.set(name, undefined);
}

function examine(source: BytePath): Status | undefined {
  const status = tryStatus(source);
  if (status === -errno.ENOENT) return undefined;
  if (typeof status === 'number') throw new CallError(-status);
  return status;
}
