/** The functions of `node:fs` on files and descriptors, as steps (`steps.ts`). Those on whole folders are in `folders.ts`. */
import { constants } from 'node:fs';
import { resolve } from 'node:path';
import { bytesOf } from '../globals/bytes-of.ts';
import {
  dataOf,
  descriptorOf,
  encoded,
  flagsOf,
  integerOf,
  modeOf,
  optionsOf,
  pathOf,
  positionOf,
  rangeOf,
  throwIfAborted,
  timeOf,
  type Options,
} from './arguments.ts';
import type { FileCalls } from './calls.ts';
import { systemError, unlessMissing, wrongType } from './errors.ts';
import {
  copy,
  copyFile,
  list,
  makeFolder,
  makeTemporaryFolder,
  openFolder,
  remove,
  removeFolder,
  temporaryName,
} from './folders.ts';
import type { Inode } from './inode.ts';
import { statsOf } from './stats.ts';
import type { Steps } from './steps.ts';

// eslint-disable-next-line @typescript-eslint/no-explicit-any -- each function checks its own arguments
export type FileFunction = (files: FileCalls, ...args: any[]) => Steps;

/** Node.js writes a larger file in several calls, if it does so asynchronously. */
const WRITE_BYTES = 512 * 1024;
const FILE_SYSTEM = {
  type: 0xef53,
  bsize: 4096,
  frsize: 4096,
  blocks: 2 ** 24,
  bfree: 2 ** 23,
  bavail: 2 ** 23,
  files: 2 ** 22,
  ffree: 2 ** 21,
};

/** Makes a function of one step. `prepare` checks the arguments, and returns that step. */
function oneStep(
  prepare: (...args: Parameters<FileFunction>) => () => unknown,
  cause?: 'sync',
): FileFunction {
  return function* (...args) {
    const step = prepare(...args);
    yield cause;
    return step();
  };
}

/** Makes a function whose first argument is a path. */
function onPath(
  run: (files: FileCalls, path: string, ...args: Parameters<FileFunction>[1][]) => unknown,
): FileFunction {
  return oneStep((files, path, ...rest) => run.bind(null, files, pathOf(path), ...rest));
}

function onDescriptor(
  run: (files: FileCalls, descriptor: number, ...args: Parameters<FileFunction>[1][]) => unknown,
  cause?: 'sync',
): FileFunction {
  return oneStep(
    (files, descriptor, ...rest) => run.bind(null, files, descriptorOf(descriptor), ...rest),
    cause,
  );
}

/** Makes a function such as `chmod`, with its forms `lchmod` for a link and `fchmod` for a descriptor. */
function onInode(
  name: string,
  run: (files: FileCalls, inode: Inode, ...args: unknown[]) => unknown,
): { readonly [name: string]: FileFunction } {
  return {
    [name]: onPath((files, path, ...rest) => run(files, files.inodeOf(path, name), ...rest)),
    [`l${name}`]: onPath((files, path, ...rest) =>
      run(files, files.inodeOf(path, `l${name}`, false), ...rest),
    ),
    [`f${name}`]: onDescriptor((files, file, ...rest) =>
      run(files, files.inodeOf(file, `f${name}`), ...rest),
    ),
  };
}

function stat(syscall: 'stat' | 'lstat'): FileFunction {
  return onPath((files, path, options?: Options) => {
    const describe = (): unknown =>
      statsOf(files.inodeOf(path, syscall, syscall === 'stat'), options?.bigint);
    return options?.throwIfNoEntry === false ? unlessMissing(describe) : describe();
  });
}

/** Runs `use` with a descriptor for `file`, which is a path or already a descriptor. */
function* withOpenFile<T>(
  files: FileCalls,
  file: unknown,
  options: Options,
  use: (descriptor: number) => Steps<T>,
): Steps<T> {
  if (typeof file === 'number') return yield* use(descriptorOf(file));

  const opening = [pathOf(file), flagsOf(options.flag), modeOf(options.mode ?? 0o666)] as const;
  yield;
  throwIfAborted(options);
  const descriptor = files.open(...opening);
  try {
    return yield* use(descriptor);
  } finally {
    yield;
    files.close(descriptor);
  }
}

