/** Records which nodes had a system call fail with an error that the machine may be to blame for. */
import { statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { MACHINE_ERRORS, MACHINE_ERRORS_FILE } from '../client/machine-errors.ts';
import { errno } from '../kernel/libc.ts';
import type { Descriptor } from './descriptors.ts';
import type { Group } from './thread.ts';

/** With less free space than this, a write may fail. */
const LOW_SPACE_BYTES = 256 * 1024 ** 2;
/** The free space is read again after this many bytes, counting each write as at least a page. */
const CHECK_INTERVAL_BYTES = 4 * 1024 ** 2;
const PAGE_SIZE = 4096;

const bytesUntilCheck = new WeakMap<Descriptor, number>();

/** Returns whether the tracer must see the result of a write, which costs a second stop. */
export function mayRunOutOfSpace(file: Descriptor, length: number): boolean {
  let left = (bytesUntilCheck.get(file) ?? 0) - Math.max(length, PAGE_SIZE);
  if (left < 0 && freeBytesBeside(file) - length > LOW_SPACE_BYTES) left = CHECK_INTERVAL_BYTES;
  bytesUntilCheck.set(file, left);
  return left < 0;
}

function freeBytesBeside({ fd }: Descriptor): number {
  try {
    const { blocks, bavail, bsize } = statfsSync(`/proc/self/fd/${fd}`);
    return blocks === 0 ? Infinity : bavail * bsize;
  } catch {
    return 0;
  }
}

export function saveMachineErrors(groups: Iterable<Group>, folder: string): void {
  const entries = [...groups]
    .filter(({ isDriver }) => !isDriver)
    .map(({ name, errors }) => [name, MACHINE_ERRORS.filter((error) => errors.has(errno[error]))]);
  writeFileSync(join(folder, MACHINE_ERRORS_FILE), `${JSON.stringify(Object.fromEntries(entries))}\n`);
}
