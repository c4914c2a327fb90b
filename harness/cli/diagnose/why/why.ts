/** Implements `faultline why`. */
import { existsSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { formatPath } from '../../../../platform/text/paths.ts';
import { shellWord } from '../../../../platform/text/shell-words.ts';
import { statusLine } from '../../../../platform/text/status-line.ts';
import { plural } from '../../../../platform/text/text.ts';
import { causeOf } from '../../../diagnose/cause/explain-seed.ts';
import { chosenFinding } from '../../../diagnose/recording/open.ts';
import { laterFindingToShow } from '../../../judge/findings/shown.ts';
import { analyze } from '../../../diagnose/why/analysis.ts';
import { withTarget } from '../../../diagnose/why/targets.ts';
import { signatureOf } from '../../../judge/findings/finding.ts';
import { RunFolder } from '../../../store/run-folder.ts';
import {
  earlierWhyFile,
  isDecided,
  readWhy,
  saveWhy,
  WHY_FILE,
  type WhyAnswers,
  type WhyReport,
} from '../../../store/why.ts';
import {
  changedInputLines,
  otherBuildLines,
  recordedBuildLines,
} from '../../../views/terminal/change-lines.ts';
import {
  createAnswerLines,
  nextStepLines,
  shrinkAdviceLines,
  whyLines,
} from '../../../views/terminal/why-lines.ts';
import { EXIT, type ExitCode } from '../../exit-codes.ts';
import { parseBudget } from '../../options/budget-option.ts';
import { humanOutput, printError, stderr, stdout } from '../../output.ts';
import { findCheaperRun } from '../cheaper-run.ts';
import { reduceCrash } from '../reduce-crash.ts';
import { withRecording, type RecordingOptions } from '../with-recording.ts';
import { interruptibly } from '../../interruption.ts';
import { findSeedOfTestAlone, type SeedOfTestAlone } from '../failed-test-alone.ts';
import { SetupError } from '../../../../platform/node/setup-error.ts';

export interface WhyOptions extends Pick<RecordingOptions, 'bin' | 'yes'> {
  readonly budget?: string;
  readonly finding?: string;
  readonly jobs: number;
  readonly json?: boolean;
}

/** The default of `--budget`, in ms. */
const DEFAULT_BUDGET_MS = { cheap: 60_000, costly: 300_000 } as const;
/** The most that a seed spends of it on a race or a timer. */
const CAUSE_SHARE = 0.75;
const LOG_EVERY_MS = 10_000;

const seconds = (ms: number): number => Math.round(ms / 1000);

export async function why(
  given: string,
  options: WhyOptions,
  givenBudget = parseBudget(options.budget),
  isCheapest = false,
): Promise<ExitCode> {
  let alone: SeedOfTestAlone | undefined;
  const code = await withRecording(given, options, (recording, path) =>
    interruptibly(async (signal) => {
      const firstNew = recording.kind === 'plan' ? laterFindingToShow(recording.verdict ?? {}) : undefined;
      const finding = chosenFinding(path, recording.findings, options.finding ?? firstNew?.signature);
      if (finding.checker === 'races')
        throw new SetupError(
          '`why` does not apply to a list of requests, whose run has already compared the race with each order; "faultline shrink" removes the requests that it does not need',
        );

      const status = statusLine(stderr, { logEveryMs: LOG_EVERY_MS });
      stderr.lines([...changedInputLines(recording.changedInputs()), ...recordedBuildLines(recording)]);
      if (recording.kind === 'seed' && recording.seed.crash !== undefined)
        return reduceCrash(recording, finding, {
          budget: givenBudget ?? DEFAULT_BUDGET_MS.costly,
          signal,
          json: options.json,
        });
      const start = performance.now();
      const search = [recording, finding, givenBudget ?? DEFAULT_BUDGET_MS.costly, signal] as const;
      alone =
        (await findSeedOfTestAlone(...search)) ?? (isCheapest ? undefined : await findCheaperRun(...search));
      if (alone !== undefined) return EXIT.met;
      const answerLines = createAnswerLines({ ...finding, signature: signatureOf(finding) });
      const onAnswer = (answers: WhyAnswers): void => {
        status.clear();
        humanOutput(options.json).lines(answerLines(answers));
      };
      let causeRuns = 0;
      const cause =
        recording.kind === 'seed'
          ? await causeOf(recording, finding, {
              budget: (givenBudget ?? DEFAULT_BUDGET_MS.costly) * CAUSE_SHARE,
              jobs: options.jobs,
              signal,
              onProgress(_, runs) {
                causeRuns = runs;
                status.show(() => `finding the cause · ${plural(runs, 'run')}`);
              },
            }).finally(status.clear)
          : undefined;
      if (cause !== undefined) onAnswer({ cause });
      const spent = performance.now() - start;
      const analysis = await withTarget(recording, finding, (target) => {
        const budget = givenBudget ?? DEFAULT_BUDGET_MS[target.isCheap ? 'cheap' : 'costly'];
        return analyze(target, {
          budget: budget - spent,
          signal,
          jobs: options.jobs,
          onAnswer,
          onProgress: ({ phase, runs }) =>
            status.show((ms) => `${phase} · ${plural(runs, 'run')} · ${seconds(ms)} of ${seconds(budget)} s`),
        });
      }).finally(status.clear);
      if (analysis === undefined) {
        signal.throwIfAborted();
        printError(
          `the run does not replay exactly, so experiments would not be about it; see what differs: faultline replay ${shellWord(path)}`,
        );
        stderr.lines(otherBuildLines(recording));
        return EXIT.unknown;
      }
      const report = {
        ...analysis,
        ...(cause && { cause }),
        runs: causeRuns + analysis.runs,
        elapsedMs: Math.round(performance.now() - start),
      };
      const canShrink = recording.kind !== 'seed' && !existsSync(new RunFolder(recording.folder).shrink);
      if (options.json) stdout.json(report);
      humanOutput(options.json).lines([
        ...whyLines(report, answerLines),
        saveAndDescribe(recording.folder, path, report),
        ...nextStepLines(report, path, recording.summary !== undefined),
        ...(canShrink ? shrinkAdviceLines(report, path) : []),
      ]);
      return isDecided(report) ? EXIT.met : EXIT.unknown;
    }),
  );
  return alone !== undefined && code === EXIT.met
    ? why(alone.path, { ...options, finding: alone.finding }, givenBudget && alone.budget, true)
    : code;
}

function saveAndDescribe(folder: string, path: string, report: WhyReport): string {
  try {
    const shown = realpathSync(path) === folder ? path : formatPath(folder);
    const { signature } = report.finding;
    const previous = readWhy(folder)?.finding.signature ?? signature;
    if (!saveWhy(folder, report))
      return `${previous === signature ? WHY_FILE : earlierWhyFile(signature)} keeps the earlier result`;
    const saved = `saved as ${join(shown, WHY_FILE)}`;
    return previous === signature
      ? saved
      : `${saved}; the result for ${shellWord(previous)} is now ${earlierWhyFile(previous)}`;
  } catch (error) {
    return `${WHY_FILE} could not be saved: ${(error as Error).message}`;
  }
}
