/** Shrinks the holds of a failing seed of `exec` or `go-test`, and names those that remain. */
import { join } from 'node:path';
import {
  HOLDS_FILE,
  formatHoldLocation,
  readHolds,
  writeHolds,
  type HeldThread,
  type Hold,
} from '../../../tracer/index.ts';
import type { Finding } from '../../judge/findings/finding.ts';
import { OutOfTimeError, runBefore } from '../recording/deadline.ts';
import { withOrigins } from '../recording/origins.ts';
import { ParallelRuns } from '../recording/parallel-runs.ts';
import { untilExact, type Rerun } from '../recording/recording.ts';
import type { SeedRecording } from '../recording/seed-recording.ts';
import { fewestHolds, type HoldTrial } from './fewest-holds.ts';

export interface ShrunkSeed {
  /** The number of holds in the seed. */
  readonly before: number;
  readonly held: readonly HeldThread[];
  /** False if shrinking was stopped early. */
  readonly isMinimal: boolean;
  readonly runs: number;
  /** The shrunk run, and its file for `--holds-from`. */
  readonly folder: string;
  readonly file: string;
}

export interface SeedShrinkOptions {
  /** The findings to preserve. */
  readonly findings: readonly Finding[];
  /** In ms. */
  readonly budget: number;
  /** Stops shrinking, which keeps the fewest holds so far. */
  readonly signal: AbortSignal;
  /** The most runs at a time. */
  readonly jobs?: number | undefined;
  /** Removes the folder of the result. */
  readonly isTemporary?: boolean;
  readonly onProgress?: ((holds: number, runs: number) => void) | undefined;
}

const holdsOf = ({ held }: Rerun): readonly Hold[] => held.map(({ hold }) => hold);

/** Resolves with undefined if the recorded findings do not occur again. */
export async function shrinkSeed(
  recording: SeedRecording,
  { findings, budget, signal, jobs, onProgress, isTemporary }: SeedShrinkOptions,
): Promise<ShrunkSeed | undefined> {
  const deadline = performance.now() + budget;
  const { recordedCase, holds } = recording;
  const recurs = (run: Rerun): boolean => findings.every((finding) => run.outcomeOf(finding) === 'failed');
  const located = { ...recordedCase, holds: recordedCase.holds && { ...recordedCase.holds, locates: true } };
  const original = await untilExact(recording, () => recording.experiment(located, { signal }), recurs);
  if (!recurs(original)) return undefined;
  const all = holdsOf(original);
  let best = all;
  let runs = 0;
  let isMinimal = true;
  const lines = new Map(original.held.map((held) => [held.hold, formatHoldLocation(held)]));
  // A WebAssembly test runs in this process.
  const parallel = new ParallelRuns(recording.summary === undefined ? 1 : jobs);
  const trial: HoldTrial = async (list) => {
    const run = await runBefore(deadline, signal, (runSignal) => {
      onProgress?.(best.length, ++runs);
      return parallel.measure(() =>
        recording.experiment({ ...recordedCase, holds: { list } }, { signal: runSignal }),
      );
    });
    if (!recurs(run)) return undefined;
    if (run.held.length <= best.length) best = holdsOf(run);
    return holdsOf(run);
  };
  try {
    const lineOf = (hold: Hold): string => lines.get(hold)!;
    best = await parallel.search((ask: HoldTrial) => fewestHolds(all, ask, lineOf), trial, undefined);
  } catch (error) {
    if (!(error instanceof OutOfTimeError) && !signal.aborted) throw error;
    isMinimal = false;
  }
  // The result is saved even after an interruption.
  const shrunk = await recording.record(holds.withList(recordedCase, best), {
    purpose: 'shrunk',
    out: recording.folder,
    signal: new AbortController().signal,
  });
  if (!recurs(shrunk)) return void shrunk.discard();
  const { folder } = shrunk;
  const held = await withOrigins(shrunk.held, async (list) => {
    const run = await recording.experiment(holds.withList(recordedCase, list, { findsOrigins: true }), {
      signal,
    });
    return recurs(run) ? run.held : undefined;
  });
  if (held !== shrunk.held) writeHolds(folder, { ...readHolds(folder)!, held });
  if (isTemporary === true) shrunk.discard();
  return { before: original.held.length, held, isMinimal, runs, folder, file: join(folder, HOLDS_FILE) };
}
