/**
 * The names that one node sees. A name that the node has not changed leads to a mirror of the real file, which is made when the name
 * is first used. All changes stay in memory, so no path or link can lead a write to a real file.
 */
import { lstatSync, readdirSync, readlinkSync } from 'node:fs';
import { isAbsolute, join, parse, resolve, sep } from 'node:path';
import { withRealFiles } from '../../../../../platform/node/real-files.ts';
import { MACHINE_USER } from './credentials.ts';
import { fail, unlessMissing } from './errors.ts';
import { Inode, type InodeKind } from './inode.ts';

/** Where a path leads. */
export interface Place {
  readonly folder: Inode;
  /** `.` or `..` if the path ends so. */
  readonly name: string;
  /** Undefined if the folder has no such entry. */
  readonly inode: Inode | undefined;
  /** Absolute, and without links. */
  readonly path: string;
  /** Whether the path ends with a separator. */
  readonly needsFolder: boolean;
}

/** The real times of a project's files differ between checkouts, so all of them get this one. */
const PROJECT_TIME = Date.UTC(2029, 11, 31);
const MAX_LINKS = 40;
const MAX_NAME_BYTES = 255;
const IS_WINDOWS = process.platform === 'win32';

export class FileTree {
  /** Its entries are the roots, such as `/` or `C:\`. */
  readonly top = new Inode('folder', 1, 0o755, PROJECT_TIME);
  /** Set once a name or a file differs from the real one. */
  hasChanges = false;
  readonly #onMirrored: (folder: Inode, name: string, inode: Inode) => void;
  /** A tree whose changes count as real here. */
  readonly #base: FileTree | undefined;
  /** The path of each mirrored folder, at which further entries are looked up even after a rename. */
  readonly #origins = new WeakMap<Inode, string>([[this.top, '']]);
  #lastNumber = 1;

  constructor(onMirrored: (folder: Inode, name: string, inode: Inode) => void, base?: FileTree) {
    this.#onMirrored = onMirrored;
    this.#base = base;
  }

