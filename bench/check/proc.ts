/** Reads process statistics from Linux's `/proc`. They are undefined without `/proc` or if the process has exited. */
import { readFileSync, writeFileSync } from 'node:fs';
import { statFields } from '../../platform/os/process-table.ts';

type MemoryField = 'VmRSS' | 'VmHWM';

/** Returns the current (`VmRSS`) or peak (`VmHWM`) resident memory in bytes. */
export function readResidentMemory(pid: number | 'self', field: MemoryField): number | undefined {
  try {
    const kilobytes = new RegExp(`${field}:\\s+(\\d+) kB`).exec(readFileSync(`/proc/${pid}/status`, 'utf8'));
    return kilobytes ? Number(kilobytes[1]) * 1024 : undefined;
  } catch {
    return undefined;
  }
}

/** Returns the pids of a process and its descendants. A command may work in a child process to get more memory. */
export function processTreeOf(pid: number): readonly number[] {
  try {
    const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ').filter(Boolean);
    return [pid, ...children.flatMap((child) => processTreeOf(Number(child)))];
  } catch {
    return [pid];
  }
}

/** Resets this process's peak memory. If that fails, the next peak is too high, never too low. */
export function resetPeakMemory(): void {
  try {
    writeFileSync('/proc/self/clear_refs', '5');
  } catch {
    // The reset failed, so the peak of the process's whole lifetime stays in effect.
  }
}

/** Linux always reports CPU time to programs in hundredths of a second. */
const TICK_MS = 10;

/** Returns the CPU time of all the process's threads, in ms. */
export function processorTimeOf(pid: number): number | undefined {
  return readCpuTime(pid, 11);
}

/** Returns the CPU time of this process's children that have exited, in ms. */
export function childrenCpuMs(): number {
  return readCpuTime(process.pid, 13) ?? 0;
}

/** Adds the user time in `field` and the system time after it. */
function readCpuTime(pid: number, field: number): number | undefined {
  const fields = statFields(`/proc/${pid}/stat`);
  return fields.length === 0 ? undefined : (Number(fields[field]) + Number(fields[field + 1])) * TICK_MS;
}
