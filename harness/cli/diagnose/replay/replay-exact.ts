/**
 * Replays a deterministic run and compares the histories. Under the tracer, the schedules and all bytes written are
 * compared too. A simulation that differs is a bug in Faultline, unless another version made the recording.
 */
import { relative } from 'node:path';
import { readHistory } from '../../../../history/reader.ts';
import { SUMMARY_FILE, compareRuns, readSummary, type Comparison } from '../../../../tracer/index.ts';
import { firstDivergence } from '../../../run/plan/divergence.ts';
import { packageVersion } from '../../../run/plan/environment.ts';
import { runPlan, type RunOutcome } from '../../../run/plan/run.ts';
import { usesPlaceholderValues } from '../../../run/plan/sandbox/surroundings.ts';
import { inputsChangedBetween, inputsChangedOnDisk } from '../../../store/inputs.ts';
import { RunFolder } from '../../../store/run-folder.ts';
import { planOutcome } from '../../../diagnose/why/plan-subject.ts';
import { EXIT, type ExitCode } from '../../exit-codes.ts';
import { addRunFolderTracking } from '../../failure.ts';
import { comparisonLines } from '../../../views/terminal/comparison-lines.ts';
import { plainPrinter } from '../../../views/terminal/plain.ts';
import type { OpenedPlan } from '../../shared/recording.ts';
import {
  comparisonResultLines,
  buildReplayComparison,
  changedInputLines,
  type ReplayComparison,
} from '../../../views/terminal/change-lines.ts';
import { shellWord } from '../../../../platform/text/shell-words.ts';
import { elideMiddle } from '../../../../platform/text/text.ts';
import { stdout } from '../../output.ts';
import type { VerboseOptions } from '../../../views/terminal/verbose.ts';

export interface ExactReplayOptions extends VerboseOptions {
  readonly out: string;
  readonly json: boolean;
  readonly signal: AbortSignal;
  readonly write: (line: string) => void;
  /** The arguments of `replay` that name the run and its program. */
  readonly replayArguments: readonly string[];
}

interface LineDifference {
  /** The number of the first line that differs, starting at 1. */
  readonly line: number;
  /** The recorded line, or null if the recorded history ended earlier. */
  readonly recorded: string | null;
  readonly now: string | null;
}

interface ReplayOutcome extends RunOutcome {
  readonly difference: LineDifference | null;
  readonly schedule: Comparison | undefined;
  /** Whether the recording lacks the tracer's summary, as after a full disk. */
  readonly isPartial: boolean;
  readonly identical: boolean;
}

export function comparePlanReplay(
  { run, findings }: OpenedPlan,
  { folder, verdict }: RunOutcome,
): ReplayComparison {
  return buildReplayComparison(inputsChangedBetween(run.path, folder), findings, (finding) =>
    planOutcome({ ...verdict, history: [...readHistory(new RunFolder(folder).history)] }, finding),
  );
}

async function replayAndCompare(
  { run, plan }: OpenedPlan,
  usesOwnVariables: boolean,
  options: ExactReplayOptions,
): Promise<ReplayOutcome> {
  const { folder, verdict } = await runPlan(plan, {
    resultsFolder: options.out,
    signal: options.signal,
    recording: run.path,
    usesOwnVariables,
    onEvent: addRunFolderTracking(plainPrinter(options.write, options)),
    reproduce: (folder) => [`faultline replay ${shellWord(relative(process.cwd(), folder) || '.')}`],
  });
  const difference = await firstDifference(run.history, new RunFolder(folder).history);
  const schedule = compareRuns(run.path, folder);
  const isPartial = schedule === undefined && readSummary(folder) !== undefined;
  const identical = difference === null && !isPartial && schedule?.isExact !== false;
  return { folder, verdict, difference, schedule, isPartial, identical };
}

/** Stand-ins for variables keep a run exact, unless a program reads one. It then needs this machine's values. */
async function retryWithoutPlaceholders(
  openedPlan: OpenedPlan,
  options: ExactReplayOptions,
): Promise<ReplayOutcome> {
  const first = await replayAndCompare(openedPlan, false, options).catch((error: unknown) => {
    if (!(error instanceof Error) || error.name !== 'SetupError') throw error;
  });
  if (first && (first.identical || options.signal.aborted)) return first;
  options.write(
    "not identical with stand-ins for the variables that differ here; trying this machine's values",
  );
  return replayAndCompare(openedPlan, true, options);
}

export async function replayExactly(openedPlan: OpenedPlan, options: ExactReplayOptions): Promise<ExitCode> {
  const { signal, json, write } = options;
  const knownChanges = inputsChangedOnDisk(openedPlan.run.path);
  for (const line of changedInputLines(knownChanges)) write(line);
  const result = await (knownChanges.length === 0 && usesPlaceholderValues(openedPlan.run.path)
    ? retryWithoutPlaceholders(openedPlan, options)
    : replayAndCompare(openedPlan, true, options));
  if (signal.aborted) return EXIT.interrupted;
  const { folder, verdict, difference, schedule, isPartial, identical } = result;
  const aftermath = comparePlanReplay(openedPlan, result);
  const [recordedVersion, now] = [openedPlan.verdict?.environment['faultline'], packageVersion()];
  if (json)
    stdout.json({
      folder,
      identical,
      difference,
      ...(schedule && { schedule }),
      madeBy: recordedVersion,
      ...aftermath,
      verdict,
    });
  const hasChanged = !identical && aftermath.changed.length > 0;
  if (schedule !== undefined && !hasChanged)
    for (const line of comparisonLines(schedule, 'the recording')) write(line);
  if (identical) {
    write('identical, byte for byte');
    return EXIT.met;
  }
  if (!hasChanged) for (const line of differenceLines(difference)) write(line);
  for (const line of comparisonResultLines(aftermath, knownChanges, options.replayArguments)) write(line);
  if (hasChanged) return EXIT.unknown;
  if (isPartial)
    write(
      `Only the histories were compared, not the schedule or the bytes written: the recording's ${SUMMARY_FILE} is missing or damaged.`,
    );
  if (recordedVersion !== undefined && recordedVersion !== now) {
    write(
      `The run was recorded by Faultline ${recordedVersion} and this is ${now}. Only the same version repeats a run exactly.`,
    );
    return EXIT.unknown;
  }
  // If the replay of an external program differs, do not call it a bug in Faultline, which cannot control all of a
  // program's inputs.
  if (readSummary(folder) !== undefined) return EXIT.unknown;
  write(
    'The same version should repeat a run exactly. This is a bug in Faultline; please report it with both run folders.',
  );
  return EXIT.harness;
}

function differenceLines(difference: LineDifference | null): readonly string[] {
  if (difference === null) return ['the histories are the same'];
  const side = (line: string | null): string => (line === null ? 'the history has ended' : elideMiddle(line));
  return [
    `not the same: line ${difference.line} is the first that differs`,
    `  recorded:  ${side(difference.recorded)}`,
    `  now:       ${side(difference.now)}`,
  ];
}

async function firstDifference(recorded: string, now: string): Promise<LineDifference | null> {
  const found = await firstDivergence(recorded, now);
  return found ? { line: found.line, recorded: found.first ?? null, now: found.second ?? null } : null;
}
