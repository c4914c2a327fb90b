/**
 * The tracer's interface for the rest of the harness. Modules that every command loads import the constants of
 * `protocol.ts` instead, which has no dependencies.
 */
export { OUTPUT_FILE, runInLockstep } from './command.ts';
export { compareRuns, readSummary, type Comparison } from './comparison.ts';
export { enableTracerReuse } from './pool.ts';
export type { TracerEnd, TracerSummary } from './protocol.ts';
export type { LoggedStep } from './step-log.ts';
