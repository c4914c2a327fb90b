/** The system calls on files, for one incarnation of a node: its descriptors, its user and its working directory. The rules are those of Linux. */
import { constants } from 'node:fs';
import { devNull } from 'node:os';
import { sep } from 'node:path';
import { Credentials } from './credentials.ts';
import { fail, systemCall } from './errors.ts';
import type { Inode, InodeKind } from './inode.ts';
import type { Place } from './tree.ts';
import type { Volume } from './volume.ts';

const { O_APPEND, O_CREAT, O_DIRECTORY, O_DSYNC, O_EXCL, O_NOFOLLOW, O_RDWR, O_SYNC, O_TRUNC, O_WRONLY } =
  constants;
type Device = 'null' | 'output' | 'random';
const DEVICES: ReadonlyMap<string, Device> = new Map([
  [devNull, 'null'],
  ['/dev/stdout', 'output'],
  ['/dev/stderr', 'output'],
  ['/dev/random', 'random'],
  ['/dev/urandom', 'random'],
]);
const MAX_OPEN_FILES = 65_536;
/** What one read of a random device returns at most, as in older versions of Linux. */
const MAX_RANDOM_BYTES = 2 ** 25 - 1;

/** What the calls need from the node that makes them. */
export interface FileUser {
  /** In ms since 1970. */
  date(): number;
  random(): number;
  print(text: string): void;
  /** Runs the next step of an asynchronous call. `isSync` is true if that step waits for the disk. */
  later(step: () => void, isSync: boolean): void;
  refuse(apiName: string): never;
}

interface OpenFile {
  readonly inode: Inode;
  readonly path: string;
  readonly flags: number;
  readonly device?: Device | undefined;
  position: number;
  /** The contents of a mirrored file, so that each read need not fetch them all. */
  mirrored?: Buffer;
}

export class FileCalls {
  readonly volume: Volume;
  readonly user: FileUser;
  readonly credentials = new Credentials();
  cwd = process.cwd();
  umask = 0o022;
  /** Has the stack of the asynchronous call whose step is running, if the volume asks for that. */
  caller: Error | undefined;
  /** Set when the node has ended. The rest of its turn still runs, and must change nothing. */
  isOver = false;
  readonly #openFiles = new Map<number, OpenFile>();
  readonly #firstDescriptor: number;

  constructor(volume: Volume, user: FileUser, firstDescriptor = 20) {
    this.volume = volume;
    this.user = user;
    this.#firstDescriptor = firstDescriptor;
    for (const descriptor of [0, 1, 2]) {
      const file = this.#device(descriptor === 0 ? 'null' : 'output', O_RDWR);
      this.#openFiles.set(descriptor, file);
    }
  }

