/** Shrinks the holds of a command's failing seed, and names those that remain. */
import { signatureOf } from '../../judge/findings/finding.ts';
import { readHolds, type HeldThread, type Hold } from '../../../tracer/index.ts';
import { fewestHolds } from './fewest-holds.ts';
import { determineCommandOutcome } from './command-findings.ts';
import type { TracedRun, TracedRuns } from './traced-runs.ts';

export interface HoldExplanation {
  /** The number of holds in the seed. */
  readonly before: number;
  readonly held: readonly HeldThread[];
  /** False if shrinking was stopped early. */
  readonly isMinimal: boolean;
  readonly runs: number;
}

export interface ExplainOptions {
  /** In ms. */
  readonly budget: number;
  /** Stops shrinking, which keeps the fewest holds so far. */
  readonly signal: AbortSignal;
  readonly onProgress?: (holds: number, runs: number) => void;
  /** Receives the run with the remaining holds. It may move the run's folder. */
  readonly onShrunk?: (run: TracedRun) => void;
}

class OutOfTimeError extends Error {}

/** Resolves with undefined if the seed does not fail again, as when it has changed files that it reads. */
export async function explainHolds(
  runs: TracedRuns,
  argv: readonly string[],
  seed: number,
  { budget, signal, onProgress, onShrunk }: ExplainOptions,
): Promise<HoldExplanation | undefined> {
  const deadline = performance.now() + budget;
  const original = await runs
    .run(argv, seed, signal, (run) => ({
      signatures: signaturesOf(run),
      holds: readRecordedHolds(run),
      loops: run.holds?.loops,
    }))
    .catch((error: unknown) => (signal.aborted ? undefined : Promise.reject(error as Error)));
  if (original === undefined || original.signatures.length === 0) return undefined;
  const { loops } = original;
  const recurs = (run: TracedRun): boolean => {
    const now = signaturesOf(run);
    return original.signatures.every((signature) => now.includes(signature));
  };
  let [best, count, isMinimal] = [original.holds, 0, true];
  try {
    best = await fewestHolds(best, async (list) => {
      if (performance.now() > deadline) throw new OutOfTimeError();
      onProgress?.(best.length, count++);
      const heldThreads = await runs.runWithHolds(argv, seed, { list, loops }, signal, (run) =>
        recurs(run) ? readRecordedHolds(run) : undefined,
      );
      if (heldThreads !== undefined && heldThreads.length <= best.length) best = heldThreads;
      return heldThreads;
    });
  } catch (error) {
    if (!(error instanceof OutOfTimeError) && !signal.aborted) throw error;
    isMinimal = false;
  }
  return runs.runWithHolds(argv, seed, { list: best, loops, locates: true }, undefined, (run) => {
    if (!recurs(run)) return undefined;
    const heldThreads = readHolds(run.folder)?.held ?? [];
    onShrunk?.(run);
    return { before: original.holds.length, held: heldThreads, isMinimal, runs: count };
  });
}

function readRecordedHolds({ folder }: TracedRun): readonly Hold[] {
  return readHolds(folder)?.held.map(({ hold }) => hold) ?? [];
}

/** Includes crashes in a run that exits with 0, which may be what made the seed fail. No signature has the timeout. */
function signaturesOf(run: TracedRun): readonly string[] {
  return determineCommandOutcome(run, 0, true).findings.map(signatureOf);
}
