/**
 * The tracer's interface for the rest of the harness. Modules that every command loads import the constants of
 * `client/protocol.ts` instead, which has no dependencies.
 */
export { OUTPUT_FILE, runInLockstep } from './client/command.ts';
export { compareRuns, readSummary, type Comparison } from './client/comparison.ts';
export { enableTracerReuse } from './client/pool.ts';
export type { TracerEnd, TracerSummary } from './client/protocol.ts';
export type { LoggedStep } from './client/step-log.ts';
