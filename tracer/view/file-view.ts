/** A command's copy-on-write view of the machine's files. Resolves paths as the kernel would. See README.md. */
import { realpathSync } from 'node:fs';
import { toBytePath, type BytePath, type ViewOptions } from '../client/files/protocol.ts';
import { CallError, errno } from '../kernel/libc.ts';
import type { FileStatus } from '../world/files/file-status.ts';
import type { ProcessIds } from '../world/process-ids.ts';
import type { Thread } from '../world/thread.ts';
import { Copies } from './copies.ts';
import { joinPath, type Entry, type Folder } from './folder.ts';
import { AT_FDCWD, linkTargetOf, statusOf } from './native.ts';
import { Shortcuts } from './shortcuts.ts';
import { Tree } from './tree.ts';

const MAX_LINKS = 40;
/** The links below these folders lead to a process's open files, whatever their text says. */
const PROCESS_FOLDER = /^\/proc\/\d+(\/|$)/;
const FOLDER_OF_IDS = /^\/proc(\/\d+\/task)?$/;

export interface Resolved extends Entry {
  /** Set if the path ends with `.` or `..`, or is `/`. Such a name cannot be created, removed or renamed. */
  readonly dots?: string | undefined;
}

/** What a descriptor refers to. `lost` is a file of the user's that no longer has a name in the view. */
export type OpenFile = Entry | 'private' | 'lost';

/** Carries the state of one resolution. */
interface Walk {
  readonly thread: Thread | undefined;
  isRedirected: boolean;
  links: number;
}

/** A path cannot be resolved. Unless `isRedirected`, the kernel would fail in the same way. */
export class PathError extends CallError {
  readonly isRedirected: boolean;

  constructor(error: number, isRedirected: boolean) {
    super(error);
    this.isRedirected = isRedirected;
  }
}

/** The parts of the `World` that a view needs. */
interface Machine {
  readonly folder: string;
  readonly fileStatus: FileStatus;
  readonly threads: { readonly ids: ProcessIds };
}

export class FileView {
  readonly store: BytePath;
  readonly tree: Tree;
  readonly copies: Copies;
  /** The names to which local sockets are really bound, and those that the command chose. */
  readonly socketNames = new Map<BytePath, BytePath>();
  /** Applies the mounts that are not part of `tree` to an absolute path. */
  locate: (thread: Thread, path: BytePath) => BytePath = (_, path) => path;
  readonly #fileStatus: FileStatus;
  readonly #ids: ProcessIds;
  readonly #outputKey: string | undefined;

  /** `output` is the file that the command inherits. */
  constructor(store: string, output: string, { folder, fileStatus, threads }: Machine) {
    const ownFolder = toBytePath(realpathSync(folder));
    this.store = toBytePath(store);
    this.tree = new Tree(this.store, ownFolder, new Shortcuts(ownFolder));
    this.copies = new Copies(this.store, this.tree, fileStatus);
    this.#outputKey = statusOf(toBytePath(output))?.key;
    this.#fileStatus = fileStatus;
    this.#ids = threads.ids;
  }

  backdate(times: NonNullable<ViewOptions['times']>): void {
    for (const [path, modified] of times) this.#fileStatus.backdate(this.find(path, false)?.status, modified);
  }

  /** Resolves an absolute path for the tracer. Returns undefined if that fails. */
  find(path: BytePath, follows = true): Resolved | undefined {
    try {
      return this.#walk(this.tree.root, path, follows, { thread: undefined, isRedirected: false, links: 0 });
    } catch (error) {
      if (error instanceof CallError) return undefined;
      throw error;
    }
  }

  /** Resolves `path` from the folder `fd`. A link in its last part is followed if `follows`. Throws `PathError`. */
  resolve(thread: Thread, fd: number, path: BytePath, follows: boolean): Resolved {
    const walk = { thread, isRedirected: false, links: 0 };
    try {
      if (path.startsWith('/')) return this.#walk(this.tree.root, this.locate(thread, path), follows, walk);
      return this.#walk(this.#startOf(linkOfDescriptor(thread, fd), walk), path, follows, walk);
    } catch (error) {
      throw error instanceof CallError ? new PathError(-error.result, walk.isRedirected) : error;
    }
  }

  /** Returns the folder to which a link in `/proc` leads. */
  folderBehind(link: BytePath, status = statusOf(link, true)): Folder | undefined {
    if (status?.kind !== 'folder') return undefined;
    const known = this.tree.foldersByKey.get(status.key);
    const path = known === undefined ? linkTargetOf(link) : undefined;
    return path?.startsWith('/') === true ? this.find(path)?.subfolder : known;
  }

