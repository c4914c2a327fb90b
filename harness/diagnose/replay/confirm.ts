/** Examines a seed that has just failed: whether it repeats, where its threads were, and what causes it. */
import { unwindDumps, type Comparison, type Dump } from '../../../tracer/index.ts';
import { readStoredSeed } from '../../run/stored-seed.ts';
import type { ChangedInput } from '../../store/inputs.ts';
import { explainFindings, type ExplainedFindings } from '../cause/explain-findings.ts';
import { openSeed } from '../recording/open-seed.ts';
import type { SeedShrinkOptions } from '../shrink/seed-holds.ts';

export interface ExaminedFailure extends ExplainedFindings {
  /**
   * `exactly`: a second run was identical. `finding`: it differed, but had the same findings. `no`: it lacked one.
   * `untested`: there was no second run.
   */
  readonly repeats: 'exactly' | 'finding' | 'no' | 'untested';
  /** What is known about a difference. */
  readonly comparison?: Comparison | undefined;
  readonly changed: readonly ChangedInput[];
  readonly dumps: readonly Dump[];
}

export interface ExamineOptions extends Omit<SeedShrinkOptions, 'findings'> {
  readonly shrinks: boolean;
  /** Those of the findings to explain. */
  readonly signatures?: readonly string[] | undefined;
}

/** Undefined if the seed did not run again. */
export const isReproduced = (failure: ExaminedFailure | undefined): boolean | undefined =>
  failure === undefined || failure.repeats === 'untested' ? undefined : failure.repeats !== 'no';

export async function examineFailure(folder: string, options: ExamineOptions): Promise<ExaminedFailure> {
  const { signal, shrinks, budget } = options;
  const seed = readStoredSeed(folder);
  const untested: ExaminedFailure = { repeats: 'untested', changed: [], dumps: await unwindDumps(folder) };
  if (signal.aborted || budget <= 0 || seed.status === 'unknown' || seed.findings.length === 0)
    return untested;
  const recording = await openSeed(seed);
  try {
    recording.useOwnVariables();
    const { findings } = seed;
    const run = await recording.experiment(recording.recordedCase, { signal });
    const recurs = findings.every((finding) => run.outcomeOf(finding) === 'failed');
    const repeats = !recurs ? 'no' : run.isExact() ? 'exactly' : 'finding';
    const isShrunk = shrinks && repeats === 'exactly';
    return {
      ...untested,
      repeats,
      ...(repeats !== 'exactly' && { comparison: run.comparison, changed: recording.changedInputs() }),
      ...(isShrunk && (await explainFindings(recording, options.signatures ?? [], options))),
    };
  } catch (error) {
    // The finding stands without its explanation.
    return signal.aborted ? untested : { ...untested, lack: 'error', error: (error as Error).message };
  } finally {
    await recording.close();
  }
}
