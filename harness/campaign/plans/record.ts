/**
 * Provides a run folder for the first seed of each finding. A run on processes already has one. A simulated
 * seed is run again; if it does not fail again, either Faultline or the user's system is not deterministic.
 */
import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { signatureOf } from '../../judge/findings/finding.ts';
import { updateLatestLink, RunFolder } from '../../store/run-folder.ts';
import { runVerdictSchema } from '../../store/verdict.ts';
import { shellWord } from '../../../platform/text/shell-words.ts';
import { replayCommandFor } from '../../store/follow-up-commands.ts';
import { runPlan, type RunOutcome } from '../../run/plan/run.ts';
import type { RunOptions } from '../../run/plan/executor.ts';
import type { Plan } from '../../plan/index.ts';
import { hasVerdict, type FailureGroup } from '../report/failures.ts';
import type { RecordedFailure } from '../report/report.ts';
import { hasUnstored, noteUnstored, putOffFullDisk, StorageError } from '../../store/storage-error.ts';

/** Maximum number of violation kinds to record, since run folders can be large. */
const MAX_RECORDED_KINDS = 5;

export interface RecordOptions {
  readonly resultsFolder: string;
  readonly signal: AbortSignal;
  readonly onRecorded: (run: RunOutcome) => void;
  /** Loads the saved plan of a failing seed. */
  readonly planOf: (file: string) => Plan;
  /** Resolves to undefined if the run did not end. */
  readonly run: (plan: Plan, planFile: string, signal: AbortSignal) => Promise<RunOutcome | undefined>;
}

/** Returns the commands that reproduce the run of a seed. */
export const seedCommands = (folder: string, planFile: string): readonly string[] => [
  replayCommandFor(folder),
  `faultline run ${shellWord(planFile)}`,
];

export function recordSeed(
  plan: Plan,
  planFile: string,
  options: Pick<RunOptions, 'resultsFolder' | 'signal' | 'namesLines'>,
): Promise<RunOutcome> {
  return runPlan(plan, {
    ...options,
    onEvent: () => undefined,
    reproduce: (folder) => seedCommands(folder, planFile),
  });
}

export async function recordFailures(
  groups: readonly FailureGroup[],
  { resultsFolder, signal, onRecorded, planOf, run }: RecordOptions,
): Promise<readonly RecordedFailure[]> {
  const recorded: RecordedFailure[] = [];
  const found = groups.filter(({ checker }) => hasVerdict(checker));
  for (const group of found) {
    const { seed, plan, folder: kept } = group.failures[0]!;
    if (recorded.some((earlier) => earlier.seed === seed)) continue;
    const signature = signatureOf(group);
    if (kept !== undefined && existsSync(kept)) {
      const folder = new RunFolder(kept);
      const verdict = runVerdictSchema.parse(JSON.parse(readFileSync(folder.verdict, 'utf8')));
      updateLatestLink(resolve(resultsFolder), folder.path);
      onRecorded({ folder: folder.path, verdict });
      recorded.push({ seed, signature, folder: folder.path, verdict: verdict.verdict, confirmed: true });
      continue;
    }
    if (signal.aborted || plan === undefined || recorded.length >= MAX_RECORDED_KINDS) continue;
    const outcome = await run(planOf(plan), plan, signal).catch(putOffFullDisk);
    if (signal.aborted) break;
    if (outcome === undefined) continue;
    if (outcome.unstored !== undefined) noteUnstored(new StorageError(outcome.unstored));
    onRecorded(outcome);
    const { folder, verdict } = outcome;
    recorded.push({
      seed,
      signature,
      folder,
      verdict: verdict.verdict,
      confirmed: verdict.verdict === 'invalid',
    });
  }
  return recorded;
}

/** Runs the first recorded failures a second time. */
export async function withReproduction(
  failures: readonly RecordedFailure[],
  signal: AbortSignal,
): Promise<readonly RecordedFailure[]> {
  if (failures.length === 0) return failures;
  const { isRunReproduced } = await import('../../diagnose/replay/confirm-run.ts');
  const results: RecordedFailure[] = [];
  for (const failure of failures) {
    const isTested = !signal.aborted && !hasUnstored() && results.length < MAX_RECORDED_KINDS;
    const reproduced = isTested
      ? await isRunReproduced(failure.folder, failure.signature!, signal).catch(putOffFullDisk)
      : undefined;
    results.push({ ...failure, reproduced });
  }
  return results;
}
