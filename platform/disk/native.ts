/** System calls that Node.js lacks. They need an optional dependency, which is loaded on first use. */
import { constants } from 'node:os';
import { loadFfi } from '../node/ffi.ts';
import { throwErrno } from './errno.ts';

const SEEK_DATA = 3;
const SEEK_HOLE = 4;
const AT_FDCWD = -100;
const AT_SYMLINK_FOLLOW = 0x400;

interface NativeCalls {
  lseek(file: number, offset: number, whence: number): number;
  linkat(fromFolder: number, from: string, toFolder: number, to: string, flags: number): number;
  errno(): number;
}

let nativeCalls: NativeCalls | null | undefined;

function loadNativeCalls(): NativeCalls | null {
  if (nativeCalls !== undefined) return nativeCalls;
  try {
    if (process.platform !== 'linux') return (nativeCalls = null);
    const koffi = loadFfi();
    const libc = koffi.load(null);
    return (nativeCalls = {
      lseek: libc.func('long lseek(int, long, int)'),
      linkat: libc.func('int linkat(int, const char *, int, const char *, int)'),
      errno: () => koffi.errno(),
    });
  } catch {
    return (nativeCalls = null);
  }
}

/** Yields the parts of [from, to) that may hold data, skipping holes where possible. Moves the file's offset. */
export function* dataRanges(file: number, from: number, to: number): Generator<readonly [number, number]> {
  const native = loadNativeCalls();
  for (let at = from; at < to;) {
    const start = native?.lseek(file, at, SEEK_DATA) ?? -1;
    if (start < 0) {
      // ENXIO means that only a hole follows.
      if (native?.errno() !== constants.errno.ENXIO) yield [at, to];
      return;
    }
    if (start >= to) return;
    at = Math.min(to, native!.lseek(file, start, SEEK_HOLE));
    yield [start, at];
  }
}

export function canLinkOpenFiles(): boolean {
  return loadNativeCalls() !== null;
}

/** Gives a name to a file that was opened with `O_TMPFILE`. `from` is its path in `/proc/self/fd`. */
export function linkOpenFile(from: string, to: string): void {
  const native = loadNativeCalls() ?? throwErrno('EPERM');
  if (native.linkat(AT_FDCWD, from, AT_FDCWD, to, AT_SYMLINK_FOLLOW) === 0) return;
  const code = native.errno();
  const [name = 'EIO'] = Object.entries(constants.errno).find(([, number]) => number === code) ?? [];
  throwErrno(name as keyof typeof constants.errno);
}
