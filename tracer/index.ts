/**
 * The tracer's only entry: everything that the harness may import. See README.md. The build replaces an import from this
 * file by imports from the modules below, so that a command loads only what it uses.
 */
export { arch } from './arch/index.ts';
export { Binary, readFunctions } from './binaries/binary.ts';
export { ElfFile } from './binaries/elf.ts';
export { functionMatcher, shortName } from './binaries/function-names.ts';
export { writeGoSymbols } from './binaries/go-symbols/symbol-file.ts';
export { noFunctionText, similarNames } from './binaries/similar-names.ts';
export { runInLockstep, type CommandOptions } from './client/command.ts';
export { compareRuns, readSummary, type Comparison } from './client/comparison.ts';
export { packCodeMap, unpackCodeMap, type MappedFunction } from './client/coverage/code-map.ts';
export { COVERAGE_FILE, readCoverage, type RunCoverage } from './client/coverage/run-coverage.ts';
export {
  END_POSITION,
  MAX_HITS,
  type DebugCommand,
  type DebugQueries,
  type DebugReport,
  type DebugRequest,
  type Moment,
  type ObservedProgram,
  type Position,
  type ResumeCommand,
  type StopReport,
  type Stretch,
  type Target,
  type ThreadInfo,
  type ThreadMove,
  type TrapHit,
  type Traps,
  type WatchedRange,
} from './client/debug-protocol.ts';
export { RESTORED_VARIABLES, tracedEnvironment, variablesMatching } from './client/environment.ts';
export { blobFolder, findBlob, saveBlob } from './client/files/blobs.ts';
export { ORIGINALS_FILE, type OriginalFile, type UserFileOptions } from './client/files/originals.ts';
export {
  fromBytePath,
  toBytePath,
  type FileChange,
  type Observation,
  type Timespec,
  type ViewOptions,
} from './client/files/protocol.ts';
export {
  readChanges,
  readLastingChanges,
  readObservations,
  removeStore,
  Scratch,
} from './client/files/scratch.ts';
export { holdSchema } from './client/holds/hold-schema.ts';
export {
  formatFrame,
  formatHoldDuration,
  formatHoldLocation,
  holdLines,
  holdText,
  lateEventText,
  unmatchedText,
} from './client/holds/hold-text.ts';
export {
  type EndlessLoop,
  HOLDS_FILE,
  type Hold,
  readHolds,
  writeHolds,
  type HeldThread,
  type ThreadName,
} from './client/holds/hold.ts';
export { describeUnheldPrograms, UnheldPrograms, type SiteReaches } from './client/holds/unheld-programs.ts';
export { INPUTS_FILE, hashOfFile, type Input } from './client/inputs.ts';
export { isLauncher } from './client/launchers.ts';
export {
  readOrder,
  type Actor,
  type CodePlace,
  type Operation,
  type OrderOptions,
  type OrderRecord,
  type OrderWindow,
  type Pause,
  type SharedObject,
  type TimerRecord,
} from './client/order/protocol.ts';
export { MACHINE_ERRORS_FILE } from './client/machine-errors.ts';
export { SCRIPTS_FILE, UNSUCCESSFUL_FILE, type Script, type ScriptStep } from './client/scripts.ts';
export { OutputCutter } from './client/output-cutter.ts';
export { OutputEvidence } from './client/output-evidence.ts';
export { batchOutput } from './client/output-writes.ts';
export { MAX_EARLIER_RUNS } from './client/settings/coverage.ts';
export { Lease, enableTracerReuse } from './client/pool.ts';
export {
  ASSERTIONS_FILE,
  DEFAULT_SPIN_LIMIT_SECONDS,
  EPOCH,
  KEPT_OUTPUT_BYTES,
  MAX_CPUS,
  NODE_VARIABLE,
  OUTPUT_FILE,
  REFUSED_CALL_MESSAGE,
  STEPS_FILE,
  SUMMARY_FILE,
  TEST_REPORT_FILE,
  TRACER_FOLDER,
  type FolderAlias,
  type TracerEnd,
  type TracerOptions,
  type TracerSummary,
} from './client/protocol.ts';
export { MomentWatches, quietRequest, request } from './client/requests.ts';
export type { CoverageOptions } from './client/settings/coverage.ts';
export { fileLogPaths, type FileLogOptions, type FileLogRecord } from './client/settings/crashes.ts';
export { isLateEvent, type HoldOptions } from './client/settings/holds.ts';
export type { TimelineOptions, ToolOptions } from './client/settings/tools.ts';
export {
  CRASHES_FILE,
  WAITING_FILE,
  type TracedCrash,
  type WaitingThread,
} from './client/stacks/traced-crashes.ts';
export {
  STACKS_FILE,
  dropStackImages,
  pruneDumps,
  readDumps,
  writeDumps,
  type Dump,
} from './client/stacks/dump.ts';
export { coreLines, stackLines } from './client/stacks/stack-text.ts';
export { unwindDumps } from './client/stacks/unwind.ts';
export { checksumUntil, hasHashAt, stepsUntil, storedStep, type LoggedStep } from './client/step-log.ts';
export {
  TIMELINE_FILE,
  WRITES_FILE,
  type WriteEntry,
  type EntryOrigin,
  type TimelineEntry,
} from './client/timeline-entry.ts';
export { HEAP_FLAGS } from './client/tracer-process.ts';
