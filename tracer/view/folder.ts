/** A folder as the command sees it: the user's original, overlaid with a copy that holds what has changed. */
import type { BytePath } from '../client/files/protocol.ts';
import type { ListedEntry, Status } from './native.ts';

export const joinPath = (folder: BytePath, name: BytePath): BytePath =>
  folder === '/' ? `/${name}` : `${folder}/${name}`;

/** The result of looking up a name. */
export interface Entry {
  readonly folder: Folder;
  readonly name: BytePath;
  /** Where the file really is, or would be. */
  readonly source: BytePath;
  /** Undefined if there is no such file. */
  readonly status: Status | undefined;
  /** Whether the command may change `source`: it is in the store, or it is no file of the user's. */
  readonly isPrivate: boolean;
  /** Whether the kernel would find something else under this name. */
  readonly isRedirected: boolean;
  /** Set if the file is a folder. */
  readonly subfolder?: Folder | undefined;
}

export class Folder {
  parent: Folder | undefined;
  name: BytePath;
  /** The status of the real folder when it was first seen. */
  readonly status: Status;
  /** The user's folder that shows through. Undefined if the copy holds everything. */
  original: BytePath | undefined;
  /** The copy of a folder that has an original. Any other folder lies in the copy of its parent. */
  separateCopy: BytePath | undefined;
  /** Whether the command works on the real folder, as in `/proc`. */
  isDirect = false;
  /** Whether the original is at another path. */
  isMoved = false;
  isRemoved = false;
  readonly subfolders = new Map<BytePath, Folder>();
  /** The names that are looked up in the copy. One that is missing there has been removed. */
  readonly claimed = new Set<BytePath>();
  /** What lookups have found in the original. */
  readonly seen = new Map<BytePath, Status | undefined>();
  readonly substitutes = new Map<BytePath, BytePath | undefined>();
  /** The entries of the original, once the folder has been listed. */
  originalEntries: ReadonlyMap<BytePath, ListedEntry> | undefined;

  constructor(parent: Folder | undefined, name: BytePath, status: Status, original: BytePath | undefined) {
    this.parent = parent;
    this.name = name;
    this.status = status;
    this.original = original;
  }

  /** The path that the command knows. */
  get path(): BytePath {
    return this.parent === undefined ? '/' : joinPath(this.parent.path, this.name);
  }

  get copy(): BytePath | undefined {
    return this.original === undefined ? `${this.parent!.copy!}/${this.name}` : this.separateCopy;
  }

  /** Whether the kernel may resolve a path that starts here differently from the view. */
  get isRedirected(): boolean {
    return this.isMoved || this.original === undefined || this.separateCopy !== undefined;
  }

  isInCopy(name: BytePath): boolean {
    return this.original === undefined || this.claimed.has(name);
  }
}
