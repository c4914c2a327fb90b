/** O_DIRECT. Data folders are in memory, where the kernel does not check alignment, so the tracer does as ext4 and XFS do. */
import { constants } from 'node:fs';
import { sys } from '../../kernel/libc.ts';
import type { Vectors } from '../../kernel/memory.ts';
import type { Descriptor } from '../../world/descriptors.ts';
import type { World } from '../../world/world.ts';

const SECTOR_SIZE = 512;
const SEEK_CUR = 1;
const AT_FDCWD = -100;
/** Has no effect on a regular file, and stays in its flags. */
const O_ASYNC = 0x2000;

let cachedDirectFlag: number | undefined;
/** The descriptors that lacked the flag at their first transfer. They are not examined again. */
const bufferedDescriptors = new WeakSet<Descriptor>();

/** Returns the flag that stands for O_DIRECT. Before Linux 6.6, file systems in memory refuse the real one. */
export function directFlag({ clock }: World): number {
  if (cachedDirectFlag !== undefined) return cachedDirectFlag;
  const fd = sys.openat(AT_FDCWD, Buffer.from(`${clock.file}\0`), constants.O_DIRECT);
  if (fd >= 0) sys.close(fd);
  return (cachedDirectFlag = fd >= 0 ? constants.O_DIRECT : O_ASYNC);
}

export function isDirect(file: Descriptor): boolean {
  if (bufferedDescriptors.has(file)) return false;
  if ((file.flags & (constants.O_DIRECT | O_ASYNC)) !== 0) return true;
  bufferedDescriptors.add(file);
  return false;
}

export function isMisaligned(vectors: Vectors, offset: number): boolean {
  return vectors.some(
    ([address, length]) => length > 0 && [address, length, offset].some((value) => value % SECTOR_SIZE !== 0),
  );
}

export function fileOffsetOf({ fd }: Descriptor): number {
  return sys.lseek(fd, 0, SEEK_CUR);
}
