/** `inputs.json`: the executables, libraries and other files that a run has read, each with a hash of its contents. */
import { createHash } from 'node:crypto';
import { closeSync, fstatSync, openSync, readSync, statSync } from 'node:fs';
import { cachedDigest, siteCacheFolder } from '../binaries/site-cache.ts';

export const INPUTS_FILE = 'inputs.json';

export interface Input {
  /** As the program saw it. */
  readonly path: string;
  /** `file` is any other file, such as a script or a configuration. */
  readonly kind: 'executable' | 'library' | 'file';
  readonly sha256: string;
  /** Set if the path belongs to a container, so that it means another file on the machine. */
  readonly isContained?: true | undefined;
}

const CHUNK_BYTES = 1 << 20;
/** By the identity and the version of the file, so that the runs of a campaign read it only once. */
const hashCache = new Map<string, string>();

/** Returns undefined for anything but a readable regular file. */
export function hashOfFile(path: string): string | undefined {
  let fd: number | undefined;
  try {
    if (!statSync(path).isFile()) return undefined;
    fd = openSync(path, 'r');
    const { dev, ino, size, ctimeNs } = fstatSync(fd, { bigint: true });
    const key = `${dev} ${ino} ${size} ${ctimeNs}`;
    if (!hashCache.has(key))
      hashCache.set(key, cachedDigest(siteCacheFolder(), fd, 'sha256', hashOfContents.bind(undefined, fd)));
    return hashCache.get(key);
  } catch {
    return undefined;
  } finally {
    if (fd !== undefined) closeSync(fd);
  }
}

function hashOfContents(fd: number): string {
  const hash = createHash('sha256');
  const buffer = Buffer.allocUnsafe(CHUNK_BYTES);
  for (let length = readSync(fd, buffer); length > 0; length = readSync(fd, buffer))
    hash.update(buffer.subarray(0, length));
  return hash.digest('hex');
}
