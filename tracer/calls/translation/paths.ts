/** Where system calls take or return a path. Redirects those of `world/mounts.ts`, and the ids in `/proc`. */
import { syscallNumber } from '../../client/syscall-names.ts';
import { CallError, errno } from '../../kernel/libc.ts';
import { readLinkTarget } from '../../world/descriptors.ts';
import type { Thread } from '../../world/thread.ts';
import type { World } from '../../world/world.ts';
import type { Translation, Translator, TranslatorTable } from './translation.ts';

/** Where the paths of one call lie in the shared page. Handlers use the space before them. */
const SCRATCH = { first: 1024, size: 1280 } as const;
const AT_FDCWD = -100;
export const IDS_IN_PATH = /(?<=^\/proc\/(?:[\w-]+\/task\/)?)\d+(?=\/|$)/g;
const MAY_BE_RELATIVE_TO_PROC = /^((self\/)?task\/)?\d+(\/|$)/;
const FOLDER_OF_IDS = /^\/proc(\/\d+\/task)?$/;
/** Offsets in `linux_dirent64`. In `linux_dirent`, the name comes one byte earlier, and the type last. */
const DIRENT = { length: 16, name: 19 } as const;
const GETDENTS64 = syscallNumber('getdents64');

/** The position of a path argument, and that of the folder descriptor that it is relative to. */
type PathPosition = readonly [path: number, folder?: number];

export const pathTranslators: TranslatorTable = {
  [`open creat stat lstat statfs access chdir chmod chown lchown mkdir mknod rmdir unlink truncate utime utimes
    getxattr lgetxattr setxattr lsetxattr listxattr llistxattr removexattr lremovexattr`]: pathsAt([0]),
  [`openat newfstatat statx faccessat faccessat2 fchmodat fchmodat2 fchownat mkdirat mknodat unlinkat futimesat
    utimensat`]: pathsAt([1, 0]),
  inotify_add_watch: pathsAt([1]),
  // The kernel follows a link without the tracer, so its target must be real.
  'rename link symlink': pathsAt([0], [1]),
  symlinkat: pathsAt([0], [2, 1]),
  'renameat renameat2 linkat': pathsAt([1, 0], [3, 2]),
  readlink: linkReader([0]),
  readlinkat: linkReader([1, 0]),
  execve: executableAt(0),
  execveat: executableAt(1),
  getcwd: (thread, world) =>
    isIdentity(world)
      ? undefined
      : {
          finish(result) {
            if (result < 0) return result;
            const real = thread.memory.readString(thread.arg(0));
            const shown = shownPath(thread, world, real);
            if (shown === real) return result;
            const path = Buffer.from(`${shown}\0`);
            if (path.length > thread.arg(1)) return -errno.ERANGE;
            thread.memory.store(thread.arg(0), Buffer.concat([path], Math.max(path.length, result)));
            return path.length;
          },
        },
  'getdents getdents64': (thread, world) => {
    if (world.threads.ids.areReal) return undefined;
    const isOfIds = FOLDER_OF_IDS.test(readLinkTarget(`/proc/${thread.tid}/fd/${thread.intArg(0)}`));
    return isOfIds ? { finish: (result) => translateEntries(thread, world, result) } : undefined;
  },
};

const isIdentity = ({ mounts, threads }: World): boolean => !mounts.hasRedirections && threads.ids.areReal;

/** Returns the path by which the kernel knows the file that `thread` calls `path`. */
export function realPath(thread: Thread, { mounts, view, threads: { ids } }: World, path: string): string {
  if (path.startsWith('/proc/')) return path.replace(IDS_IN_PATH, (id) => String(ids.real(Number(id))));
  // A view has resolved the mounts already.
  if (view !== undefined) return path;
  const real = mounts.realPath(path, thread.process.group.name);
  // A program from an image has its own root folder and mounts.
  return real !== path && ids.areReal && readLinkTarget(`/proc/${thread.tid}/root`) !== '/' ? path : real;
}

export function shownPath(thread: Thread, { mounts, threads: { ids } }: World, path: string): string {
  if (!path.startsWith('/proc/')) return mounts.shownPath(path, thread.process.group.name);
  return path.replace(IDS_IN_PATH, (id) => String(ids.shown(Number(id))));
}

