/** The file functions of WASI preview 1, as far as Go's `os` package uses them. */
import { posix } from 'node:path';
import { MemoryFile, type FileSystemEntry, type FileSystem } from './file-system.ts';
import type { GuestMemory } from './guest-memory.ts';

const ERRNO = { ok: 0, badf: 8, exist: 20, inval: 28, isdir: 31, noent: 44, notdir: 54, notempty: 55 };
const FILETYPE = { character: 2, directory: 3, regular: 4 };
const OPEN_FLAGS = { create: 1, directory: 2, exclusive: 4, truncate: 8 };
const APPEND_FLAG = 1;
const WRITE_RIGHT = 1n << 6n;
/** Descriptors 0 to 2 are the standard streams. */
const ROOT_FD = 3;

interface OpenFile {
  readonly path: string;
  readonly entry: FileSystemEntry;
  readonly appends: boolean;
  position: number;
}

export type WasiCalls = { readonly [name: string]: (...args: never[]) => number };

/** `print` receives what the guest writes to stdout and stderr. */
export function fileCalls(memory: GuestMemory, files: FileSystem, print: (bytes: Buffer) => void): WasiCalls {
  const open = new Map<number, OpenFile>([
    [ROOT_FD, { path: '/', entry: 'directory', appends: false, position: 0 }],
  ]);
  let nextFd = ROOT_FD + 1;

  const pathAt = (fd: number, address: number, length: number): string =>
    posix.resolve(open.get(fd)?.path ?? '/', memory.bytes(address, length).toString());
  const typeOf = (entry: FileSystemEntry | undefined): number =>
    entry === undefined ? FILETYPE.character : entry === 'directory' ? FILETYPE.directory : FILETYPE.regular;
  const stat = (entry: FileSystemEntry | undefined, address: number): number => {
    memory.bytes(address, 64).fill(0).writeUInt8(typeOf(entry), 16);
    return memory.storeResult64(address + 32, entry instanceof MemoryFile ? entry.size : 0);
  };
  const withFile = (fd: number, use: (file: MemoryFile, handle: OpenFile) => number): number => {
    const handle = open.get(fd);
    if (handle === undefined) return ERRNO.badf;
    return handle.entry === 'directory' ? ERRNO.isdir : use(handle.entry, handle);
  };
  const read = (fd: number, vector: number, offset: bigint | undefined, result: number): number =>
    withFile(fd, (file, handle) => {
      const length = file.content
        .subarray(Number(offset ?? handle.position))
        .copy(memory.iovecBuffer(vector));
      if (offset === undefined) handle.position += length;
      return memory.storeResult32(result, length);
    });
  const write = (fd: number, vector: number, offset: bigint | undefined, result: number): number =>
    withFile(fd, (file, handle) => {
      const bytes = memory.iovecBuffer(vector);
      const start = Number(offset ?? (handle.appends ? file.size : handle.position));
      if (handle.path !== '/dev/null') file.write(bytes, start);
      if (offset === undefined) handle.position = start + bytes.length;
      return memory.storeResult32(result, bytes.length);
    });
  const create = (path: string, entry: FileSystemEntry): number => {
    if (files.get(posix.dirname(path)) !== 'directory') return ERRNO.noent;
    files.set(path, entry);
    return ERRNO.ok;
  };
  const remove = (path: string, isDirectory: boolean): number => {
    const entry = files.get(path);
    if (entry === undefined) return ERRNO.noent;
    if ((entry === 'directory') !== isDirectory) return isDirectory ? ERRNO.notdir : ERRNO.isdir;
    if (isDirectory && files.list(path).length > 0) return ERRNO.notempty;
    files.set(path, undefined);
    return ERRNO.ok;
  };

  return {
    fd_prestat_get: (fd: number, result: number) =>
      fd === ROOT_FD ? memory.storeResult64(result, 1n << 32n) : ERRNO.badf, // a WASI `prestat` struct: a directory with a one-byte name
    fd_prestat_dir_name: (_: number, result: number) => (memory.bytes(result, 1).write('/'), ERRNO.ok),
    fd_fdstat_get(fd: number, result: number) {
      memory
        .bytes(result, 24)
        .fill(0)
        .writeUInt8(typeOf(open.get(fd)?.entry));
      return ERRNO.ok;
    },
    fd_filestat_get: (fd: number, result: number) => stat(open.get(fd)?.entry, result),
    fd_filestat_set_size: (fd: number, size: bigint) =>
      withFile(fd, (file) => (file.resize(Number(size)), ERRNO.ok)),
    fd_sync: () => ERRNO.ok,
    fd_close: (fd: number) => (open.delete(fd), ERRNO.ok),
    fd_read: (fd: number, vector: number, _: number, result: number) =>
      fd === 0 ? memory.storeResult32(result, 0) : read(fd, vector, undefined, result),
    fd_pread: (fd: number, vector: number, _: number, offset: bigint, result: number) =>
      read(fd, vector, offset, result),
    fd_write(fd: number, vector: number, _: number, result: number) {
      if (fd !== 1 && fd !== 2) return write(fd, vector, undefined, result);
      const bytes = memory.iovecBuffer(vector);
      print(bytes);
      return memory.storeResult32(result, bytes.length);
    },
    fd_pwrite: (fd: number, vector: number, _: number, offset: bigint, result: number) =>
      write(fd, vector, offset, result),
    fd_seek(fd: number, offset: bigint, whence: number, result: number) {
      const handle = open.get(fd);
      if (handle === undefined) return ERRNO.badf;
      const size = handle.entry === 'directory' ? 0 : handle.entry.size;
      const position = ([0, handle.position, size][whence] ?? NaN) + Number(offset);
      return position >= 0 ? memory.storeResult64(result, (handle.position = position)) : ERRNO.inval;
    },
    fd_readdir(fd: number, buffer: number, length: number, cookie: bigint, result: number) {
      const handle = open.get(fd);
      if (handle?.entry !== 'directory') return ERRNO.notdir;
      const entries = files.list(handle.path).map((name, index) => {
        const header = Buffer.alloc(24);
        header.writeUInt32LE(index + 1, 0); // the cookie (position) of the next entry
        header.writeUInt32LE(index + 1, 8); // the inode number
        header.writeUInt32LE(Buffer.byteLength(name), 16);
        return Buffer.concat([header, Buffer.from(name)]);
      });
      return memory.storeResult32(
        result,
        Buffer.concat(entries.slice(Number(cookie))).copy(memory.bytes(buffer, length)),
      );
    },
    path_open(...args: [number, number, number, number, number, bigint, bigint, number, number]) {
      const [fd, , address, length, flags, rights, , fdFlags, result] = args;
      const path = pathAt(fd, address, length);
      const existing = files.get(path);
      if (existing === undefined && !(flags & OPEN_FLAGS.create)) return ERRNO.noent;
      if (existing !== undefined && flags & OPEN_FLAGS.exclusive) return ERRNO.exist;
      const entry = existing ?? new MemoryFile();
      if (entry !== 'directory') {
        if (flags & OPEN_FLAGS.directory) return ERRNO.notdir;
        if (flags & OPEN_FLAGS.truncate) entry.resize(0);
        if (existing === undefined && create(path, entry) !== ERRNO.ok) return ERRNO.noent;
        if (rights & WRITE_RIGHT) files.set(path, entry);
      }
      open.set(nextFd, { path, entry, appends: (fdFlags & APPEND_FLAG) !== 0, position: 0 });
      return memory.storeResult32(result, nextFd++);
    },
    path_filestat_get(fd: number, _: number, address: number, length: number, result: number) {
      const entry = files.get(pathAt(fd, address, length));
      return entry === undefined ? ERRNO.noent : stat(entry, result);
    },
    path_create_directory(fd: number, address: number, length: number) {
      const path = pathAt(fd, address, length);
      return files.get(path) === undefined ? create(path, 'directory') : ERRNO.exist;
    },
    path_unlink_file: (fd: number, address: number, length: number) =>
      remove(pathAt(fd, address, length), false),
    path_remove_directory: (fd: number, address: number, length: number) =>
      remove(pathAt(fd, address, length), true),
    path_rename(
      fd: number,
      address: number,
      length: number,
      toFd: number,
      toAddress: number,
      toLength: number,
    ) {
      const from = pathAt(fd, address, length);
      const to = pathAt(toFd, toAddress, toLength);
      if (files.get(from) === undefined || files.get(posix.dirname(to)) !== 'directory') return ERRNO.noent;
      files.move(from, to);
      return ERRNO.ok;
    },
  };
}
