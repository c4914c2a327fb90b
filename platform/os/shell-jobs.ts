/** Tells from `/proc` whether a shell script has started something in the background and has gone on. */
import { readlinkSync } from 'node:fs';
import { basename } from 'node:path';
import { statFields } from './process-table.ts';

const SHELL = /^(?:(?:a|ba|da|k|mk|z)?sh|busybox)$/;

/** `pids` are all descendants of `commands` commands. A further process without a parent among them is a daemon. */
export function hasBackgroundJob(pids: readonly number[], commands: number): boolean {
  const processes = pids.map((pid) => ({
    pid,
    parent: Number(statFields(`/proc/${pid}/stat`)[1]),
    isShell: SHELL.test(basename(linkOf(pid, 'exe'))),
  }));
  const hasDaemon = processes.filter(({ parent }) => !pids.includes(parent)).length > commands;

  return processes.some(({ pid, isShell }) => {
    const children = processes.filter(({ parent }) => parent === pid).map((child) => child.pid);
    return isShell && (hasDaemon || countJobs(children) > 1);
  });
}

/** The members of a pipeline are one job. */
function countJobs(siblings: readonly number[]): number {
  const pipes = siblings.map((pid) => linkOf(pid, 'fd/0')).filter((input) => input.startsWith('pipe:'));
  return siblings.filter((pid) => !pipes.includes(linkOf(pid, 'fd/1'))).length;
}

function linkOf(pid: number, name: string): string {
  try {
    return readlinkSync(`/proc/${pid}/${name}`);
  } catch {
    return ''; // the process has exited, or has closed the descriptor
  }
}
