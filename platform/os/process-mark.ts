/** Names a process in a file name, so that another process can tell whether the file is still in use. */
import { statSync } from 'node:fs';
import { startTime } from './process-table.ts';

const NAMESPACE = statSync('/proc/self/ns/pid', { throwIfNoEntry: false })?.ino ?? 0;
/** The processes of another container are invisible, so their files count as used for this long. */
const FOREIGN_LIFETIME_MS = 7 * 24 * 3600 * 1000;

export const THIS_PROCESS = `${NAMESPACE}-${process.pid}-${startTime(process.pid)}`;

/** Returns whether the process that created `file` has ended. Returns false if `mark` does not name a process. */
export function hasEnded(mark: string, file: string): boolean {
  const [, namespace, pid, started] = /^(\d+)-(\d+)-(\d*)$/.exec(mark) ?? [];
  if (namespace === undefined) return false;
  if (Number(namespace) === NAMESPACE) return startTime(Number(pid)) !== started;
  return Date.now() - (statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0) > FOREIGN_LIFETIME_MS;
}
