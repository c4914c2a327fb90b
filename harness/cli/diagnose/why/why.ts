/** Implements `faultline why`. */
import { join } from 'node:path';
import { parseDuration } from '../../../plan/fields/units.ts';
import { readSummary } from '../../../../tracer/index.ts';
import { isCommandFolder } from '../../../run/command/saved-command.ts';
import { inputsChangedOnDisk } from '../../../store/inputs.ts';
import { replaceFileAtomically } from '../../../store/run-files.ts';
import { readWhy, WHY_FILE, type WhyReport } from '../../../store/why.ts';
import { analyze } from '../../../diagnose/why/analysis.ts';
import { commandSubject } from '../../../diagnose/why/command-subject.ts';
import { planSubject } from '../../../diagnose/why/plan-subject.ts';
import type { BranchableCase, Subject } from '../../../diagnose/why/subject.ts';
import { shellWord } from '../../../../platform/text/shell-words.ts';
import { statusLine } from '../../../../platform/text/status-line.ts';
import { plural } from '../../../../platform/text/text.ts';
import { EXIT, type ExitCode } from '../../exit-codes.ts';
import { listenForInterruption } from '../../interruption.ts';
import { humanOutput, printError, stderr, stdout } from '../../output.ts';
import { changedInputLines } from '../../../views/terminal/change-lines.ts';
import { chosenFinding, openCommandSeed, openPlanRun, type OpenOptions } from '../../shared/recording.ts';
import { whyLines } from '../../../views/terminal/why-lines.ts';

export interface WhyOptions extends Pick<OpenOptions, 'bin' | 'yes'> {
  readonly budget?: string;
  readonly finding?: string;
  readonly json?: boolean;
}

/** The default of `--budget`, in ms. */
const DEFAULT_BUDGET_MS = { cheap: 60_000, costly: 300_000 } as const;
const LOG_EVERY_MS = 10_000;

export async function why(path: string, options: WhyOptions): Promise<ExitCode> {
  const budget = options.budget === undefined ? undefined : parseDuration(options.budget, { positive: true });
  if (budget !== undefined && 'problem' in budget) {
    printError(`--budget: ${budget.problem}${budget.hint === undefined ? '' : `; ${budget.hint}`}`);
    return EXIT.usage;
  }
  const request = { path, budget: budget?.value, json: options.json === true };
  if (isCommandFolder(path)) {
    if (options.bin !== undefined) printError('--bin does not apply to a seed of exec');
    const opened = options.bin === undefined ? await openCommandSeed(path) : undefined;
    const finding = opened && chosenFinding(path, opened.findings, options.finding);
    return finding
      ? explainFailure(commandSubject({ ...opened, finding }), opened.folder, request)
      : EXIT.usage;
  }
  const opened = await openPlanRun(path, options);
  const finding = opened && chosenFinding(path, opened.findings, options.finding);
  if (!finding) return EXIT.usage;
  return explainFailure(
    await planSubject({ ...opened, verdict: opened.verdict!, finding }),
    opened.run.path,
    request,
  );
}

interface ExplainFailureRequest {
  /** The folder as the user named it. */
  readonly path: string;
  readonly budget: number | undefined;
  readonly json: boolean;
}

async function explainFailure<Case extends BranchableCase>(
  subject: Subject<Case>,
  folder: string,
  request: ExplainFailureRequest,
): Promise<ExitCode> {
  const {
    path,
    json,
    budget = subject.isCheap ? DEFAULT_BUDGET_MS.cheap : DEFAULT_BUDGET_MS.costly,
  } = request;
  const interrupt = listenForInterruption((line) => stderr.line(line));
  const { signal } = interrupt;
  const status = statusLine(stderr, { logEveryMs: LOG_EVERY_MS });
  const changed = inputsChangedOnDisk(folder);
  stderr.lines(changedInputLines(changed));
  const seconds = (ms: number): number => Math.round(ms / 1000);
  let result: WhyReport | undefined;
  try {
    result = await analyze(subject, {
      budget,
      signal,
      onProgress: ({ phase, runs }) =>
        status.show((ms) => `${phase} · ${plural(runs, 'run')} · ${seconds(ms)} of ${seconds(budget)} s`),
    });
  } catch (error) {
    if (!signal.aborted) throw error;
  } finally {
    status.clear();
    await subject.close().finally(interrupt.dispose);
  }
  if (result === undefined) {
    if (signal.aborted) return EXIT.interrupted;
    printError(
      `the run does not replay exactly, so experiments would not be about it; see what differs: faultline replay ${shellWord(path)}`,
    );
    return EXIT.unknown;
  }
  if (json) stdout.json(result);
  humanOutput(json).lines([
    ...whyLines(result),
    saveReportAndDescribe(folder, path, result),
    ...nextStepLines(folder, path, result),
  ]);
  if (signal.aborted) return EXIT.interrupted;
  const isDecided =
    result.timeline?.interval || result.factors.some(({ conclusion }) => conclusion !== 'undecided');
  return isDecided ? EXIT.met : EXIT.unknown;
}

/** Returns the commands that show the interval in detail. */
function nextStepLines(folder: string, path: string, { timeline }: WhyReport): readonly string[] {
  if (!timeline?.interval) return [];
  const { from, to } = timeline.interval;
  const [run, isTraced] = [shellWord(path), readSummary(folder) !== undefined];
  const timeOf = (ms: number): string => `${Number(ms.toFixed(3))}ms`;
  // A node that a fault stops would next run after the fault, so `debug` then starts at the failing operation.
  const moment = timeline.events.some(({ kind }) => kind === 'fault') ? '' : ` --at ${timeOf(from.at)}`;
  return [
    `timeline:      faultline trace ${run} --time ${timeOf(from.at)}..${timeOf(to.at)}${isTraced ? ' --syscalls' : ''}`,
    ...(isTraced ? [`to debug:      faultline debug ${run}${moment}`] : []),
  ];
}

/** An interrupted analysis does not replace a complete one. */
function saveReportAndDescribe(folder: string, path: string, result: WhyReport): string {
  if (result.interrupted && readWhy(folder)?.interrupted === false)
    return `${WHY_FILE} keeps the earlier result`;
  try {
    replaceFileAtomically(join(folder, WHY_FILE), `${JSON.stringify(result, null, 2)}\n`);
    return `saved as ${join(path, WHY_FILE)}`;
  } catch (error) {
    return `${WHY_FILE} could not be saved: ${(error as Error).message}`;
  }
}