  /** Returns the file to which a link in `/proc` leads. */
  fileBehind(link: BytePath): OpenFile {
    const status = statusOf(link, true);
    if (status === undefined || status.key === this.#outputKey) return 'private';
    if (status.kind === 'folder') {
      const folder = this.folderBehind(link, status);
      return folder === undefined || folder.isRemoved ? 'lost' : this.tree.entryOf(folder);
    }
    if (this.copies.identities.has(status.key)) return 'private';
    const copy = this.copies.byOriginal.get(status.key);
    const place = copy ?? this.tree.originals.get(status.key);
    if (place !== undefined) {
      const entry = place.folder.isRemoved ? undefined : this.lookUp(place.folder, place.name);
      return entry !== undefined && entry.status?.key === (copy ?? status).key ? entry : 'lost';
    }
    const path = linkTargetOf(link) ?? '/';
    return status.links === 0 || !path.startsWith('/') || this.tree.isDirect(path) ? 'private' : 'lost';
  }

  /** Returns the text that a link in `/proc` has for the command, if the kernel has another. */
  shownTargetOf(link: BytePath): BytePath | undefined {
    const status = statusOf(link, true);
    const target = linkTargetOf(link) ?? '';
    const folder = status?.kind === 'folder' ? this.tree.foldersByKey.get(status.key) : undefined;
    if (folder !== undefined) return folder.path + (folder.isRemoved ? ' (deleted)' : '');
    const place = this.tree.originals.get(status?.key ?? '');
    if (place !== undefined && !target.startsWith(`${this.store}/`)) {
      const isMoved = place.folder.isMoved || place.folder.substitutes.has(place.name);
      return isMoved ? joinPath(place.folder.path, place.name) : undefined;
    }
    return this.shownPathOf(target);
  }

  /** Returns the path that the command knows for a real one in the store. */
  shownPathOf(real: BytePath): BytePath | undefined {
    if (!real.startsWith(`${this.store}/`)) return undefined;
    const [name, ...rest] = real.slice(this.store.length + 1).split('/');
    const owner = this.tree.foldersByKey.get(statusOf(`${this.store}/${name!}`)?.key ?? '');
    return owner && rest.reduce(joinPath, owner.path);
  }

  /** Like `Tree.lookUp`, but all hard links to a file lead to its copy. */
  lookUp(folder: Folder, name: BytePath): Entry {
    const entry = this.tree.lookUp(folder, name);
    const isCopied =
      !entry.isPrivate && this.copies.byOriginal.get(entry.status?.key ?? '')?.spare !== undefined;
    return isCopied ? this.copies.claim(entry, 'contents') : entry;
  }

  #startOf(link: BytePath, walk: Walk): Folder {
    const status = statusOf(link, true);
    if (status === undefined) throw new CallError(errno.EBADF);
    if (status.kind !== 'folder') throw new CallError(errno.ENOTDIR);
    const folder = this.folderBehind(link, status);
    if (folder === undefined) throw new CallError(errno.ENOENT);
    walk.isRedirected ||= folder.isRedirected;
    return folder;
  }

  #walk(start: Folder, path: BytePath, follows: boolean, walk: Walk): Resolved {
    const pending = path.split('/').filter(Boolean).reverse();
    let folder: Folder = start;
    let dots: string | undefined = '.';
    for (let name; (name = pending.pop()) !== undefined;) {
      dots = name === '.' || name === '..' ? name : undefined;
      if (name === '..') folder = folder.parent ?? folder;
      if (dots !== undefined) continue;
      const isLast = pending.length === 0;
      const isId =
        folder.isDirect && walk.thread && FOLDER_OF_IDS.test(folder.original!) && /^\d+$/.test(name);
      let entry = this.lookUp(folder, isId ? String(this.#ids.real(Number(name))) : name);
      walk.isRedirected ||= entry.isRedirected && !leadsThroughOriginal(folder, entry);
      if (entry.status?.kind === 'link' && (follows || !isLast)) {
        if (++walk.links > MAX_LINKS) throw new CallError(errno.ELOOP);
        if (folder.isDirect && PROCESS_FOLDER.test(folder.original!)) {
          entry = this.#jump(entry);
          walk.isRedirected ||= entry.isRedirected;
        } else {
          const target = targetOf(entry, walk);
          if (target.startsWith('/')) folder = this.tree.root;
          pending.push(...target.split('/').filter(Boolean).reverse());
          continue;
        }
      }
      if (entry.subfolder !== undefined) folder = entry.subfolder;
      else if (isLast) return { ...entry, isRedirected: walk.isRedirected };
      else throw new CallError(entry.status === undefined ? errno.ENOENT : errno.ENOTDIR);
    }
    return { ...this.tree.entryOf(folder), isRedirected: walk.isRedirected || folder.isRedirected, dots };
  }

  /** Follows a link to a process's open file. */
  #jump(link: Entry): Entry {
    const file = this.fileBehind(link.source);
    if (typeof file === 'object') return file;
    return { ...link, status: statusOf(link.source, true), isPrivate: file === 'private' };
  }
}

export const linkOfDescriptor = ({ tid }: Thread, fd: number): BytePath =>
  fd === AT_FDCWD ? `/proc/${tid}/cwd` : `/proc/${tid}/fd/${fd}`;

/** Returns whether the kernel can pass through a folder's original, although the folder also has a copy. */
function leadsThroughOriginal(parent: Folder, { subfolder }: Entry): boolean {
  return subfolder?.parent === parent && subfolder.original !== undefined && !subfolder.isMoved;
}

function targetOf({ folder, name, source }: Entry, { thread }: Walk): BytePath {
  if (folder.original === '/proc' && thread !== undefined) {
    if (name === 'self') return String(thread.process.id);
    if (name === 'thread-self') return `${thread.process.id}/task/${thread.id}`;
  }
  const target = linkTargetOf(source);
  if (target === undefined) throw new CallError(errno.ENOENT);
  return target;
}
