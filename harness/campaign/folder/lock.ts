/** Names the process that runs a campaign, in its folder. A lock whose process is gone shows that it was killed. */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { readProcessState, startTime } from '../../../platform/os/process-table.ts';
import { isSafeFile } from '../../store/run-files.ts';
import { storeFile } from '../../store/writer/files.ts';

const LOCK_FILE = 'campaign.lock';

/** The start time tells a process from a later one with the same ID. */
const lockText = (pid: number): string => `${pid} ${startTime(pid)} ${hostname()}\n`;

export function lock(folder: string): void {
  storeFile(join(folder, LOCK_FILE), lockText(process.pid));
}

export function unlock(folder: string): void {
  rmSync(join(folder, LOCK_FILE), { force: true });
}

export function hasLock(folder: string): boolean {
  return existsSync(join(folder, LOCK_FILE));
}

/** Returns the ID of the process on this machine that is running the campaign, if any. */
export function lockOwner(folder: string): number | undefined {
  const file = join(folder, LOCK_FILE);
  const text = isSafeFile(folder, file) ? readFileSync(file, 'utf8') : '';
  const pid = Number.parseInt(text);
  if (!(pid > 0) || text !== lockText(pid) || readProcessState(pid) === 'Z') return undefined;
  try {
    process.kill(pid, 0);
    return pid;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM' ? pid : undefined;
  }
}
