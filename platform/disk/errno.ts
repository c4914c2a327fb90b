/** Helpers for errno values. */
import { constants } from 'node:os';

type ErrnoName = keyof typeof constants.errno;

/** An error with a negative `errno`, like those that `node:fs` throws. */
export class SystemError extends Error {
  readonly errno: number;

  constructor(name: ErrnoName) {
    super(name);
    this.errno = -constants.errno[name];
  }
}

export function throwErrno(name: ErrnoName): never {
  throw new SystemError(name);
}

/** Returns the positive errno of an error, or EIO if it is not a system error. */
export function errnoOf(error: unknown): number {
  const errno = error instanceof Error && 'errno' in error ? Number(error.errno) : NaN;
  return errno < 0 ? -errno : constants.errno.EIO;
}
