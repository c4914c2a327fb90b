/** What the view makes of a system call, and helpers for the arguments that name files. */
import { constants } from 'node:fs';
import type { BytePath } from '../../client/files/protocol.ts';
import { CallError, errno } from '../../kernel/libc.ts';
import type { ArgumentChanges } from '../../kernel/tracee.ts';
import type { FileView, Resolved } from '../../view/file-view.ts';
import type { Entry } from '../../view/folder.ts';
import { AT_FDCWD, checkAccess, cString, type Status } from '../../view/native.ts';
import type { Thread } from '../../world/thread.ts';
import type { World } from '../../world/world.ts';
import type { PathArgument } from '../files/paths.ts';
import { IDS_IN_PATH } from '../translation/paths.ts';

/** Two places in the shared page's scratch space, which the handlers of path calls leave alone. */
export const SLOTS = [1024, 2304] as const;
export const SLOT_SIZE = 1280;
const STICKY = 0o1000;

export interface Redirection {
  /** Places the new arguments in the shared page. It is called again after a wait, as other threads use the page too. */
  readonly place?: (() => ArgumentChanges) | undefined;
  /** Called with the call's result. */
  readonly after?: (result: number) => void;
}

/** Returns the call's result, or how it must run, or undefined if it runs unchanged. */
export type Interceptor = (thread: Thread, view: FileView, world: World) => number | Redirection | undefined;
/** By the names of their system calls. A key may list several names. */
export type InterceptorTable = Readonly<Record<string, Interceptor>>;

export interface PathRequest {
  readonly index: PathArgument['path'];
  readonly fd: number;
  /** Empty if the argument is empty or invalid, in which case it names no file. */
  readonly text: BytePath;
}

export function readPath(thread: Thread, { path, folder }: PathArgument): PathRequest {
  const text = thread.arg(path) === 0 ? '' : thread.memory.readPathBytes(thread.arg(path)).toString('latin1');
  return { index: path, fd: folder === undefined ? AT_FDCWD : thread.intArg(folder), text };
}

/** A final slash makes the kernel follow a link. */
export const resolveFile = (
  thread: Thread,
  view: FileView,
  { fd, text }: PathRequest,
  follows: boolean,
): Resolved => view.resolve(thread, fd, text, follows || text.endsWith('/'));

/** Returns a `place` that replaces path arguments by real paths. */
export function placePaths(
  { clock, threads }: World,
  ...paths: readonly (readonly [request: PathRequest, real: BytePath])[]
): () => ArgumentChanges {
  // The translation of ids follows, and expects those that programs see.
  const bytesOf = (real: BytePath): Buffer =>
    cString(real.replace(IDS_IN_PATH, (id) => String(threads.ids.shown(Number(id)))));
  return () =>
    Object.fromEntries(
      paths.map(([{ index, text }, real], slot) => [
        index,
        clock.placeInSharedPage(bytesOf(text.endsWith('/') ? `${real}/` : real), SLOTS[slot]),
      ]),
    );
}

export function isOwner({ user }: Status): boolean {
  const self = process.getuid!();
  return self === 0 || self === user;
}

/** The user owns every copy, so the permissions of others' files are checked on the original. */
export function checkWritable(status: Status): void {
  const result = checkAccess(status.source, constants.W_OK);
  // The kernel applies the owner's bits to the copy, where the command may have changed them.
  const isUpToCopy = result === -errno.EACCES && isOwner(status) && (status.mode & constants.S_IWUSR) === 0;
  if (result < 0 && !isUpToCopy && result !== -errno.ENOENT) throw new CallError(-result);
}

/** Checks that the user may create, remove or replace the entry in its folder. */
export function checkNameWritable({ folder, status, isPrivate }: Entry): void {
  if (folder.original === undefined || folder.isDirect) return;
  checkWritable(folder.status);
  const isProtected = (folder.status.mode & STICKY) !== 0 && !isOwner(folder.status);
  if (isProtected && !isPrivate && status !== undefined && !isOwner(status)) throw new CallError(errno.EPERM);
}
