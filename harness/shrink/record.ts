/**
 * Runs a shrunk plan once more into a run folder, with a report of the steps that shrank it. Verifies that the recorded
 * run shows the violation, and that the saved plan file repeats that run.
 */
import { afterGrace } from '../grace.ts';
import { formatProblems, loadCatalogue, loadPlan } from '../plan/index.ts';
import type { Op } from '../../history/op.ts';
import { readHistory } from '../../history/reader.ts';
import { runPlan, type RunOutcome } from '../runner/run.ts';
import { simulate } from '../runner/run-in-memory.ts';
import { RunFolder } from '../store/run-folder.ts';
import { reportOf, type ShrinkReport } from './report.ts';
import type { Shrunk } from './shrink.ts';
import { shows, violationText } from './violation.ts';

export interface RecordOptions {
  /** Where run folders go. */
  readonly out: string;
  /** Stops the recording after a grace period. The folder then has the plan, and a verdict marked as interrupted. */
  readonly signal?: AbortSignal;
  /** Returns the commands that repeat the run in `folder`. */
  readonly reproduce: (folder: string) => readonly string[];
}

export interface RecordedShrink extends RunOutcome {
  readonly report: ShrinkReport;
}

export async function recordShrunk(
  shrunk: Shrunk,
  { out, reproduce, signal: interrupt = new AbortController().signal }: RecordOptions,
): Promise<RecordedShrink> {
  const signal = afterGrace(interrupt);
  const outcome = await runPlan(shrunk.smallest.plan, {
    out,
    reproduce,
    signal,
    onEvent: () => undefined,
  });
  const folder = new RunFolder(outcome.folder);
  const report = reportOf(shrunk);
  folder.write(folder.shrink, `${JSON.stringify(report, null, 2)}\n`);
  if (outcome.verdict.interrupted) return { ...outcome, report };
  const history = [...readHistory(folder.history)];
  if (!shows({ checks: outcome.verdict.checks, history }, shrunk.violation)) {
    throw new Error(
      `the shrunk plan failed in memory, and its recorded run does not: no ${violationText(shrunk.violation)} in ${outcome.folder}`,
    );
  }
  await repeatFromFile(folder, history, interrupt);
  return { ...outcome, report };
}

/** Throws if the plan in the folder cannot be loaded or produces another history. */
async function repeatFromFile(folder: RunFolder, history: readonly Op[], signal: AbortSignal): Promise<void> {
  const loaded = loadPlan(folder.plan, {}, await loadCatalogue([folder.plan]));
  if ('problems' in loaded) {
    throw new Error(`the shrunk plan can't be read again:\n${formatProblems(loaded.problems)}`);
  }
  const again = await simulate(loaded.plan, { explained: false, signal });
  if (signal.aborted) return;
  const isSame =
    again.history.length === history.length &&
    again.history.every((op, index) => JSON.stringify(op) === JSON.stringify(history[index]));
  if (!isSame) throw new Error(`the shrunk plan does something else when it is run from ${folder.plan}`);
}
