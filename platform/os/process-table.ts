/**
 * Reads process information from `/proc`, or from `ps` if there is no `/proc`. `kill(pid, 0)` is not enough, because it
 * succeeds for zombies.
 */
import { execFile } from 'node:child_process';
import { readFileSync, readdirSync } from 'node:fs';

/** Returns a process's start time in clock ticks, or '' if the process or `/proc` does not exist. */
export function startTime(pid: number): string {
  return statFields(`/proc/${pid}/stat`)[19] ?? '';
}

/** Returns a process's state letter (R, S, D, T, Z, …), or undefined if the process or `/proc` does not exist. */
export function readProcessState(pid: number): string | undefined {
  return statFields(`/proc/${pid}/stat`)[0];
}

/** Returns `loading` while `exec` maps a program, and `none` for a kernel thread or a process that has ended. */
export function readProgramState(pid: number): 'none' | 'loading' | 'loaded' {
  const fields = statFields(`/proc/${pid}/stat`);
  const memorySize = fields[20] ?? '0';
  const codeStart = fields[23];
  if (memorySize === '0') return 'none';
  return codeStart === '0' ? 'loading' : 'loaded';
}

/** Returns the state letters of a process's threads, or only of the process itself if there is no `/proc`. */
export async function threadStates(pid: number): Promise<readonly string[]> {
  return process.platform === 'linux' ? readThreadStates(pid) : await readStatesWithPs(pid);
}

/** Returns the state letters of a process's threads from `/proc`, or none if the process is gone. */
export function readThreadStates(pid: number): readonly string[] {
  try {
    const threads = readdirSync(`/proc/${pid}/task`);
    // A thread that ended meanwhile has no state.
    return threads.flatMap((thread) => statFields(`/proc/${pid}/task/${thread}/stat`)[0] ?? []);
  } catch {
    return [];
  }
}

/** Returns all processes, or an empty map if there is no `/proc`. */
export function processTable(): ReadonlyMap<number, { readonly parent: number; readonly startTime: string }> {
  const table = new Map<number, { readonly parent: number; readonly startTime: string }>();
  if (process.platform !== 'linux') return table;
  for (const name of readdirSync('/proc')) {
    const fields = /^\d+$/.test(name) ? statFields(`/proc/${name}/stat`) : [];
    if (fields.length > 0)
      table.set(Number(name), { parent: Number(fields[1]), startTime: fields[19] ?? '' });
  }
  return table;
}

/** Linux counts CPU time in ticks of this many ms on every supported processor. */
const TICK_MS = 10;

/** Returns the CPU time in ms of this process and, on Linux, of its running and ended descendants. */
export function cpuTimeWithDescendants(): number {
  const { user, system } = process.cpuUsage();
  const children = Map.groupBy(processTable(), ([, { parent }]) => parent);
  const ticksOf = (pid: number): number => {
    // The fields are the process's own two times, and those of the children that it has waited for.
    const times = statFields(`/proc/${pid}/stat`).slice(pid === process.pid ? 13 : 11, 15);
    const below = children.get(pid)?.map(([child]) => ticksOf(child)) ?? [];
    return [...times.map(Number), ...below].reduce((sum, ticks) => sum + ticks, 0);
  };
  return (user + system) / 1000 + TICK_MS * ticksOf(process.pid);
}

/**
 * Returns the fields of a `stat` file from the state on, or none if the process is gone. The command name before them is in
 * parentheses and may contain any character.
 */
export function statFields(path: string): string[] {
  try {
    const stat = readFileSync(path, 'latin1');
    return stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  } catch {
    return [];
  }
}

function readStatesWithPs(pid: number): Promise<readonly string[]> {
  return new Promise((resolve) => {
    execFile('ps', ['-o', 'stat=', '-p', String(pid)], (_error, stdout) => {
      resolve(stdout.split('\n').flatMap((line) => line.trim()[0] ?? []));
    });
  });
}
