/** Local sockets with a path. The kernel gets short real paths, and the command is shown the ones that it chose. */
import { renameSync } from 'node:fs';
import { basename } from 'node:path';
import { bytesOf, type BytePath } from '../../client/files/protocol.ts';
import { errno } from '../../kernel/libc.ts';
import { encodeInts, readLong, writeLong } from '../../kernel/memory.ts';
import type { FileView } from '../../view/file-view.ts';
import { AT_FDCWD, statusOf } from '../../view/native.ts';
import type { Thread } from '../../world/thread.ts';
import { MSGHDR_LAYOUT } from '../network/messages.ts';
import { resolveForReading } from './reads.ts';
import { checkNameWritable, SLOTS, type Interceptor, type InterceptorTable } from './redirection.ts';

const AF_UNIX = 1;
/** The size of `sockaddr_un`, and the offset of its path. */
const ADDRESS_SIZE = 110;
const PATH_OFFSET = 2;

const encodeAddress = (path: BytePath): Buffer => bytesOf(`${String.fromCharCode(AF_UNIX, 0)}${path}\0`);

/** Returns undefined for any other address than a path. */
export function pathAt({ memory }: Thread, address: number, length: number): BytePath | undefined {
  const bytes = address === 0 || length > ADDRESS_SIZE ? undefined : memory.read(address, length);
  if (bytes === undefined || bytes.length <= PATH_OFFSET || bytes.readUInt16LE() !== AF_UNIX)
    return undefined;
  return bytes.toString('latin1', PATH_OFFSET).split('\0')[0] || undefined;
}

/** Returns the real address of a destination, or undefined if it needs no other, or a negative error number. */
function destinationOf(
  thread: Thread,
  view: FileView,
  address: number,
  length: number,
): Buffer | number | undefined {
  const text = pathAt(thread, address, length);
  const entry =
    text === undefined ? undefined : resolveForReading(thread, view, { index: 1, fd: AT_FDCWD, text }, true);
  if (entry?.isRedirected !== true) return undefined;
  return entry.status === undefined ? -errno.ENOENT : encodeAddress(view.tree.shortcuts.linkTo(entry.source));
}

/** The length follows the address, which is argument `index`. */
const sending =
  (index: number): Interceptor =>
  (thread, view, { clock }) => {
    const real = destinationOf(thread, view, thread.arg(index), thread.intArg(index + 1));
    if (typeof real !== 'object') return real;
    return { place: () => ({ [index]: clock.placeInSharedPage(real, SLOTS[1]), [index + 1]: real.length }) };
  };

/** `locate` returns where the call stores an address, and where its length. */
const returningAddress =
  (locate: (thread: Thread) => readonly [address: number, length: number]): Interceptor =>
  (thread, { socketNames }) => {
    const [address, lengthAt] = socketNames.size === 0 ? [0, 0] : locate(thread);
    if (address === 0) return undefined;
    const readLength = (): number => thread.memory.readStruct(lengthAt, 4).readInt32LE();
    const capacity = readLength();
    return {
      after(result) {
        const real = result < 0 ? undefined : pathAt(thread, address, Math.min(capacity, readLength()));
        const shown = socketNames.get(basename(real ?? ''));
        if (shown === undefined) return;
        const bytes = encodeAddress(shown);
        const size = Math.min(capacity, Math.max(bytes.length, readLength()));
        thread.memory.write(address, Buffer.concat([bytes], size));
        thread.memory.write(lengthAt, encodeInts(bytes.length));
      },
    };
  };

export const socketCalls: InterceptorTable = {
  bind(thread, view, { clock }) {
    const path = pathAt(thread, thread.arg(1), thread.intArg(2));
    if (path === undefined) return undefined;
    const entry = view.resolve(thread, AT_FDCWD, path, false);
    if (entry.status !== undefined) return -errno.EADDRINUSE;
    checkNameWritable(entry);
    const { copies, tree, socketNames } = view;
    const { source } = copies.claim(entry, 'name');
    const temporary = `${tree.shortcuts.linkTo(copies.ofFolder(entry.folder))}/.faultline-socket-${socketNames.size}`;
    const real = encodeAddress(temporary);
    return {
      place: () => ({ 1: clock.placeInSharedPage(real, SLOTS[1]), 2: real.length }),
      after(result) {
        if (result < 0) return;
        renameSync(bytesOf(temporary), bytesOf(source));
        socketNames.set(basename(temporary), path);
        copies.onCreate(statusOf(source), entry.folder);
      },
    };
  },
  connect: sending(1),
  sendto: sending(4),
  sendmsg(thread, view, { clock }) {
    const header = thread.memory.readStruct(thread.arg(1), MSGHDR_LAYOUT.size);
    const real = destinationOf(thread, view, readLong(header), header.readInt32LE(MSGHDR_LAYOUT.nameLength));
    if (typeof real !== 'object') return real;
    return {
      place() {
        writeLong(header, 0, clock.placeInSharedPage(real, SLOTS[1] + header.length));
        header.writeInt32LE(real.length, MSGHDR_LAYOUT.nameLength);
        return { 1: clock.placeInSharedPage(header, SLOTS[1]) };
      },
    };
  },
  'getsockname getpeername accept accept4': returningAddress((thread) => [thread.arg(1), thread.arg(2)]),
  recvfrom: returningAddress((thread) => [thread.arg(4), thread.arg(5)]),
  recvmsg: returningAddress((thread) => [
    readLong(thread.memory.readStruct(thread.arg(1), 8)),
    thread.arg(1) + MSGHDR_LAYOUT.nameLength,
  ]),
};
