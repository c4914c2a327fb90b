/**
 * Provides the run folder of a shrunk plan, with a report of the steps that shrank it. A run on processes already has
 * its folder. A simulation is recorded once more, and both that run and the saved plan file are verified.
 */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { abortAfterGrace } from '../../../platform/node/grace.ts';
import { decideRun, storedFindings } from '../../judge/findings.ts';
import {
  formatProblems,
  loadCatalogue,
  loadPlan,
  stringifyPlan,
  type Catalogue,
  type Plan,
} from '../../plan/index.ts';
import type { Op } from '../../../history/op.ts';
import { readHistory } from '../../../history/reader.ts';
import { runPlan, type RunOutcome } from '../../run/plan/run.ts';
import { isSameButForSecrets } from '../../secrets/comparison.ts';
import { updateLatestLink, RunFolder } from '../../store/run-folder.ts';
import { selectTrialRunner } from '../../run/plan/trial/index.ts';
import { confirmInRealTime } from './confirm.ts';
import { buildShrinkReport, type ShrinkReport } from './report.ts';
import type { ShrinkResult } from './shrink.ts';
import { matchingFinding, violationText } from '../recording/same-failure.ts';
import { withRequestLines } from './request-lines.ts';
import { storeFile, storeJson } from '../../store/writer/files.ts';

export interface RecordOptions {
  /** The parent directory of run folders. */
  readonly resultsFolder: string;
  /** Stops the recording after a grace period. The folder then has the plan, and a verdict marked as interrupted. */
  readonly signal?: AbortSignal;
  readonly catalogue: Catalogue;
  /** Number of real-time runs of a program's shrunk plan. */
  readonly confirmations: number;
  /** Called before the first of them. Not called if no real-time host can inject the plan's faults. */
  readonly onConfirming?: () => void;
  /** Returns the commands that repeat the run in `folder`. */
  readonly reproduce: (folder: string) => readonly string[];
}

export interface RecordedShrink extends RunOutcome {
  readonly report: ShrinkReport;
}

export async function recordShrunkRun(shrunk: ShrinkResult, options: RecordOptions): Promise<RecordedShrink> {
  const { resultsFolder, catalogue, confirmations, signal = new AbortController().signal } = options;
  const { plan, run } = shrunk.smallestRun;
  const { recording } = run;
  if (recording === undefined || !existsSync(recording.folder))
    return rerunAndRecord(shrunk, options, signal);
  const folder = new RunFolder(recording.folder);
  updateLatestLink(resolve(resultsFolder), folder.path);
  const confirmation = await confirmInRealTime(
    shrunk,
    confirmations,
    catalogue,
    signal,
    options.onConfirming,
  );
  const report = { ...buildShrinkReport(shrunk), ...(confirmation && { confirmation }) };
  storeJson(folder.shrink, report);
  const outcome = recording.verdict.met ? recording : withExpectationOf(plan, recording);
  return { ...(await withRequestLines(outcome, plan, resultsFolder, signal)), report };
}

/** The findings that a plan expects are listed only after a run has shown them, so that run is judged again. */
function withExpectationOf(plan: Plan, outcome: RunOutcome): RunOutcome {
  const folder = new RunFolder(outcome.folder);
  const { findings = [] } = outcome.verdict;
  const verdict = {
    ...outcome.verdict,
    met: decideRun(outcome.verdict, { plan }).status === 'passed',
    findings: storedFindings(outcome.verdict, { plan }).map((ruled, at) => ({ ...findings[at], ...ruled })),
  };
  storeFile(folder.plan, stringifyPlan(plan, folder.path));
  storeJson(folder.verdict, verdict);
  return { ...outcome, verdict };
}

async function rerunAndRecord(
  shrunk: ShrinkResult,
  { resultsFolder, reproduce }: RecordOptions,
  interrupt: AbortSignal,
): Promise<RecordedShrink> {
  const signal = abortAfterGrace(interrupt);
  const outcome = await runPlan(shrunk.smallestRun.plan, {
    resultsFolder,
    reproduce,
    signal,
    onEvent: () => undefined,
  });
  const folder = new RunFolder(outcome.folder);
  const report = buildShrinkReport(shrunk);
  storeJson(folder.shrink, report);
  if (outcome.verdict.interrupted) return { ...outcome, report };
  const history = [...readHistory(folder.history)];
  if (matchingFinding(outcome.verdict, shrunk.violation) === undefined) {
    throw new Error(
      `the shrunk plan failed during shrinking, but not when it was recorded: no ${violationText(shrunk.violation)} in ${outcome.folder}`,
    );
  }
  await repeatFromFile(folder, history, interrupt);
  return { ...outcome, report };
}

/**
 * Verifies the saved plan by running it from its file. Throws if the plan cannot be loaded or produces another history.
 */
async function repeatFromFile(folder: RunFolder, history: readonly Op[], signal: AbortSignal): Promise<void> {
  const loaded = loadPlan(folder.plan, {}, await loadCatalogue([folder.plan]));
  if ('problems' in loaded) {
    throw new Error(`the saved shrunk plan is invalid:\n${formatProblems(loaded.problems)}`);
  }
  const rerun = await selectTrialRunner(loaded.plan).run(loaded.plan, { signal });
  if (signal.aborted) return;
  const isSame =
    rerun.history.length === history.length &&
    rerun.history.every((op, index) =>
      isSameButForSecrets(JSON.stringify(op), JSON.stringify(history[index])),
    );
  if (!isSame)
    throw new Error(`the shrunk plan gives a different history when it is loaded from ${folder.plan}`);
}
