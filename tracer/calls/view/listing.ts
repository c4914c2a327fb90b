/** Reading the entries of a folder. The descriptor's offset holds the position, so that `lseek` and `dup` work. */
import type { BytePath } from '../../client/files/protocol.ts';
import { syscallNumber } from '../../client/syscall-names.ts';
import { errno } from '../../kernel/libc.ts';
import { writeLong } from '../../kernel/memory.ts';
import { linkOfDescriptor, type FileView } from '../../view/file-view.ts';
import type { Folder } from '../../view/folder.ts';
import { positionsIn } from '../../view/listing.ts';
import { DIRENT, statusOf, type ListedEntry, type Status } from '../../view/native.ts';
import type { Interceptor, InterceptorTable } from './redirection.ts';

const LSEEK = syscallNumber('lseek');
const SEEK_SET = 0;
const SEEK_CUR = 1;
const MAX_BYTES = 1 << 20;

/** The older call has the type at the end of an entry, and not before the name. */
const listing =
  (isOldFormat: boolean): Interceptor =>
  (thread, view) => {
    const fd = thread.intArg(0);
    const address = thread.arg(1);
    const folder = fd < 0 ? undefined : view.folderBehind(linkOfDescriptor(thread, fd));
    if (folder === undefined || folder.isDirect) return undefined;
    if (folder.isRemoved) return -errno.ENOENT;
    const bytes = Buffer.alloc(Math.min(thread.intArg(2) >>> 0, MAX_BYTES));
    const start = thread.execute({ 1: 0, 2: SEEK_CUR }, LSEEK);
    if (start < 0) return start;
    const names = positionsIn(view.tree, folder, start === 0);
    let position = start;
    let used = 0;
    for (; position < names.length; position++) {
      const name = names[position]!;
      const entry = entryIn(view, folder, name);
      if (entry === undefined) continue;
      const length = Math.ceil((DIRENT.name + name.length + 1) / 8) * 8;
      if (used + length > bytes.length) break;
      bytes.writeBigUInt64LE(entry.number, used + DIRENT.inode);
      writeLong(bytes, used + DIRENT.next, position + 1);
      bytes.writeUInt16LE(length, used + DIRENT.length);
      bytes[used + (isOldFormat ? length - 1 : DIRENT.type)] = entry.type;
      bytes.write(name, used + (isOldFormat ? DIRENT.type : DIRENT.name), 'latin1');
      used += length;
    }
    if (used === 0) return position < names.length ? -errno.EINVAL : 0;
    thread.memory.store(address, bytes.subarray(0, used));
    return Math.min(0, thread.execute({ 1: position, 2: SEEK_SET }, LSEEK)) || used;
  };

function entryIn({ tree, copies }: FileView, folder: Folder, name: BytePath): ListedEntry | undefined {
  const shown = (status: Status | undefined): ListedEntry | undefined =>
    status && { number: (copies.identities.get(status.key) ?? status).number, type: status.type };
  if (name === '.' || name === '..') return shown(((name === '..' && folder.parent) || folder).status);
  if (!folder.isInCopy(name)) return folder.originalEntries!.get(name);
  return shown(statusOf(tree.shortcuts.shorten(`${folder.copy!}/${name}`)));
}

export const listingCalls: InterceptorTable = { getdents: listing(true), getdents64: listing(false) };
