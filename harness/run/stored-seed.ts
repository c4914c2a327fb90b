/** Reads the folder of a seed of `exec` or `go-test`, and judges the run in it. */
import { existsSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { SetupError } from '../../platform/node/setup-error.ts';
import { shellWord } from '../../platform/text/shell-words.ts';
import {
  HOLDS_FILE,
  OUTPUT_FILE,
  STACKS_FILE,
  SUMMARY_FILE,
  readHolds,
  readSummary,
  type HeldThread,
  type TracerEnd,
  type TracerSummary,
} from '../../tracer/index.ts';
import { readCrash, type CrashRecord } from '../store/crash.ts';
import { isSafeFile, unsafeFileReason } from '../store/run-files.ts';
import { COMMAND_FILE, SHRUNK_FOLDER, folderSeries, isShrunkFolder } from '../store/seed-folders.ts';
import { readAssertions } from './command/assertion-findings.ts';
import { determineCommandOutcome } from './command/command-findings.ts';
import type { SeedFinding, SeedRun } from './command/engine.ts';
import { readCommand, type SavedCommand } from './command/saved-command.ts';
import { nativeTestResult, readTestOutput } from './go/exec/result.ts';
import { testResult } from './go/test-result.ts';
import { INSTANCE_FILE, readInstanceSummary } from './go/wasm/kept-instance.ts';
import type { Verdict } from '../../checkers/types.ts';

export interface SeedJudgement {
  readonly status: SeedRun['status'];
  /** How the run ended. */
  readonly reason: string;
  readonly findings: readonly SeedFinding[];
}

export interface StoredSeed extends SeedJudgement, Pick<TracerSummary, 'virtualMs' | 'steps' | 'hash'> {
  readonly folder: string;
  readonly command: SavedCommand;
  /** The command that recorded it. */
  readonly madeBy: 'exec' | 'go-test';
  /** The user's command, or the package and the test. */
  readonly title: string;
  /** As the user knows it. */
  readonly seed: number;
  readonly isShrunk: boolean;
  readonly recordedAt: Date;
  readonly outputFile: string;
  readonly held: readonly HeldThread[];
  /** Present for a seed of `exec --faults`. */
  readonly crash?: CrashRecord | undefined;
  /** Undefined for a test that ran as WebAssembly. */
  readonly summary: TracerSummary | undefined;
}

const READ_FILES = [COMMAND_FILE, SUMMARY_FILE, INSTANCE_FILE, OUTPUT_FILE, HOLDS_FILE, STACKS_FILE];

/** Throws `SetupError` if the folder is damaged. `name` is its path as the user gave it. */
export function readStoredSeed(folder: string, name = folder): StoredSeed {
  for (const file of READ_FILES) {
    const reason = unsafeFileReason(folder, join(folder, file));
    if (reason !== undefined)
      throw new SetupError(`${join(name, file)} ${reason}; the folder of a seed must hold the file itself`);
  }
  const command = readCommand(folder);
  const outputFile = join(folder, OUTPUT_FILE);
  if (command === undefined) throw new SetupError(`${name}: ${COMMAND_FILE} is damaged`);
  if (!existsSync(outputFile)) throw new SetupError(`${name}: ${OUTPUT_FILE} is missing`);
  const { goTest, builtBy = command.argv } = command;
  const common = {
    folder,
    command,
    outputFile,
    madeBy: goTest ? 'go-test' : 'exec',
    title: goTest
      ? `${goTest.test} in ${goTest.package}`
      : `${command.settings.only === undefined ? '' : `${command.settings.only} in `}${builtBy.map(shellWord).join(' ')}`,
    seed: goTest?.seed ?? command.seed,
    isShrunk: isShrunkFolder(folder),
    recordedAt: statSync(outputFile).mtime,
    held: readHolds(folder)?.held ?? [],
    crash: readCrash(folder),
  } as const;
  if (goTest?.module !== undefined) {
    const instance = readInstanceSummary(folder);
    if (instance === undefined) throw new SetupError(`${name}: ${INSTANCE_FILE} is missing or damaged`);
    const ended = {
      status: instance.status,
      output: readTestOutput(outputFile),
      ...readAssertions(folder),
    };
    return {
      ...common,
      ...instance,
      ...judgeTest(testResult(goTest.test, ended, resolve(command.cwd, goTest.package))),
      summary: undefined,
    };
  }
  const summary = readSummary(folder);
  if (summary === undefined) throw new SetupError(`${name}: ${SUMMARY_FILE} is missing or damaged`);
  const { virtualMs, steps, hash, end } = summary;
  return {
    ...common,
    virtualMs,
    steps,
    hash,
    summary,
    ...judgeTracedSeed(command, { end, folder, outputFile }),
  };
}

/** Judges a run of a saved command as `exec` or `go-test` did. */
export function judgeTracedSeed(
  { goTest, settings, cwd }: SavedCommand,
  run: { readonly end: TracerEnd; readonly folder: string; readonly outputFile: string },
): SeedJudgement {
  const crash = readCrash(run.folder);
  if (crash !== undefined) return { status: crash.status, reason: crash.reason, findings: crash.findings };
  if (goTest !== undefined)
    return judgeTest(
      nativeTestResult(goTest.test, run, { timeout: settings.timeout, cwd: resolve(cwd, goTest.package) }),
    );
  const { status, reason, findings } = determineCommandOutcome(
    run,
    settings.timeout,
    settings.failOnCrash === true,
    settings.only,
  );
  return { status, reason, findings };
}

export function judgeTest({
  status,
  reason,
  findings,
}: Pick<SeedRun, 'status' | 'reason' | 'findings'>): SeedJudgement {
  const ending = status === 'skipped' ? 'the test was skipped' : 'the test passed';
  return { status, reason: reason ?? findings[0]?.summary ?? ending, findings };
}

export function verdictOfStatus(status: SeedJudgement['status']): Verdict {
  return status === 'passed' ? 'valid' : status === 'failed' || status === 'hung' ? 'invalid' : 'unknown';
}

/** Returns the holds of a seed's newest shrunk run, if it has one. */
export function shrunkHoldsOf(folder: string): readonly HeldThread[] | undefined {
  const shrunk = folderSeries(join(folder, SHRUNK_FOLDER)).at(-1);
  return shrunk !== undefined && isSafeFile(folder, join(shrunk, HOLDS_FILE))
    ? readHolds(shrunk)?.held
    : undefined;
}