function readFile(files: FileCalls, file: unknown, given: unknown): Steps {
  const options = optionsOf(given);
  return withOpenFile(files, file, { ...options, flag: options.flag ?? 'r' }, function* (descriptor) {
    yield;
    throwIfAborted(options);
    const bytes = files.read(descriptor, Infinity);
    const { buffer } = options as { readonly buffer?: unknown };
    const result = buffer === undefined ? undefined : copyInto(buffer, bytes);
    return options.encoding
      ? bytes.toString(options.encoding as BufferEncoding)
      : (result ?? Buffer.from(bytes));
  });
}

/** `given` is the option `buffer` of `readFile`: a view, or a function that returns one for a size. */
function copyInto(given: unknown, bytes: Buffer): Buffer {
  const view: unknown = typeof given === 'function' ? given(bytes.length) : given;
  if (!ArrayBuffer.isView(view))
    wrongType('options.buffer', 'an instance of Buffer, TypedArray, or DataView', view);
  const target = bytesOf(view as ArrayBufferView);
  if (target.length < bytes.length) {
    const message = `The property 'options.buffer.byteLength' is smaller than the file size of ${bytes.length} bytes. Received ${target.length}`;
    throw Object.assign(new TypeError(message), { code: 'ERR_INVALID_ARG_VALUE' });
  }
  return target.subarray(0, bytes.copy(target));
}

/** Unlike Node.js's blob, this one keeps the contents that the file has now. */
function* openAsBlob(files: FileCalls, path: unknown, options?: { readonly type?: string }): Steps {
  return new Blob([(yield* readFile(files, pathOf(path), undefined)) as Buffer<ArrayBuffer>], options);
}

/** With `takesIterables`, as in the form with promises, the data may come from a stream. */
export function writeFile(flag: string, takesIterables = false): FileFunction {
  return (files, file, data, given) => {
    const options = optionsOf(given);
    const isIterable =
      takesIterables && typeof data === 'object' && data !== null && !ArrayBuffer.isView(data);
    const iterate = isIterable ? (data[Symbol.asyncIterator] ?? data[Symbol.iterator]) : undefined;
    const chunks = (iterate?.call(data) ?? [dataOf(data, options.encoding)].values()) as Iterator<unknown>;

    return withOpenFile(files, file, { ...options, flag: options.flag || flag }, function* (descriptor) {
      for (;;) {
        const pending = chunks.next();
        const chunk = (pending instanceof Promise ? yield pending : pending) as IteratorResult<unknown>;
        if (chunk.done) break;

        const bytes = dataOf(chunk.value, options.encoding);
        for (let at = 0; at === 0 || at < bytes.length; at += WRITE_BYTES) {
          yield;
          throwIfAborted(options);
          if (bytes.length > 0) files.write(descriptor, bytes.subarray(at, at + WRITE_BYTES));
        }
      }
      yield options.flush === true ? 'sync' : undefined;
      if (options.flush === true) files.sync(descriptor);
    });
  };
}

const sizeOf = (given: unknown): number => Math.max(0, integerOf('len', given ?? 0, Number.MIN_SAFE_INTEGER));