  create(kind: InodeKind, mode: number, time: number): Inode {
    return new Inode(kind, ++this.#lastNumber, mode, time);
  }

  /**
   * With `follows`, a link at the end of the path is followed too. Fails unless the folder of the last name exists. `onSearch` gets each
   * folder in which a name is looked up, which for a relative path excludes those above `cwd`.
   */
  locate(path: string, cwd: string, follows: boolean, onSearch?: (folder: Inode) => void): Place {
    if (path === '') fail('ENOENT');

    // Windows removes `..` from the text of a path, and other systems go up from where a link has led.
    const pending = namesOf(IS_WINDOWS ? resolve(cwd, path) : isAbsolute(path) ? path : `${cwd}/${path}`);
    const trail: { readonly name: string; readonly inode: Inode }[] = [];
    const pathTo = (...last: string[]): string => join(...trail.map(({ name }) => name), ...last);
    let needsFolder = path.endsWith(sep) || path.endsWith('/');
    const firstSearch = onSearch === undefined || isAbsolute(path) ? 0 : namesOf(cwd).length;

    for (let links = 0, step = 0; ; step++) {
      const folder = trail.at(-1)?.inode ?? this.top;
      if (step >= firstSearch) onSearch?.(folder);
      const name = this.#spelling(folder, pending.shift()!);
      const isLast = pending.length === 0;
      if (name === '.' || name === '..') {
        if (name === '..' && trail.length > 1) trail.pop();
        if (isLast) return { folder, name, inode: trail.at(-1)!.inode, path: pathTo(), needsFolder };
        continue;
      }

      if (Buffer.byteLength(name) > MAX_NAME_BYTES) fail('ENAMETOOLONG');
      const inode = this.entry(folder, name);
      if (inode?.kind === 'link' && (follows || !isLast)) {
        if (++links > MAX_LINKS) fail('ELOOP');
        if (isAbsolute(inode.target)) trail.length = 0;
        needsFolder ||= isLast && inode.target.endsWith(sep);
        pending.unshift(...namesOf(inode.target));
      } else if (isLast) return { folder, name, inode, path: pathTo(name), needsFolder };
      else if (inode?.kind !== 'folder') fail(inode === undefined ? 'ENOENT' : 'ENOTDIR');
      else trail.push({ name, inode });
    }
  }

  entry(folder: Inode, name: string): Inode | undefined {
    const known = folder.entries.get(name);
    const origin = this.#origins.get(folder);
    if (known !== undefined || origin === undefined) return known ?? undefined;

    const inode = this.#mirror(origin === '' ? name : join(origin, name));
    if (inode === undefined) return undefined;
    inode.linkCount = 1;
    folder.entries.set(name, inode);
    this.#onMirrored(folder, name, inode);
    return inode;
  }

  /** Sorted, because the order of a real folder differs between machines. */
  list(folder: Inode): string[] {
    const origin = this.#origins.get(folder);
    const names = new Set(origin === undefined ? [] : this.#listOriginal(origin));
    for (const [name, inode] of folder.entries) names[inode === null ? 'delete' : 'add'](name);
    return [...names].sort();
  }

  /** Calls `visit` for each name that has been used and exists. A folder precedes its entries. */
  forEach(visit: (place: Omit<Place, 'needsFolder'> & { readonly inode: Inode }) => void): void {
    const walk = (folder: Inode, above: string): void => {
      for (const [name, inode] of folder.entries) {
        if (inode === null) continue;
        const path = above === '' ? name : join(above, name);
        visit({ folder, name, inode, path });
        walk(inode, path);
      }
    };
    walk(this.top, '');
  }

  #listOriginal(path: string): readonly string[] {
    if (this.#base?.hasChanges !== true) return real(() => readdirSync(path)) ?? [];
    const folder = this.#inBase(path);
    return folder === undefined ? [] : this.#base.list(folder);
  }

  #inBase(path: string): Inode | undefined {
    return unlessMissing(() => this.#base!.locate(path, path, false).inode);
  }

  #mirror(path: string): Inode | undefined {
    const inode = this.#base?.hasChanges === true ? this.#mirrorOfBase(path) : this.#mirrorOfReal(path);
    if (inode?.kind === 'folder') this.#origins.set(inode, path);
    return inode;
  }

  #mirrorOfBase(path: string): Inode | undefined {
    const original = this.#inBase(path);
    if (original === undefined) return undefined;

    const { kind, mode, owner, source, target } = original;
    const inode = Object.assign(this.create(kind, mode, PROJECT_TIME), { owner, source, target });
    if (kind === 'file' && source === undefined) inode.replace(Buffer.from(original.bytes));
    return inode;
  }

  #mirrorOfReal(path: string): Inode | undefined {
    const stats = real(() => lstatSync(path, { throwIfNoEntry: false }));
    if (stats === undefined) return undefined;

    const isLink = stats.isSymbolicLink();
    const kind = stats.isDirectory() ? 'folder' : stats.isFile() ? 'file' : isLink ? 'link' : 'device';
    const inode = this.create(kind, stats.mode & 0o7777, PROJECT_TIME);
    // Any other user owns all that it sees, as it does the copy of a project on other hosts. Root can become another.
    if (MACHINE_USER.uid === 0) inode.owner = { uid: stats.uid, gid: stats.gid };
    if (kind === 'file') inode.source = path;
    if (isLink) inode.target = real(() => readlinkSync(path)) ?? '.';
    return inode;
  }

  /** Windows ignores the case of names. */
  #spelling(folder: Inode, name: string): string {
    if (!IS_WINDOWS || folder.entries.has(name)) return name;
    const lower = name.toLowerCase();
    return [...folder.entries.keys()].find((other) => other.toLowerCase() === lower) ?? name;
  }
}

/** The first name of an absolute path is its root. */
function namesOf(path: string): string[] {
  const { root } = parse(path);
  const names = path.slice(root.length).split(IS_WINDOWS ? /[\\/]/ : '/');
  return [root, ...names].filter((name) => name !== '');
}

function real<T>(read: () => T): T | undefined {
  try {
    return withRealFiles(read);
  } catch (error) {
    const { code = 'EIO' } = error as NodeJS.ErrnoException;
    return code === 'ENOENT' || code === 'ENOTDIR' ? undefined : fail(code);
  }
}
