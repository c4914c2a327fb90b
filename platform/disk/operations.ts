/** Translates FUSE requests into the file operations that moments refer to. */
import type { FileOperation } from '../../nemesis/moments/moment.ts';
import type { Files } from './files.ts';
import { OPCODES, SETATTR_FLAGS, type Request } from './protocol.ts';
import { IOCTL_SYNC_ALL } from './sync-filter.ts';

/** Flag of a write that the kernel sends for a mapped page. No thread of the program waits for such a write. */
export const WRITE_BACK_FLAG = 1;

/** Returns undefined for a request that changes neither data nor names, or that concerns a removed file. */
export function toFileOperation({ op, node, body }: Request, files: Files): FileOperation | undefined {
  const on = (operation: FileOperation['operation'], name?: string): FileOperation | undefined => {
    const file = files.folders.pathOf(node, name);
    return file === undefined ? undefined : { operation, file };
  };
  const rename = (offset: number): FileOperation | undefined => {
    const [from, name] = body.texts(offset);
    const source = on('rename', from);
    const to = files.folders.pathOf(body.u64(0), name);
    return source && to !== undefined ? { ...source, to } : undefined;
  };
  switch (op) {
    case OPCODES.create:
    case OPCODES.mknod:
      return on('create', body.text(16));
    case OPCODES.mkdir:
    case OPCODES.link:
      return on('create', body.text(8));
    case OPCODES.symlink:
      return on('create', body.text(0));
    case OPCODES.write:
      return (body.u32(20) & WRITE_BACK_FLAG) === 0 ? on('write') : undefined;
    case OPCODES.fallocate:
      return on('write');
    case OPCODES.setattr:
      return (body.u32(0) & SETATTR_FLAGS.size) === 0 ? undefined : on('write');
    case OPCODES.fsync:
    case OPCODES.fsyncdir:
      return on('sync');
    case OPCODES.ioctl:
      return body.u32(12) === IOCTL_SYNC_ALL ? on('sync') : undefined;
    case OPCODES.rename:
      return rename(8);
    case OPCODES.rename2:
      return rename(16);
    case OPCODES.unlink:
    case OPCODES.rmdir:
      return on('remove', body.text(0));
    default:
      return undefined;
  }
}