  /** Returns the inode at a path, or that of a descriptor. `syscall` names the call in an error. */
  inodeOf(file: string | number, syscall: string, follows = true): Inode {
    if (typeof file === 'number') return systemCall(syscall, [], () => this.#opened(file).inode);
    return systemCall(syscall, [file], () => this.#existing(file, follows).inode);
  }

  realPath(path: string, syscall = 'realpath'): string {
    return systemCall(syscall, [path], () => this.#existing(path, true).path);
  }

  open(path: string, flags: number, mode = 0o666): number {
    const file = systemCall('open', [path], (): OpenFile => {
      if (this.#openFiles.size >= MAX_OPEN_FILES) fail('EMFILE');
      const device = DEVICES.get(path);
      return device === undefined ? this.#openPath(path, flags, mode) : this.#device(device, flags);
    });

    let descriptor = this.#firstDescriptor;
    while (this.#openFiles.has(descriptor)) descriptor++;
    this.#openFiles.set(descriptor, file);
    return descriptor;
  }

  close(descriptor: number): void {
    systemCall('close', [], () => this.#openFiles.delete(descriptor) || fail('EBADF'));
  }

  /** Without `position`, reads at the descriptor's own, and advances it. The result is valid until the next change. */
  read(descriptor: number, length: number, position?: number): Buffer {
    return systemCall('read', [], () => {
      const file = this.#opened(descriptor);
      const { inode } = file;
      if (file.flags & O_WRONLY) fail('EBADF');
      if (inode.kind === 'folder') fail('EISDIR');
      if (file.device === 'random')
        return Buffer.from(
          new Uint8Array(Math.min(length, MAX_RANDOM_BYTES)).map(() => this.user.random() * 256),
        );
      if (inode.source !== undefined) this.volume.existingData.noteRead(file.path);

      const all =
        inode.source === undefined || inode.isDatabase ? inode.bytes : (file.mirrored ??= inode.bytes);
      const start = position ?? file.position;
      const bytes = all.subarray(start, start + length);
      if (position === undefined) file.position += bytes.length;
      return bytes;
    });
  }

  write(descriptor: number, bytes: Uint8Array, position?: number): number {
    return systemCall('write', [], () => {
      const file = this.#opened(descriptor);
      const { inode, path, flags, device } = file;
      if (!isWritable(flags)) fail('EBADF');
      if (device === 'output') this.user.print(Buffer.from(bytes).toString());
      if (device !== undefined || bytes.length === 0) return bytes.length;

      const offset = flags & O_APPEND ? inode.size : (position ?? file.position);
      this.#changing().write(inode, path, bytes, offset, this.user.date());
      if (position === undefined) file.position = offset + bytes.length;
      if (flags & (O_SYNC | O_DSYNC)) this.volume.sync(inode, path, (flags & O_SYNC) !== O_SYNC);
      return bytes.length;
    });
  }

  truncate(descriptor: number, size: number): void {
    systemCall('ftruncate', [], () => {
      const { inode, path, flags } = this.#opened(descriptor);
      if (!isWritable(flags) || inode.kind !== 'file') fail('EINVAL');
      this.#changing().resize(inode, path, size, this.user.date());
    });
  }

  sync(descriptor: number, isDataOnly = false): void {
    systemCall(isDataOnly ? 'fdatasync' : 'fsync', [], () => {
      const { inode, path, device } = this.#opened(descriptor);
      if (device === undefined) this.#changing().sync(inode, path, isDataOnly);
    });
  }

  access(path: string, mode: number): void {
    systemCall('access', [path], () => this.credentials.checkAccess(this.#existing(path, true).inode, mode));
  }

  list(path: string, syscall = 'scandir'): readonly (readonly [name: string, inode: Inode])[] {
    return systemCall(syscall, [path], () => {
      const { tree } = this.volume;
      const { inode: folder } = this.#existing(path, true);
      if (folder.kind !== 'folder') fail('ENOTDIR');
      this.credentials.checkFolder(folder, 'list');
      return tree.list(folder).flatMap((name) => {
        const inode = tree.entry(folder, name);
        return inode === undefined ? [] : [[name, inode] as const];
      });
    });
  }

  makeFolder(path: string, mode = 0o777, syscall = 'mkdir'): void {
    systemCall(syscall, [path], () => this.#create(this.#vacant(path, true), 'folder', mode));
  }

  makeSymbolicLink(target: string, path: string): void {
    systemCall('symlink', [target, path], () => {
      if (target === '') fail('ENOENT');
      const place = this.#vacant(path, false);
      const inode = Object.assign(this.#newInode('link', 0o777), { target });
      this.#changing(place).link(place, inode, this.user.date());
    });
  }

  link(existing: string, path: string): void {
    systemCall('link', [existing, path], () => {
      const { inode } = this.#existing(existing, false);
      const place = this.#vacant(path, false);
      if (inode.kind === 'folder') fail('EPERM');
      this.#changing(place).link(place, inode, this.user.date());
    });
  }

  unlink(path: string): void {
    systemCall('unlink', [path], () => {
      const place = this.#locate(path, false);
      const { inode = fail('ENOENT') } = place;
      if (inode.kind === 'folder') fail('EISDIR');
      if (place.needsFolder) fail('ENOTDIR');
      this.#changing(place).unlink(place, inode, this.user.date());
    });
  }

  removeFolder(path: string): void {
    systemCall('rmdir', [path], () => {
      const place = this.#locate(path, false);
      const { inode = fail('ENOENT'), name } = place;
      if (name === '.') fail('EINVAL');
      if (inode.kind !== 'folder') fail('ENOTDIR');
      if (name === '..' || this.volume.tree.list(inode).length > 0) fail('ENOTEMPTY');
      this.#changing(place).unlink(place, inode, this.user.date());
    });
  }

  rename(fromPath: string, toPath: string): void {
    systemCall('rename', [fromPath, toPath], () => {
      const from = this.#locate(fromPath, false);
      const to = this.#locate(toPath, false);
      if ([from.name, to.name].some((name) => name === '.' || name === '..')) fail('EBUSY');
      const { inode = fail('ENOENT') } = from;
      const isFolder = inode.kind === 'folder';
      if (to.path.startsWith(from.path + sep)) fail('EINVAL');
      if (from.path.startsWith(to.path + sep)) fail('ENOTEMPTY');
      if (!isFolder && (from.needsFolder || to.needsFolder)) fail('ENOTDIR');
      if (to.inode === inode) return;

      if (to.inode !== undefined && isFolder !== (to.inode.kind === 'folder'))
        fail(isFolder ? 'ENOTDIR' : 'EISDIR');
      if (isFolder && to.inode !== undefined && this.volume.tree.list(to.inode).length > 0) fail('ENOTEMPTY');
      this.#changing(from, to).rename(from, to, inode, this.user.date());
    });
  }

  setMode(inode: Inode, mode: number): void {
    systemCall('chmod', [], () => {
      this.credentials.checkOwnership(inode);
      this.#changing().setMode(inode, mode & 0o7777, this.user.date());
    });
  }

  /** An ID of -1 stays as it is. The change is durable at once. */
  setOwner(inode: Inode, uid: number, gid: number): void {
    systemCall('chown', [], () => {
      const owner = { uid: uid === -1 ? inode.owner.uid : uid, gid: gid === -1 ? inode.owner.gid : gid };
      this.credentials.checkOwnership(inode, owner);
      if (this.isOver) fail('EIO');
      inode.owner = owner;
    });
  }

  changeFolder(path: string): void {
    this.cwd = systemCall('chdir', [this.cwd, path], () => {
      const place = this.#existing(path, true);
      if (place.inode.kind !== 'folder') fail('ENOTDIR');
      this.credentials.checkFolder(place.inode, 'search');
      return place.path;
    });
  }

  #openPath(path: string, flags: number, mode: number): OpenFile {
    const isExclusive = Boolean(flags & O_CREAT && flags & O_EXCL);
    const place = this.#locate(path, !isExclusive && !(flags & O_NOFOLLOW));
    const { inode } = place;
    const opened = (found: Inode): OpenFile => ({ inode: found, path: place.path, flags, position: 0 });
    if (flags & O_CREAT && place.needsFolder) fail('EISDIR');
    if (inode === undefined)
      return opened(flags & O_CREAT ? this.#create(place, 'file', mode) : fail('ENOENT'));

    if (isExclusive) fail('EEXIST');
    if (inode.kind === 'link') fail('ELOOP');
    if (inode.kind === 'device') this.user.refuse(`the device ${path}`);
    if (inode.kind === 'folder' && (isWritable(flags) || flags & O_CREAT)) fail('EISDIR');
    if (inode.kind !== 'folder' && (place.needsFolder || flags & O_DIRECTORY)) fail('ENOTDIR');
    this.credentials.checkAccess(
      inode,
      (flags & O_WRONLY ? 0 : constants.R_OK) | (isWritable(flags) ? constants.W_OK : 0),
    );

    if (flags & O_TRUNC && inode.kind === 'file')
      this.#changing().resize(inode, place.path, 0, this.user.date());
    return opened(inode);
  }

  #device(device: Device, flags: number): OpenFile {
    return { inode: this.volume.tree.create('device', 0o666, 0), path: '', flags, device, position: 0 };
  }

  #create(place: Place, kind: InodeKind, mode: number): Inode {
    const inode = this.#newInode(kind, mode & 0o7777 & ~this.umask);
    this.#changing(place).link(place, inode, this.user.date());
    return inode;
  }

  #newInode(kind: InodeKind, mode: number): Inode {
    const inode = this.volume.tree.create(kind, mode, this.user.date());
    return Object.assign(inode, { owner: { ...this.credentials.effective } });
  }

  /** Returns the volume for a change that adds or removes the entries `places`, if their folders permit that. */
  #changing(...places: readonly Place[]): Volume {
    for (const { folder } of places) this.credentials.checkFolder(folder, 'change');
    return this.isOver ? fail('EIO') : this.volume;
  }

  #opened(descriptor: number): OpenFile {
    return this.#openFiles.get(descriptor) ?? fail('EBADF');
  }

  #locate(path: string, follows: boolean): Place {
    const place = this.volume.tree.locate(path, this.cwd, follows, (folder) =>
      this.credentials.checkFolder(folder, 'search'),
    );
    this.volume.hasMissedFile ||= place.inode === undefined;
    return place;
  }

  #existing(path: string, follows: boolean): Place & { readonly inode: Inode } {
    const place = this.#locate(path, follows || path.endsWith('/'));
    const { inode = fail('ENOENT') } = place;
    return place.needsFolder && inode.kind !== 'folder' ? fail('ENOTDIR') : { ...place, inode };
  }

  #vacant(path: string, isForFolder: boolean): Place {
    const place = this.#locate(path, false);
    if (place.inode !== undefined) fail('EEXIST');
    return place.needsFolder && !isForFolder ? fail('ENOENT') : place;
  }
}

const isWritable = (flags: number): boolean => Boolean(flags & (O_WRONLY | O_RDWR));
