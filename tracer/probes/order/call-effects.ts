/** Tells which descriptors and paths a system call uses. */
import { readlinkSync } from 'node:fs';
import { resolve } from 'node:path';
import { getSystemErrorName } from 'node:util';
import { arch } from '../../arch/index.ts';
import type { Effect, SharedObject } from '../../client/order/protocol.ts';
import { splitWords, syscallName, syscallNumber } from '../../client/syscall-names.ts';
import { shownName } from '../../kernel/file-names.ts';
import { readLong } from '../../kernel/memory.ts';
import { generalRegisters } from '../../kernel/registers.ts';
import { signatureOf } from '../../tools/timeline/signatures.ts';
import type { Thread } from '../../world/thread.ts';

const callSet = (names: string): ReadonlySet<number> => new Set(splitWords(names).map(syscallNumber));

const CREATING_CALLS =
  callSet(`open openat creat socket accept accept4 dup eventfd2 epoll_create epoll_create1
  inotify_init inotify_init1 timerfd_create memfd_create`);
const READ_ONLY_CALLS =
  callSet(`stat lstat fstat newfstatat statx statfs fstatfs access faccessat faccessat2 readlink
  readlinkat pread64 preadv execve`);
const FOLDER_CALLS = callSet('mkdir mkdirat rmdir unlinkat rename renameat renameat2');
const LISTING_CALLS = callSet('getdents getdents64');
const PROCESS_CALLS = callSet('exit_group kill');
/** Idle loops and allocators make these all the time. */
const IGNORED_CALLS = callSet('epoll_wait epoll_pwait epoll_pwait2 mmap');
const MAX_ERRNO = 133;

/** Returns whether other threads can tell when the call was made. Locks and sleeps are seen at their sites instead. */
export function isOrderedCall(syscall: number): boolean {
  if (IGNORED_CALLS.has(syscall)) return false;
  return /[fp]/.test(signatureOf(syscall)) || CREATING_CALLS.has(syscall) || PROCESS_CALLS.has(syscall);
}

/** Call with the thread stopped before the call. Returns a function that gives its effect, with the result if it has one. */
export function callEffect(thread: Thread, syscall: number): (result?: number) => Effect {
  const { tid, process, memory } = thread;
  const registers = generalRegisters(tid)!;
  const letters = [...signatureOf(syscall)];
  const descriptor = (fd: number): SharedObject => ({
    kind: 'descriptor',
    name: String(fd),
    key: `${process.id} fd ${fd}`,
  });
  const objects: SharedObject[] = [];
  const texts: string[] = [];
  let folder = 'cwd';
  for (const [index, letter] of letters.entries()) {
    const offset = arch.argumentRegisters[index]! * 8;
    const fd = registers.readInt32LE(offset);
    if (letter === 'f' && fd >= 0) {
      const target = linkOf(tid, (folder = `fd/${fd}`));
      objects.push(descriptor(fd));
      // The command's output goes to a file of the run, whose path means nothing to the user.
      if (/^\/|^pipe:/.test(target) && fd > 2)
        objects.push({
          kind: 'path',
          key: target,
          name: target.replace(/^pipe:.*/, 'a pipe'),
          ...(LISTING_CALLS.has(syscall) && { includesEntries: true }),
        });
      texts.push(String(fd));
    } else if (letter === 'p') {
      const path = memory.readString(readLong(registers, offset));
      const start = linkOf(tid, folder);
      const whole = (from: string): string => resolve(from, path);
      if (path !== '')
        objects.push({
          kind: 'path',
          name: path,
          ...(FOLDER_CALLS.has(syscall) && { includesEntries: true }),
          key: whole(start.startsWith('/') ? start : linkOf(tid, 'cwd')),
        });
      texts.push(JSON.stringify(path));
      folder = 'cwd';
    } else if (letter !== 'f' && texts.at(-1) !== '…') texts.push('…');
  }
  return (result) => {
    const isCreated = result !== undefined && result >= 0 && CREATING_CALLS.has(syscall);
    const isError = result !== undefined && result < 0 && result >= -MAX_ERRNO;
    const ending = isError ? ` = ${getSystemErrorName(result)}` : isCreated ? ` = ${result}` : '';
    return {
      kind: 'syscall',
      objects: isCreated ? [...objects, descriptor(result)] : objects,
      isReadOnly: READ_ONLY_CALLS.has(syscall),
      call: `${syscallName(syscall)}(${texts.join(', ')})${ending}`,
    };
  };
}

function linkOf(tid: number, name: string): string {
  try {
    return shownName(readlinkSync(`/proc/${tid}/${name}`));
  } catch {
    return '';
  }
}
