/** Reads the CPU time of a process and its descendants from `/proc`. */
import { readdirSync, readFileSync } from 'node:fs';

/** `USER_HZ`, which is 100 on every architecture that Faultline supports. */
const TICKS_PER_SECOND = 100;

export interface ProcessTimes {
  readonly pid: number;
  readonly parent: number;
  /** Identifies the process even if its PID is reused. */
  readonly key: string;
  readonly name: string;
  readonly ownSeconds: number;
  readonly reapedChildSeconds: number;
}

export function readProcessTree(root: number): readonly ProcessTimes[] {
  const all = readdirSync('/proc').flatMap((name) => (/^\d+$/.test(name) ? readProcess(Number(name)) : []));
  return subtreeOf(all, root);
}

export function subtreeOf(processes: readonly ProcessTimes[], root: number): readonly ProcessTimes[] {
  const tree = processes.filter(({ pid }) => pid === root);
  for (const { pid } of tree) tree.push(...processes.filter(({ parent }) => parent === pid));
  return tree;
}

export function totalSeconds(tree: readonly ProcessTimes[]): number {
  return tree.reduce((sum, { ownSeconds, reapedChildSeconds }) => sum + ownSeconds + reapedChildSeconds, 0);
}

/** Returns an empty string if the process has ended. */
export function readProcessFile(pid: number, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'utf8');
  } catch {
    return '';
  }
}

function readProcess(pid: number): readonly ProcessTimes[] {
  const [, name, rest = ''] = /\((.*)\) (.*)/s.exec(readProcessFile(pid, 'stat')) ?? [];
  if (name === undefined) return [];
  const fields = rest.split(' ');
  // The numbers are those of proc_pid_stat(5).
  const field = (number: number): number => Number(fields[number - 3]);
  const ownSeconds = (field(14) + field(15)) / TICKS_PER_SECOND;
  const reapedChildSeconds = (field(16) + field(17)) / TICKS_PER_SECOND;
  return [{ pid, parent: field(4), key: `${pid} ${field(22)}`, name, ownSeconds, reapedChildSeconds }];
}
