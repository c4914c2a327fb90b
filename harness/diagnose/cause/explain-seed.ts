/** Shrinks the holds of a failing seed, and then finds its cause. */
import { saveCause } from '../../store/cause.ts';
import type { SeedRecording } from '../recording/seed-recording.ts';
import { shrinkSeed, type SeedShrinkOptions, type ShrunkSeed } from '../shrink/seed-holds.ts';
import { findCause, type CauseResult } from './find-cause.ts';

/** A cause can be found with holds that are not minimal, so shrinking gets only this share of the budget. */
const SHRINKING_SHARE = 0.5;

export interface ExplainedSeed extends CauseResult {
  /** Undefined if the seed has no holds, or does not fail again. */
  readonly shrunk?: ShrunkSeed | undefined;
}

/** Explains the first of the findings. */
export async function explainSeed(
  recording: SeedRecording,
  options: SeedShrinkOptions,
): Promise<ExplainedSeed> {
  const { findings, budget, signal, onProgress } = options;
  const deadline = performance.now() + budget;
  const { held, isShrunk } = recording.seed;
  const shrunk =
    held.length === 0 || isShrunk
      ? undefined
      : await shrinkSeed(recording, { ...options, budget: budget * SHRINKING_SHARE });
  const holds = (shrunk?.held ?? held).map(({ hold }) => hold);
  let runs = shrunk?.runs ?? 0;
  const result = await findCause(recording, findings[0]!, {
    holds,
    deadline,
    signal,
    onRun: () => onProgress?.(holds.length, ++runs),
  });
  if (shrunk !== undefined && result.cause !== undefined) saveCause(shrunk.folder, result.cause);
  return { shrunk, ...result };
}
