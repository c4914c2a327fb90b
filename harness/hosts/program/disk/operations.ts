/** Translates FUSE requests into the file operations that moments refer to. */
import type { FileOperation } from '../../../../nemesis/moments/moment.ts';
import type { Files } from './files.ts';
import { OP, SET, type Request } from './protocol.ts';
import { IOCTL_SYNC_ALL } from './sync-filter.ts';

/** Flag of a write that the kernel sends for a mapped page. No thread of the program waits for such a write. */
const WRITE_BACK = 1;

/** Returns undefined for a request that changes neither data nor names, or that concerns a removed file. */
export function operationOf({ op, node, body }: Request, files: Files): FileOperation | undefined {
  const on = (operation: FileOperation['operation'], name?: string): FileOperation | undefined => {
    const file = files.folders.pathOf(node, name);
    return file === undefined ? undefined : { operation, file };
  };
  const rename = (offset: number): FileOperation | undefined => {
    const [from, name] = body.texts(offset);
    const [source, to] = [on('rename', from), files.folders.pathOf(body.u64(0), name)];
    return source && to !== undefined ? { ...source, to } : undefined;
  };
  switch (op) {
    case OP.create:
    case OP.mknod:
      return on('create', body.text(16));
    case OP.mkdir:
    case OP.link:
      return on('create', body.text(8));
    case OP.symlink:
      return on('create', body.text(0));
    case OP.write:
      return (body.u32(20) & WRITE_BACK) === 0 ? on('write') : undefined;
    case OP.fallocate:
      return on('write');
    case OP.setattr:
      return (body.u32(0) & SET.size) === 0 ? undefined : on('write');
    case OP.fsync:
    case OP.fsyncdir:
      return on('sync');
    case OP.ioctl:
      return body.u32(12) === IOCTL_SYNC_ALL ? on('sync') : undefined;
    case OP.rename:
      return rename(8);
    case OP.rename2:
      return rename(16);
    case OP.unlink:
    case OP.rmdir:
      return on('remove', body.text(0));
    default:
      return undefined;
  }
}
