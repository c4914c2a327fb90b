/** Starting a program whose path the view resolves differently from the kernel. */
import { closeSync, constants, openSync, readSync } from 'node:fs';
import { bytesOf, type BytePath } from '../../client/files/protocol.ts';
import { errno } from '../../kernel/libc.ts';
import { encodeLongs, readLong } from '../../kernel/memory.ts';
import type { Resolved } from '../../view/file-view.ts';
import { AT_FDCWD, checkAccess, cString } from '../../view/native.ts';
import type { Thread } from '../../world/thread.ts';
import type { World } from '../../world/world.ts';
import type { PathArgument } from '../files/paths.ts';
import { resolveForReading } from './reads.ts';
import { readPath, SLOT_SIZE, SLOTS, type Interceptor, type InterceptorTable } from './redirection.ts';

/** How much of a file the kernel examines. */
const HEAD_BYTES = 256;
const INTERPRETER_LINE = /^#![ \t]*([^ \t\n\0]+)[ \t]*([^\n\0]*?)[ \t]*(?:[\n\0]|$)/;

/**
 * The arguments of a successful `exec` cannot be restored, so the tracer finds the usual errors by itself, and changes them
 * for good. It also starts the interpreter of a script, because the kernel would give it the script's real path.
 */
const executing =
  (argument: PathArgument): Interceptor =>
  (thread, view, world) => {
    const request = readPath(thread, argument);
    const program = resolveForReading(thread, view, request, true);
    if (program?.status?.kind === 'file' && !program.isPrivate) view.copies.read.add(program.status.key);
    if (program === undefined || (!program.isRedirected && errorOf(program) < 0)) return undefined;
    if (errorOf(program) < 0) return errorOf(program);
    const head = headOf(program.source);
    const [, path, option] = INTERPRETER_LINE.exec(head ?? '') ?? [];
    const interpreter =
      path === undefined
        ? undefined
        : resolveForReading(thread, view, { ...request, fd: AT_FDCWD, text: path }, true);
    if (!program.isRedirected && interpreter?.isRedirected !== true) return undefined;
    if (path === undefined && head?.startsWith('\x7fELF') === false) return -errno.ENOEXEC;
    if (path !== undefined && errorOf(interpreter) < 0) return errorOf(interpreter);
    const words = path === undefined ? undefined : [path, ...(option ? [option] : []), request.text];
    const list = words && placeArguments(thread, world, words, thread.arg(argument.path + 1));
    // The kernel names the process after the last part of the path.
    const name = request.text.split('/').at(-1)!;
    const link = view.tree.shortcuts.linkTo((list === undefined ? program : interpreter!).source, name);
    thread.setArgument(argument.path, world.clock.placeInSharedPage(cString(link), SLOTS[1]));
    if (list !== undefined) thread.setArgument(argument.path + 1, list);
    return undefined;
  };

function errorOf(program: Resolved | undefined): number {
  if (program?.status === undefined) return -errno.ENOENT;
  return program.status.kind === 'file' ? checkAccess(program.source, constants.X_OK) : -errno.EACCES;
}

/** Returns undefined for a program that may only be executed. */
function headOf(path: BytePath): string | undefined {
  if (checkAccess(path, constants.R_OK) < 0) return undefined;
  const fd = openSync(bytesOf(path), 'r');
  const head = Buffer.alloc(HEAD_BYTES);
  const length = readSync(fd, head);
  closeSync(fd);
  return head.toString('latin1', 0, length);
}

/** Returns the address of a list with `words` in place of the first one of `list`, or undefined if that does not fit. */
function placeArguments(
  { memory }: Thread,
  { clock }: World,
  words: readonly BytePath[],
  list: number,
): number | undefined {
  const room = SLOTS[0] + SLOT_SIZE;
  const old = list === 0 ? Buffer.alloc(8) : memory.loadReadablePrefix(list, room);
  const pointers: number[] = [];
  for (let at = 0; pointers.at(-1) !== 0 && at + 8 <= old.length; at += 8) pointers.push(readLong(old, at));
  const rest = pointers.slice(pointers.length > 1 ? 1 : 0);
  let at = (words.length + rest.length) * 8;
  if (rest.at(-1) !== 0 || at + words.join(' ').length >= room) return undefined;
  const addresses = words.map((word) =>
    clock.placeInSharedPage(cString(word), (at += word.length + 1) - word.length - 1),
  );
  return clock.placeInSharedPage(encodeLongs(...addresses, ...rest));
}

export const execCalls: InterceptorTable = {
  execve: executing({ path: 0 }),
  execveat: executing({ folder: 0, path: 1 }),
};
