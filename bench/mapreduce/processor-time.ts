/** Reads the CPU time of a node's process, identified by its data folder. Linux only. */
import { readdirSync, readFileSync } from 'node:fs';
import { processorTimeOf } from '../check/proc.ts';

/** Returns the process's total CPU time in ms, or undefined if it is unavailable. */
export function processorTimeInDirectory(directory: string): number | undefined {
  for (const pid of processIds()) {
    try {
      if (readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes(`${directory}"`)) return processorTimeOf(pid);
    } catch {
      // The process has exited or is not accessible.
    }
  }
  return undefined;
}

function processIds(): readonly number[] {
  try {
    return readdirSync('/proc').map(Number).filter(Number.isInteger);
  } catch {
    return [];
  }
}
