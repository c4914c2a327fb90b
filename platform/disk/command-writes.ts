/**
 * Tells the files that a plan's own commands write during start-up from those of the program. Scripts rarely sync, so a
 * power loss that undid their files would say nothing about the program.
 */
import { readFileSync } from 'node:fs';

/** An environment variable of the plan's commands. Servers overwrite their environment, so they are not the ones marked. */
export const PLAN_COMMAND_VARIABLE = 'FAULTLINE_PLAN_COMMAND';

/**
 * What a disk makes durable.
 *  - `all`: everything.
 *  - `before-startup`: everything, and it begins to note which files the plan's commands write.
 *  - `commands`: those files, and all names and sizes.
 *  - `wipe`: everything, in the middle of a run, so the trace of file operations continues.
 */
export type SettleScope = 'all' | 'before-startup' | 'commands' | 'wipe';

/** A writer that cannot be identified counts as a command, so that doubt never causes a loss. */
export function isPlanCommand(pid: number): boolean {
  try {
    return readFileSync(`/proc/${pid}/environ`).includes(`${PLAN_COMMAND_VARIABLE}=`);
  } catch {
    return true;
  }
}
