/** Shrinks the holds of a failing seed, and then finds its cause. */
import { signatureOf, type Finding } from '../../judge/findings/finding.ts';
import { readCause, saveCause, type Cause } from '../../store/cause.ts';
import { untilExact, type Experiment } from '../recording/recording.ts';
import type { SeedRecording } from '../recording/seed-recording.ts';
import { shrinkSeed, type SeedShrinkOptions, type ShrunkSeed } from '../shrink/seed-holds.ts';
import { findCause, type CauseOptions, type CauseResult } from './find-cause.ts';

/** A cause can be found with holds that are not minimal, so shrinking gets only this share of the budget. */
const SHRINKING_SHARE = 0.5;

export interface ExplainedSeed extends CauseResult {
  /** Undefined if the seed has no holds, or does not fail again. */
  readonly shrunk?: ShrunkSeed | undefined;
}

interface ExplainOptions extends SeedShrinkOptions, Pick<CauseOptions, 'isTimingOnly'> {
  readonly maxShrinkingMs?: number;
  /** A folder stores one cause. If set, it is not this one. */
  readonly isSecondary?: boolean;
}

/** Explains the first of the findings, and saves the cause in the folder of the recording. */
export async function explainSeed(recording: SeedRecording, options: ExplainOptions): Promise<ExplainedSeed> {
  const { findings, budget, signal, onProgress, isTimingOnly, maxShrinkingMs = Infinity } = options;
  const deadline = performance.now() + budget;
  const { held, isShrunk } = recording.seed;
  const shrunk =
    held.length === 0 || isShrunk
      ? undefined
      : await shrinkSeed(recording, {
          ...options,
          budget: Math.min(maxShrinkingMs, budget * SHRINKING_SHARE),
        });
  const holds = (shrunk?.held ?? held).map(({ hold }) => hold);
  let runs = shrunk?.runs ?? 0;
  const result = await findCause(recording, findings[0]!, {
    holds,
    deadline,
    isTimingOnly,
    jobs: options.jobs,
    signal,
    onRun: () => onProgress?.(holds.length, ++runs),
  });
  if (result.cause !== undefined && options.isSecondary !== true)
    for (const { folder } of shrunk ? [recording, shrunk] : [recording]) saveCause(folder, result.cause);
  return { shrunk, ...result };
}

/** Returns the stored cause of a finding, or else searches for it without leaving a shrunk run. */
export async function causeOf(
  recording: SeedRecording,
  finding: Finding,
  options: Omit<SeedShrinkOptions, 'findings'>,
): Promise<Cause | undefined> {
  const stored = readCause(recording.folder);
  if (stored?.signature === signatureOf(finding)) return stored;
  const deadline = performance.now() + options.budget;
  const replay = (): Promise<Experiment> => recording.experiment(recording.recordedCase, options);
  if (
    recording.reorder === undefined ||
    !(await untilExact(recording, replay, (run) => run.isExact())).isExact()
  )
    return undefined;
  const budget = deadline - performance.now();
  // Shrinking makes two runs even without time.
  if (budget <= 0) return undefined;
  return (await explainSeed(recording, { ...options, budget, findings: [finding], isTemporary: true })).cause;
}
