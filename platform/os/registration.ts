/** Line protocol from the harness to its supervisor. */
import { tmpdir } from 'node:os';
import { basename, dirname } from 'node:path';

/** Announces that a process group has started or ended. */
export interface Registration {
  readonly group: number;
  readonly alive: boolean;
  /** Start time of the group's leader, or '' if unavailable. */
  readonly started: string;
}

export function formatRegistration({ group, alive, started }: Registration): string {
  return `${alive ? '+' : '-'} ${group} ${started}`;
}

export function parseRegistration(line: string): Registration | undefined {
  const match = /^([+-]) ([1-9][0-9]*) ([0-9]*)$/.exec(line);
  const group = Number(match?.[2]);
  // Reject group 1, because kill(-1) would signal every process.
  if (match === null || group <= 1) return undefined;
  return { group, alive: match[1] === '+', started: match[3] ?? '' };
}

/** Formats a line that registers a temporary folder for removal after the run. */
export function formatFolderLine(path: string): string {
  return `folder ${path}`;
}

/** Parses a folder line. The folder will be deleted, so only `faultline-*` in the temp directory is accepted. */
export function parseFolderLine(line: string): string | undefined {
  const [, path] = /^folder (.+)$/.exec(line) ?? [];
  const isOurs = path !== undefined && dirname(path) === tmpdir() && basename(path).startsWith('faultline-');
  return isOurs ? path : undefined;
}