export const FUNCTIONS: { readonly [name: string]: FileFunction } = {
  open: oneStep((files, path, flags, mode) =>
    files.open.bind(files, pathOf(path), flagsOf(flags ?? 'r'), modeOf(mode ?? 0o666)),
  ),
  close: onDescriptor((files, descriptor) => files.close(descriptor)),
  fsync: onDescriptor((files, descriptor) => files.sync(descriptor), 'sync'),
  fdatasync: onDescriptor((files, descriptor) => files.sync(descriptor, true), 'sync'),

  read: oneStep((files, descriptor, buffer, ...rest) => {
    const [part, position] = rangeOf(buffer, rest);
    descriptorOf(descriptor);
    return () => (part.length === 0 ? 0 : files.read(descriptor, part.length, position).copy(part));
  }),
  readv: onDescriptor((files, descriptor, buffers: readonly ArrayBufferView[], position) => {
    const length = buffers.reduce((sum, { byteLength }) => sum + byteLength, 0);
    const bytes = files.read(descriptor, length, positionOf(position));
    return buffers.reduce((at, buffer) => at + bytes.subarray(at).copy(bytesOf(buffer)), 0);
  }),
  write: oneStep((files, descriptor, data, ...rest) => {
    const [bytes, position] =
      typeof data === 'string' ? [dataOf(data, rest[1]), positionOf(rest[0])] : rangeOf(data, rest);
    return files.write.bind(files, descriptorOf(descriptor), bytes, position);
  }),
  writev: onDescriptor((files, descriptor, buffers: readonly ArrayBufferView[], position) =>
    buffers.length === 0
      ? 0
      : files.write(descriptor, Buffer.concat(buffers.map((one) => bytesOf(one))), positionOf(position)),
  ),
  ftruncate: onDescriptor((files, descriptor, size) => files.truncate(descriptor, sizeOf(size))),
  truncate: (files, path, size) =>
    withOpenFile(files, path, { flag: 'r+' }, function* (descriptor) {
      yield;
      files.truncate(descriptor, sizeOf(size));
    }),

  readFile,
  openAsBlob,
  writeFile: writeFile('w'),
  appendFile: writeFile('a'),
  copyFile,
  cp: copy,

  stat: stat('stat'),
  lstat: stat('lstat'),
  fstat: onDescriptor((files, descriptor, options?: Options) =>
    statsOf(files.inodeOf(descriptor, 'fstat'), options?.bigint),
  ),
  statfs: onPath((files, path, options?: Options) => {
    files.inodeOf(path, 'statfs');
    return Object.fromEntries(
      Object.entries(FILE_SYSTEM).map(([name, value]) => [name, options?.bigint ? BigInt(value) : value]),
    );
  }),
  access: onPath((files, path, mode) => files.access(path, integerOf('mode', mode ?? constants.F_OK, 0, 7))),
  exists: oneStep((files, path) => () => {
    try {
      return files.inodeOf(pathOf(path), 'access') !== undefined;
    } catch {
      return false;
    }
  }),
  realpath: onPath((files, path, options) => encoded(files.realPath(path), optionsOf(options))),
  readlink: onPath((files, path, options) => {
    const { kind, target } = files.inodeOf(path, 'readlink', false);
    if (kind !== 'link') throw systemError('EINVAL', 'readlink', [path]);
    return encoded(target, optionsOf(options));
  }),

  ...onInode('chmod', (files, inode, mode) => files.setMode(inode, modeOf(mode))),
  ...onInode('chown', (files, inode, uid, gid) =>
    files.setOwner(inode, integerOf('uid', uid, -1, 2 ** 32 - 1), integerOf('gid', gid, -1, 2 ** 32 - 1)),
  ),
  ...onInode('utimes', (files, { times }, access, modification) => {
    Object.assign(times, {
      access: timeOf(access),
      modification: timeOf(modification),
      change: files.user.date(),
    });
  }),

  link: onPath((files, existing, path) => files.link(existing, pathOf(path))),
  symlink: onPath((files, target, path) => files.makeSymbolicLink(target, pathOf(path))),
  rename: onPath((files, from, to) => files.rename(from, pathOf(to))),
  unlink: onPath((files, path) => files.unlink(path)),

  mkdir: onPath(makeFolder),
  mkdtemp: onPath(makeTemporaryFolder),
  mkdtempDisposable: onPath((files, prefix, options) => {
    const path = makeTemporaryFolder(files, prefix, options);
    // The working directory may change before the folder is removed.
    const fullPath = resolve(files.cwd, String(path));
    return { path, removal: () => remove(files, fullPath, { recursive: true, force: true }) };
  }),
  mkstemp: onPath((files, prefix, options) => {
    const path = temporaryName(files, prefix);
    return { path: encoded(path, optionsOf(options)), fd: files.open(path, flagsOf('wx+'), 0o600) };
  }),
  readdir: onPath(list),
  opendir: onPath(openFolder),
  rmdir: removeFolder,
  rm: remove,
};