/** Returns the real path of an argument, with its NUL, or undefined if the argument is right as it is. */
function redirectedPath(thread: Thread, world: World, [index, folder]: PathPosition): Buffer | undefined {
  if (thread.arg(index) === 0) return undefined;
  const bytes = thread.memory.readPathBytes(thread.arg(index));
  const given = bytes.toString();
  let path = given;
  if (!world.threads.ids.areReal && MAY_BE_RELATIVE_TO_PROC.test(given)) {
    const fd = folder === undefined ? AT_FDCWD : thread.intArg(folder);
    const start = readLinkTarget(`/proc/${thread.tid}/${fd === AT_FDCWD ? 'cwd' : `fd/${fd}`}`);
    if (/^\/proc(\/|$)/.test(start)) path = `${shownPath(thread, world, start)}/${given}`;
  }
  const real = path.startsWith('/') ? realPath(thread, world, path) : given;
  if (real === given) return undefined;
  if (Buffer.byteLength(real) >= SCRATCH.size) throw new CallError(errno.ENAMETOOLONG);
  // The end of the path may have bytes that are not UTF-8.
  const invalid = given.indexOf('\ufffd');
  const rest = invalid < 0 ? '' : given.slice(invalid);
  if (rest === '' || !real.endsWith(rest)) return Buffer.from(`${real}\0`);
  const restBytes = bytes.subarray(Buffer.byteLength(given.slice(0, invalid)));
  return Buffer.concat([Buffer.from(real.slice(0, -rest.length)), restBytes, Buffer.of(0)]);
}

function pathsAt(...positions: readonly PathPosition[]): Translator {
  return (thread, world) => {
    if (isIdentity(world)) return undefined;
    const paths = positions.map((position) => redirectedPath(thread, world, position));
    if (paths.every((path) => path === undefined)) return undefined;
    const place = (): (readonly [number, number])[] =>
      paths.flatMap((path, slot) =>
        path === undefined
          ? []
          : [
              [
                positions[slot]![0],
                world.clock.placeInSharedPage(path, SCRATCH.first + slot * SCRATCH.size),
              ] as const,
            ],
      );
    return { args: Object.fromEntries(place()), prepare: () => void place() };
  };
}

/** A successful `exec` does not return, so its argument is changed for good. */
function executableAt(index: number): Translator {
  const translate = pathsAt([index]);
  return (thread, world) => {
    for (const address of Object.values(translate(thread, world)?.args ?? {}))
      thread.setArgument(index, address);
    return undefined;
  };
}

/** Translates `readlink` and `readlinkat`, whose two arguments after the path are the buffer and its size. */
function linkReader(position: PathPosition): Translator {
  const translate = pathsAt(position);
  return (thread, world): Translation | undefined => {
    if (isIdentity(world)) return undefined;
    const { memory } = thread;
    const buffer = thread.arg(position[0] + 1);
    const size = thread.intArg(position[0] + 2);
    const prefix = /^\/proc\/(thread-)?self$/.test(memory.readString(thread.arg(position[0])))
      ? '/proc/'
      : '';
    return {
      ...translate(thread, world),
      finish(result) {
        if (result <= 0) return result;
        const target = prefix + memory.load(buffer, result).toString();
        const shown = shownPath(thread, world, target);
        if (shown === target) return result;
        const bytes = Buffer.from(shown.slice(prefix.length)).subarray(0, size);
        memory.store(buffer, Buffer.concat([bytes], Math.max(bytes.length, result)));
        return bytes.length;
      },
    };
  };
}

/** Renames the entries of a folder of ids, and leaves out those of other processes. Returns the new length. */
function translateEntries(thread: Thread, { threads: { ids } }: World, firstLength: number): number {
  const nameAt = thread.syscall === GETDENTS64 ? DIRENT.name : DIRENT.name - 1;
  for (let length = firstLength; ; length = thread.execute()) {
    if (length <= 0) return length;
    const entries = thread.memory.load(thread.arg(1), length);
    const kept = [] as Buffer[];
    for (let at = 0; at < length; at += entries.readUInt16LE(at + DIRENT.length)) {
      const entry = entries.subarray(at, at + entries.readUInt16LE(at + DIRENT.length));
      const real = Number(entry.toString('latin1', nameAt, entry.indexOf(0, nameAt)));
      const id = ids.shown(real);
      if (Number.isNaN(real)) kept.push(entry);
      if (Number.isNaN(real) || id === 0 || ids.real(id) !== real) continue;
      const size = Math.ceil((DIRENT.name + String(id).length + 1) / 8) * 8;
      const renamed = Buffer.concat([entry.subarray(0, nameAt), Buffer.from(String(id))], size);
      renamed.writeUInt16LE(size, DIRENT.length);
      if (nameAt !== DIRENT.name) renamed[size - 1] = entry.at(-1)!;
      kept.push(renamed);
    }
    while (Buffer.concat(kept).length > thread.intArg(2)) kept.pop();
    const bytes = Buffer.concat(kept);
    thread.memory.store(thread.arg(1), bytes);
    // A length of 0 would mean the end of the folder.
    if (bytes.length > 0) return bytes.length;
  }
}
